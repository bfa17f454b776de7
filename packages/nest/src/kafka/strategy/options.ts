import type { MillraceOptions, QueueSettings, WorkOptions } from '@millrace/client';

import { requireThat } from '../options.js';

type Settable =
  | 'ordering'
  | 'retry'
  | 'leaseSeconds'
  | 'delaySeconds'
  | 'concurrency'
  | 'maxPerSecond'
  | 'perTenant'
  | 'perKey'
  | 'debounce'
  | 'deadLetterTopic'
  | 'outcomeTopic';

/**
 * How the records of a topic are handled. Beside a handler, they go into Nest's extras:
 * `@EventPattern('orders', { millrace: { concurrency: 10 } })`.
 */
export interface HandlerOptions extends Pick<WorkOptions, 'timeoutSeconds' | 'prefetch'> {
  /**
   * How many handlers run at once in this process. All topics share the server's number, except
   * those with their own, or with their own timeout. Default: Nest's `run.partitionsConsumedConcurrently`, or 1.
   */
  readonly concurrency?: number;
  /** The settings of the topic's queue. The default of `ordering` is `key-or-partition`. */
  readonly queue?: Pick<QueueSettings, Settable>;
}

/** The options that `MillraceServer` adds to Nest's. */
export interface MillraceServerOptions
  extends
    HandlerOptions,
    Pick<MillraceOptions, 'url' | 'apiKey' | 'fetch'>,
    Pick<QueueSettings, 'update'> {
  /**
   * Whether Millrace adopts the topics that Kafka has already. That needs the scope `manage`.
   * Default: only under `millrace dev`.
   */
  readonly adoptTopics?: boolean;
  /** How long running handlers may take at a stop. Default: 20. */
  readonly graceSeconds?: number;
  /** How long the start waits for Millrace to confirm the key and the queues. Default: 5. */
  readonly startCheckSeconds?: number;
  /** False: `emit` in a handler adds no headers that name its cause. Default: true. */
  readonly correlation?: boolean;
  /** Confirms that a `groupId` which looks random is the same for all instances and starts. */
  readonly stableGroupId?: boolean;
}

const OF_HANDLER = ['concurrency', 'timeoutSeconds', 'prefetch', 'queue'];
const OF_SERVER =
  'url apiKey fetch update adoptTopics graceSeconds startCheckSeconds correlation stableGroupId'.split(
    ' ',
  );
const OF_QUEUE: readonly Settable[] = [
  'ordering',
  'retry',
  'leaseSeconds',
  'delaySeconds',
  'concurrency',
  'maxPerSecond',
  'perTenant',
  'perKey',
  'debounce',
  'deadLetterTopic',
  'outcomeTopic',
];

function requireKnown(where: string, options: object, names: readonly string[]): void {
  for (const name of Object.keys(options))
    requireThat(names.includes(name), `${where}: "${name}" is unknown. Use ${names.join(', ')}.`);
}

/**
 * Rejects a misspelt option, which would silently leave its default in place.
 * @param topic undefined: they are the server's
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function checkHandlerOptions(options: HandlerOptions, topic?: string): void {
  const where = topic === undefined ? 'MillraceServer' : `The handler of ${topic}`;
  requireKnown(where, options, topic === undefined ? [...OF_HANDLER, ...OF_SERVER] : OF_HANDLER);
  requireKnown(`${where}, in "queue"`, options.queue ?? {}, OF_QUEUE);
}
