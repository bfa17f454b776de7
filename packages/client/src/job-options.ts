/** The options with which one event overrides the settings of queues (ADR 317). */

/** Every queue of the topic obeys these. Streams, webhooks and batches ignore them. */
export interface QueueOptions {
  /**
   * How long the job waits before its first attempt: up to seven days, and within the topic's
   * retention. To wait longer, or to delay all subscriptions, use `schedule`.
   */
  readonly delaySeconds?: number;
  /** Like `delaySeconds`, as a time. A past one means now. */
  readonly runAt?: Date | string;
  /** After this many failed attempts, the job is dead. Default: the queue's setting. */
  readonly maxAttempts?: number;
  /** The pause after each failed attempt. The last one repeats. Default: the queue's setting. */
  readonly backoffSeconds?: number | readonly number[];
  /**
   * A queue merges waiting jobs with the same tenant, type and `uniqueKey` into the newest, and
   * never runs two of them at once. It is also the event's `key`.
   */
  readonly uniqueKey?: string;
}

/** Each is stored as the extension with its name in lower case. */
export const QUEUE_OPTIONS = [
  'delaySeconds',
  'runAt',
  'maxAttempts',
  'backoffSeconds',
  'uniqueKey',
] as const;

/** CloudEvents has no lists, and only 32-bit integers. JSON would turn NaN or an invalid Date into null. */
export const asExtension = (value: unknown): unknown => {
  if (value == null || value === ((value as number) | 0)) return value;
  return (value as number).toFixed?.(3) ?? (value as Date).toJSON?.() ?? `${value}`;
};

/** What to use for BullMQ's options, and for those of a call that were put into its event. */
const INSTEAD: ReadonlyMap<string, string> = new Map([
  ['delay', 'delaySeconds'],
  ['attempts', 'maxAttempts'],
  ['backoff', 'backoffSeconds'],
  ['jobId', 'uniqueKey or idempotencyKey'],
  ['deduplication', 'uniqueKey or idempotencyKey'],
  ['debounce', 'uniqueKey or idempotencyKey'],
  ['priority', 'several queues in work()'],
  ['repeat', 'schedules.put()'],
  ['removeOnComplete', 'retentionSeconds or deleteDeadLetters()'],
  ['removeOnFail', 'retentionSeconds or deleteDeadLetters()'],
  ['publishAt', 'the options of schedule()'],
  ['replace', 'the options of schedule()'],
  ['idempotencyKey', 'the options of publish()'],
]);

/** Says why an event cannot have a field, and names the feature that the caller may have meant. */
export function unknownField(name: string): string {
  const instead = INSTEAD.get(name);
  const advice = instead
    ? `Use ${instead}`
    : `Put it into "data", or into "extensions" as "${name.toLowerCase()}"`;
  return `Millrace has no field "${name}". ${advice}`;
}

/** The advice for a caller who passes a job's options beside the event. */
export const IN_EVENT =
  "A job's options are fields of the event. To publish later, call schedule().";
