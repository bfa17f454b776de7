import { MillraceError, parse, stringify } from '@millrace/client';
import {
  ClientKafka,
  KafkaParser,
  type CustomClientOptions,
  type ReadPacket,
} from '@nestjs/microservices';
import { Partitioners, type Admin, type ConsumerGroupJoinEvent } from 'kafkajs';
import { randomUUID } from 'node:crypto';
import { catchError, defer, lastValueFrom, throwError, timeout, type Observable } from 'rxjs';

import { CloudEventSerializer, withCauses, withCurrentCause } from './cloud-event-serializer.js';
import { commandNames, type Commands } from './contracts.generated.js';
import { errorOf, kafkaFailed, timedOut } from './errors.js';
import {
  checkOptions,
  DEFAULT_PREFIX,
  requireThat,
  type NestKafkaOptions,
  type ServiceOptions,
} from './options.js';
import { prepareReplyTopic } from './reply-topic.js';

/** The name of one of Millrace's public commands, without the prefix. */
export type CommandName = keyof Commands;
/** The payload of a command. */
export type RequestOf<Name extends CommandName> = Commands[Name]['request'];
/** The reply to a command. */
export type ReplyOf<Name extends CommandName> = Commands[Name]['reply'];

/** Nest's options of a Kafka client, and those for Millrace's commands. */
export interface MillraceKafkaClientOptions
  extends
    ServiceOptions,
    Omit<NestKafkaOptions, 'serializer' | 'deserializer' | 'parser' | 'consumer'> {
  /** Only commands carry it. Default: MILLRACE_API_KEY. */
  readonly apiKey?: string;
  /** How long a command may take, beside its `waitSeconds`; it includes connecting. Default: 30. */
  readonly timeoutSeconds?: number;
  /** Without `groupId`: each instance reads the replies in a group of its own. */
  readonly consumer?: Omit<NonNullable<NestKafkaOptions['consumer']>, 'groupId'>;
}

const DEFAULT_TIMEOUT_SECONDS = 30;
/** Millrace gives no command more time. */
const MAX_TIMEOUT_SECONDS = 300;

/** @throws MillraceError CLIENT.ARGUMENT_INVALID */
function nestOptionsOf(options: MillraceKafkaClientOptions): NestKafkaOptions {
  checkOptions(options, ['apiKey', 'timeoutSeconds', 'producerOnlyMode']);
  const { service, prefix: _prefix, apiKey: _key, timeoutSeconds: seconds, ...nest } = options;
  const { client, consumer = {}, producer, run } = nest;
  requireThat(
    seconds === undefined ||
      (typeof seconds === 'number' && seconds > 0 && seconds <= MAX_TIMEOUT_SECONDS),
    `"timeoutSeconds" must be a number above 0, and at most ${MAX_TIMEOUT_SECONDS}.`,
  );
  requireThat(!('groupId' in consumer), 'Remove "groupId": each instance has a group of its own.');
  requireThat(
    !producer?.allowAutoTopicCreation,
    'Remove "allowAutoTopicCreation": a command could leave your key in a new topic.',
  );
  return {
    postfixId: '',
    ...nest,
    client: { clientId: service, ...client },
    consumer: {
      // `close` waits for the open fetch.
      maxWaitTimeInMs: 500,
      ...consumer,
      // `connect` chooses it.
      groupId: '',
      retry: { ...consumer.retry, restartOnFailure: () => Promise.resolve(false) },
    },
    // The default partitioner hashes a key as Millrace does.
    producer: {
      createPartitioner: Partitioners.DefaultPartitioner,
      ...producer,
      allowAutoTopicCreation: false,
    },
    // Kafka forgets a group without offsets when its member has left.
    run: { ...run, autoCommit: false },
  } as NestKafkaOptions;
}

/** Nest's parser would round the long integers in Millrace's replies. */
class ReplyParser extends KafkaParser {
  constructor(
    private readonly replyTopic: string,
    config: ConstructorParameters<typeof KafkaParser>[0],
  ) {
    super(config);
  }

  override parse<Parsed>(data: {
    readonly topic?: string;
    readonly value?: Buffer | null;
  }): Parsed {
    const parsed = super.parse<{ value: unknown }>(data);
    const text = data.topic === this.replyTopic ? String(data.value) : '';
    const isJson = parsed.value instanceof Object && !Buffer.isBuffer(parsed.value);
    return (isJson && /\d{16}/.test(text) ? { ...parsed, value: parse(text) } : parsed) as Parsed;
  }
}

/**
 * Nest's `ClientKafka` with the options of `millraceKafkaClient`. Inject the client with this type.
 * All instances of a service read its one reply topic, and each takes the replies that it waits
 * for: see docs/design/node-client.md.
 */
export class MillraceKafka extends ClientKafka {
  private readonly prefix: string;
  private readonly replyTopic: string;
  private readonly timeoutSeconds: number;
  private readonly events: CloudEventSerializer;
  /** Logs of the client do not show a private field. */
  readonly #apiKey: string | undefined;
  private readonly emitting = new Set<Promise<unknown>>();
  private nextReplyOffset = '0';
  private connecting: ReturnType<ClientKafka['connect']> | undefined;
  private closing: Promise<void> | undefined;

  /** @throws MillraceError CLIENT.ARGUMENT_INVALID */
  constructor(options: MillraceKafkaClientOptions) {
    super(nestOptionsOf(options));
    this.prefix = options.prefix ?? DEFAULT_PREFIX;
    this.replyTopic = `${this.prefix}reply.${options.service}`;
    this.timeoutSeconds = options.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS;
    this.events = new CloudEventSerializer(`/${options.service}`);
    this.#apiKey = options.apiKey;
    this.responsePatterns.push(this.replyTopic);
    this.parser = new ReplyParser(this.replyTopic, this.options.parser);
  }

  /**
   * Sends a command of Millrace with prefix, key and deadline. The observable fails with a
   * `MillraceError`. Any other pattern needs `subscribeToResponseOf`, and is sent without the key.
   */
  override send<Name extends CommandName>(
    command: Name,
    request: RequestOf<Name>,
  ): Observable<ReplyOf<Name>>;
  override send<Reply = unknown, const Pattern = unknown>(
    pattern: Pattern extends CommandName ? never : Pattern,
    data: unknown,
  ): Observable<Reply>;
  override send(pattern: unknown, data: unknown): Observable<unknown> {
    const topic = this.commandTopicOf(pattern);
    if (topic === undefined) return this.sendToOtherService(pattern, data);
    const request = withCauses(data ?? {});
    return defer(() => {
      requireThat(!this.producerOnlyMode, 'A client in "producerOnlyMode" cannot send commands.');
      const { waitSeconds } = (data ?? {}) as { waitSeconds?: unknown };
      const wait = typeof waitSeconds === 'number' && waitSeconds > 0 ? waitSeconds : 0;
      const ms = Math.ceil(Math.min(this.timeoutSeconds + wait, MAX_TIMEOUT_SECONDS) * 1000);
      const headers = {
        authorization: this.authorization(),
        'millrace-deadline': `${Date.now() + ms}`,
      };
      return super.send(topic, { value: stringify(request), headers }).pipe(
        timeout({ first: ms, with: () => throwError(() => timedOut(topic, ms)) }),
        catchError((failure) => throwError(() => errorOf(topic, failure))),
      );
    });
  }

  /** Writes a CloudEvent straight to a topic. It logs a failure too, because nobody must subscribe. */
  override emit<Result = unknown, Input = unknown>(topic: unknown, data: Input) {
    return this.watched(topic, super.emit<Result>(topic, withCurrentCause(data)));
  }

  /** Like `emit`, for several events. */
  override emitBatch<Result = unknown, Input = unknown>(
    topic: unknown,
    data: { messages: Input[] },
  ) {
    const batch = data?.messages ? { messages: data.messages.map(withCurrentCause) } : data;
    return this.watched(topic, super.emitBatch<Result>(topic, batch));
  }

  /** Connects once. After a failure the next call tries again, which Nest 11 does not do. */
  override async connect(): ReturnType<ClientKafka['connect']> {
    if (this.closing) await this.closing;
    if (this.connecting) return this.connecting;
    // In its former group, it would wait for the session of a member that could not leave.
    this.groupId = `${this.replyTopic}.${randomUUID()}`;
    this.connecting = super.connect().catch(async (error: unknown) => {
      await super.close();
      this.connecting = undefined;
      throw kafkaFailed('Connecting to Kafka', error, false);
    });
    return this.connecting;
  }

  /** Waits for emitted events, and for a `connect` that would stay open. Then it disconnects. */
  override async close(): Promise<void> {
    // Messages that came during the disconnect after a crash connect again when it ends.
    if (this.closing) await this.closing;
    return this.disconnect();
  }

  private disconnect(): Promise<void> {
    this.closing ??= Promise.allSettled([this.connecting, ...this.emitting])
      .then(() => super.close())
      .finally(() => {
        this.connecting = undefined;
        this.closing = undefined;
      });
    return this.closing;
  }

  /** Nest calls this while it connects, before its consumer reads. */
  override async bindTopics(): Promise<void> {
    const admin = this.client!.admin() as unknown as Admin;
    try {
      await admin.connect();
      this.nextReplyOffset = await prepareReplyTopic(admin, this.prefix, this.replyTopic);
    } finally {
      await admin.disconnect();
    }
    let crash: Error | undefined;
    this.consumer.on(this.consumer.events.CRASH, ({ payload }) => {
      crash = payload.error;
      // The next message connects again, and creates a reply topic that somebody has deleted.
      this.disconnect().catch((error: unknown) => this.logger.error(error));
    });
    await super.bindTopics();
    // kafkajs resolves `run` also if it could not join the group.
    if (crash) throw crash;
  }

  override createResponseCallback(): ReturnType<ClientKafka['createResponseCallback']> {
    const takeReply = super.createResponseCallback();
    return (payload) => {
      if (payload.topic === this.replyTopic && payload.partition === 0)
        this.nextReplyOffset = String(BigInt(payload.message.offset) + 1n);
      return takeReply(payload);
    };
  }

  /** After each join kafkajs would begin at the topic's end, and miss the replies before it. */
  protected override setConsumerAssignments(joined: ConsumerGroupJoinEvent): void {
    super.setConsumerAssignments(joined);
    this.consumer.seek({ topic: this.replyTopic, partition: 0, offset: this.nextReplyOffset });
  }

  protected override getResponsePatternName(pattern: string): string {
    return this.commandTopicOf(pattern) ? this.replyTopic : super.getResponsePatternName(pattern);
  }

  protected override async dispatchEvent(packet: ReadPacket): Promise<unknown> {
    return this.dispatchBatchEvent({ ...packet, data: { messages: [packet.data] } });
  }

  protected override async dispatchBatchEvent(
    packet: ReadPacket<{ messages: unknown[] }>,
  ): Promise<unknown> {
    const topic = this.normalizePattern(packet.pattern);
    requireThat(!this.commandTopicOf(topic), `${topic} is a command. Use "send".`);
    const messages = packet.data.messages.map((event) =>
      this.events.serialize(event, { pattern: topic }),
    );
    return super.dispatchBatchEvent({ ...packet, data: { messages } }).catch((error: unknown) => {
      throw errorOf(topic, error);
    });
  }

  /** For a misspelt command, Nest would connect, and then complain about a reply topic. */
  private sendToOtherService(pattern: unknown, data: unknown): Observable<unknown> {
    return defer(() => {
      const name = this.normalizePattern(pattern as string);
      requireThat(
        this.responsePatterns.includes(this.getResponsePatternName(name)),
        `"${name}" is no command of Millrace. If another service handles it, call ` +
          `"subscribeToResponseOf" first. The commands are ${commandNames.join(', ')}.`,
      );
      return super.send(pattern, data);
    });
  }

  /** The topic of a command, which may be named with or without the prefix. */
  private commandTopicOf(pattern: unknown): string | undefined {
    const name = commandNames.find((known) => pattern === known || pattern === this.prefix + known);
    return name && this.prefix + name;
  }

  private authorization(): string {
    // `ClientsModule.register` makes the client at import, maybe before `ConfigModule` reads `.env`.
    const key = this.#apiKey ?? process.env['MILLRACE_API_KEY'];
    if (key) return `Bearer ${key}`;
    const message = 'The API key is missing. Set MILLRACE_API_KEY, or apiKey.';
    throw new MillraceError('AUTH.KEY_MISSING', message);
  }

  private watched<Result>(topic: unknown, sent: Observable<Result>): Observable<Result> {
    const ended = lastValueFrom(sent)
      .catch((error: unknown) =>
        this.logger.error(`An event for ${String(topic)} failed: ${String(error)}`),
      )
      .finally(() => this.emitting.delete(ended));
    this.emitting.add(ended);
    return sent;
  }
}

/** The options for `ClientsModule.register`, `registerAsync` or `ClientProxyFactory.create`. */
export const millraceKafkaClient = (options: MillraceKafkaClientOptions): CustomClientOptions => ({
  // Nest's type accepts no client with a typed status, not even its own ClientKafka.
  customClass: MillraceKafka as unknown as CustomClientOptions['customClass'],
  options,
});
