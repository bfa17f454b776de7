import { consoleLogger, messageOf, requireThat } from '../errors.js';
import { Connection } from '../http/connection.js';
import { Millrace } from '../millrace.js';
import { namingCauses } from './cause-headers.js';
import { ConfluentConsumer, isConfluent } from './confluent-consumer.js';
import { isKafkaJs, KafkaJsConsumer } from './kafkajs-consumer.js';
import type { TopicStatus } from './member.js';
import { checkOptions, type MemberLogger, type WithMillraceOptions } from './options.js';
import type { QueuedConsumer, WithoutQueue } from './queued-consumer.js';

/** How the consumers of a client get their records. */
export interface MillraceStatus {
  /** Whether each topic's queue is available, and none is failing. */
  readonly ok: boolean;
  readonly topics: readonly TopicStatus[];
  /** What stays on Kafka for good. It does not count for `ok`. */
  readonly withoutQueue: readonly WithoutQueue[];
}

/** What `withMillrace` adds to a client, as `kafka.millrace`. */
export interface MillraceControl {
  /** For a health check. It makes no request. */
  status(): MillraceStatus;
  /**
   * Starts no more records of the topics with a queue, and resolves when the running handlers have
   * ended. The consumers stay in their groups. `consumer.disconnect()` does this too.
   */
  drain(): Promise<void>;
}

/** The part of a `Kafka` that `withMillrace` uses. Either library may be missing, so it names no types. */
interface Client {
  consumer(config: never): object;
  producer(config: never): object;
  admin(config: never): object;
}

const NO_REAL_CONSUMER =
  "withMillrace leaves a consumer as it is, without retries. It is a mock, or neither of kafkajs nor of Confluent's client.";

type ClientLogger = Record<'info' | 'warn' | 'error', (text: string) => void>;
/** In kafkajs, the client has the logger. With Confluent, each consumer has its own. */
interface Logs {
  logger?(): ClientLogger & { namespace?(name: string): ClientLogger };
}

function loggerOf(source: () => Logs): MemberLogger {
  const write = (level: keyof ClientLogger, text: string): void => {
    const logger = source().logger?.();
    if (logger) (logger.namespace?.('Millrace') ?? logger)[level](text);
    else consoleLogger.warn(text);
  };
  return {
    log: (text) => write('info', text),
    warn: (text) => write('warn', text),
    error: (error) => write('error', messageOf(error)),
  };
}

/** A producer's settings, in the forms of both clients. */
interface ProducerConfig {
  readonly transactionalId?: string;
  readonly 'transactional.id'?: string;
  readonly kafkaJS?: ProducerConfig;
}

const isTransactional = (config?: ProducerConfig): boolean =>
  Boolean(
    config?.transactionalId ?? config?.kafkaJS?.transactionalId ?? config?.['transactional.id'],
  );

/**
 * Gives the consumers of a Kafka client retries and dead letters. It takes the `Kafka` of kafkajs, or
 * of `@confluentinc/kafka-javascript`. Each topic then gets a Millrace queue, which
 * retries a failed record while other keys go on. Each consumer stays in its group and commits as
 * before. It goes on while Millrace is away, and you can remove this call at any time
 * (docs/kafka/retries.md).
 *
 * @example
 * const kafka = withMillrace(new Kafka(config), { concurrency: 20 });
 * @returns a client that behaves like the given one, which stays unchanged
 * @throws MillraceError CLIENT.ARGUMENT_INVALID. `consumer.run` rejects if Millrace refuses the key
 *   or the settings.
 */
export function withMillrace<Given extends Client>(
  kafka: Given,
  options: WithMillraceOptions = {},
): Given & { readonly millrace: MillraceControl } {
  requireThat(
    // A test's mock may have only one of them.
    [kafka?.consumer, kafka?.producer, kafka?.admin].some((each) => typeof each === 'function'),
    "Pass withMillrace the Kafka of kafkajs, or of Confluent's client.",
  );
  requireThat(!('millrace' in kafka), 'This client has been through withMillrace already.');
  checkOptions(options, 'withMillrace');
  let logs = kafka as Logs;
  const { url, apiKey, fetch, correlation, logger = loggerOf(() => logs) } = options;
  const reach = { url, apiKey, fetch, correlation, logger };
  const link = { connection: new Connection(reach, true), client: new Millrace(reach) };
  const running = new Set<QueuedConsumer>();
  let usesTransactions = false;
  const millrace: MillraceControl = {
    status() {
      const topics = [...running].flatMap((each) => each.status());
      const withoutQueue = [...running].flatMap((each) => [...each.withoutQueue.values()]);
      return { ok: topics.every(({ state }) => state === 'queue'), topics, withoutQueue };
    },
    drain: async () => void (await Promise.all(Array.from(running, (each) => each.drain()))),
  };
  const shared = { ...link, options, logger, running, usesTransactions: () => usesTransactions };
  return Object.assign(Object.create(kafka) as Given, {
    millrace,
    consumer(config: never) {
      const real = kafka.consumer(config);
      if (isConfluent(real)) {
        const create = (own: object) => kafka.consumer(own as never);
        return (logs = new ConfluentConsumer(real, create, config, shared).consumer);
      }
      if (isKafkaJs(real)) return new KafkaJsConsumer(real, config, shared).consumer;
      (options.logger ?? consoleLogger).warn(NO_REAL_CONSUMER);
      return real;
    },
    producer(config: never) {
      usesTransactions ||= isTransactional(config);
      const real = kafka.producer(config);
      return correlation === false ? real : namingCauses(real);
    },
    // Confluent's `Kafka` has private fields, which an heir lacks.
    admin: (config: never) => kafka.admin(config),
  });
}
