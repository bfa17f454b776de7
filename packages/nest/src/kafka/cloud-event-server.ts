import { withCause, type CloudEvent } from '@millrace/client';
import { messageIdOf } from '@millrace/client/kafka';
import {
  KafkaParser,
  ServerKafka,
  type CustomStrategy,
  type Deserializer,
  type MessageHandler,
} from '@nestjs/microservices';
import { Partitioners } from 'kafkajs';

import { CloudEventDeserializer, type ReceivedRecord } from './cloud-event-deserializer.js';
import { domainEventNames, type DomainEvents } from './contracts.generated.js';
import {
  checkOptions,
  DEFAULT_PREFIX,
  type NestKafkaOptions,
  type ServiceOptions,
} from './options.js';

/** The name of one of Millrace's domain events, without the prefix. */
export type DomainEventName = keyof DomainEvents;

/** The payload of `@EventPattern(name)`. A repeated domain event has the same `id`. */
export type DomainEvent<Name extends DomainEventName> = CloudEvent<DomainEvents[Name]>;

/** Nest's options of a Kafka server, and the names of the service and the installation. */
export interface CloudEventServerOptions
  extends ServiceOptions, Omit<NestKafkaOptions, 'deserializer' | 'producerOnlyMode' | 'consumer'> {
  /** The default of `groupId` is the service's name. Nest appends `-server`. */
  readonly consumer?: Partial<NonNullable<NestKafkaOptions['consumer']>>;
  /** False: the events of an `@EventPattern` handler get no cause. Default: true. */
  readonly correlation?: boolean;
}

/** Nest's parser guesses from the first character of a value, a key or a header. This one does not. */
class VerbatimParser extends KafkaParser {
  constructor() {
    super({ keepBinary: true });
  }

  /** kafkajs gives a list for a repeated header. The last value counts, as in Millrace. */
  override parse<Parsed>(record: { headers?: object }): Parsed {
    const headers = Object.entries(record.headers ?? {}).map(([name, value]) => [
      name,
      [value].flat().at(-1),
    ]);
    return super.parse({ ...record, headers: Object.fromEntries(headers) });
  }

  override decode(value: Buffer | null): string | null {
    return value?.toString() ?? null;
  }
}

/** Nest's server, whose `@EventPattern` gets CloudEvents. `@MessagePattern` works as always. */
class CloudEventServer extends ServerKafka {
  constructor(
    options: NestKafkaOptions,
    private readonly prefix: string,
    private readonly correlation: boolean,
  ) {
    super(options);
    const forRequests = { parser: this.parser!, deserializer: this.deserializer };
    const forEvents = {
      parser: new VerbatimParser(),
      deserializer: new CloudEventDeserializer(prefix) as Deserializer,
    };
    const readerOf = ({ topic }: ReceivedRecord) =>
      this.getHandlerByPattern(topic)?.isEventHandler ? forEvents : forRequests;
    this.parser = { parse: (record) => readerOf(record).parser.parse(record) } as KafkaParser;
    this.deserializer = {
      deserialize: (record, more) => readerOf(record).deserializer.deserialize(record, more),
    };
  }

  override handleEvent(...given: Parameters<ServerKafka['handleEvent']>): Promise<unknown> {
    const [topic, { data: event }] = given;
    const handle = () => super.handleEvent(...given);
    // No timeline shows Millrace's domain events.
    const isCause =
      this.getHandlerByPattern(topic)?.isEventHandler && !topic.startsWith(this.prefix);
    if (!this.correlation || !isCause) return handle();
    return withCause({ messageId: messageIdOf(topic, event), event }, handle);
  }

  override addHandler(
    pattern: unknown,
    handler: MessageHandler,
    isEventHandler?: boolean,
    extras?: Record<string, unknown>,
  ): void {
    const name = domainEventNames.find((known) => known === pattern);
    super.addHandler(name ? this.prefix + name : pattern, handler, isEventHandler, extras);
  }
}

/**
 * The options for `connectMicroservice` or `createMicroservice`, with which each `@EventPattern`
 * gets a `CloudEvent`. The instances of a service share one consumer group, which begins with the
 * oldest events.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function cloudEventServer(options: CloudEventServerOptions): CustomStrategy {
  checkOptions(options, ['parser', 'serializer', 'correlation']);
  const {
    service,
    prefix = DEFAULT_PREFIX,
    correlation = true,
    client,
    consumer,
    ...others
  } = options;
  const nestOptions = {
    ...others,
    client: { clientId: service, ...client },
    consumer: { groupId: service, allowAutoTopicCreation: false, ...consumer },
    producer: { createPartitioner: Partitioners.DefaultPartitioner, ...others.producer },
    // A group that begins at the end loses the events until its first commit, if it restarts.
    subscribe: { fromBeginning: true, ...others.subscribe },
  } as NestKafkaOptions;
  return { strategy: new CloudEventServer(nestOptions, prefix, correlation) };
}
