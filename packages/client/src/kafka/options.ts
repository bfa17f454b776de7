import { requireThat, type Logger } from '../errors.js';
import type { ConnectionOptions } from '../http/connection.js';
import type { QueueSettings } from '../queue/ensure-queue.js';
import { checked, type WorkOptions } from '../work/options.js';

const OF_QUEUE = [
  'ordering',
  'retry',
  'breakerThreshold',
  'leaseSeconds',
  'delaySeconds',
  'concurrency',
  'maxPerSecond',
  'perTenant',
  'perKey',
  'debounce',
  'deadLetterTopic',
  'outcomeTopic',
  'enforceSchemas',
] as const;

/** How the records of a topic are handled. */
export interface HandlerOptions extends Pick<WorkOptions, 'timeoutSeconds' | 'prefetch'> {
  /**
   * How many handlers a consumer runs at once. Its topics share this number, except those with their
   * own, or with their own timeout. Default: `partitionsConsumedConcurrently`, or 1.
   */
  readonly concurrency?: number;
  /** The settings of the topic's queue. The default of `ordering` is `key-or-partition`. */
  readonly queue?: Pick<QueueSettings, (typeof OF_QUEUE)[number]>;
}

/** The options of `withMillrace`. */
export interface WithMillraceOptions
  extends
    HandlerOptions,
    Pick<ConnectionOptions, 'url' | 'apiKey' | 'fetch'>,
    Pick<QueueSettings, 'update'> {
  /** Returns the options that differ for a topic, or false to leave it on Kafka. */
  readonly forTopic?: (topic: string) => HandlerOptions | false | undefined;
  /**
   * Whether Millrace adopts the topics that it does not know yet. That needs the scope `manage`.
   * Default: only under `millrace dev`.
   */
  readonly adoptTopics?: boolean;
  /** How long running handlers may take at a stop. Default: no limit, as in kafkajs. */
  readonly graceSeconds?: number;
  /** How long the start waits for Millrace to confirm the key and the queues. Default: 5. */
  readonly startCheckSeconds?: number;
  /** False: the events that a handler publishes do not name their cause. Default: true. */
  readonly correlation?: boolean;
  /** Confirms that a `groupId` which looks random is the same for all instances and starts. */
  readonly stableGroupId?: boolean;
  /** Default: the logger of the Kafka client. */
  readonly logger?: MemberLogger;
}

/** Gets what a consumer has to say about Millrace. */
export interface MemberLogger extends Logger {
  log(text: string): void;
}

const OF_HANDLER = ['concurrency', 'timeoutSeconds', 'prefetch', 'queue'];
const OF_ALL = [
  ...OF_HANDLER,
  ...'url apiKey fetch update forTopic adoptTopics graceSeconds startCheckSeconds'.split(' '),
  ...'correlation stableGroupId logger'.split(' '),
];

function requireKnown(where: string, options: object, names: readonly string[]): void {
  for (const name of Object.keys(options))
    requireThat(names.includes(name), `${where}: "${name}" is unknown. Use ${names.join(', ')}.`);
}

function check(options: HandlerOptions, where: string, names: readonly string[]): void {
  requireThat(typeof options === 'object' && options, `${where}: pass the options as an object.`);
  requireKnown(where, options, names);
  requireKnown(`${where}, in "queue"`, options.queue ?? {}, OF_QUEUE);
  const { concurrency = 1, prefetch, timeoutSeconds } = options;
  requireThat(Number.isInteger(concurrency) && concurrency > 0, 'Set concurrency to 1 or more.');
  checked({ prefetch, timeoutSeconds });
}

/**
 * Rejects a misspelt option of one topic, which would silently leave its default in place.
 * @internal
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export const checkHandlerOptions = (options: HandlerOptions, topic: string): void =>
  check(options, `The options of ${topic}`, OF_HANDLER);

/**
 * The same for all options.
 * @internal
 * @param where what was given them
 */
export function checkOptions(options: WithMillraceOptions, where: string): void {
  check(options, where, OF_ALL);
  const { graceSeconds = 0, startCheckSeconds = 1, logger } = options;
  requireThat(startCheckSeconds > 0, 'Set startCheckSeconds above 0.');
  requireThat(graceSeconds >= 0, 'Set graceSeconds to 0 or more.');
  requireThat(!logger || typeof logger.log === 'function', 'The logger needs log, warn and error.');
}
