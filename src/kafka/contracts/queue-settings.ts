/** The settings in a queue's definition. This is no contract. */

/** `key`: only one message of each key is out at a time, in the order of the topic. */
export const queueOrderings = ['none', 'key'] as const;
export type QueueOrdering = (typeof queueOrderings)[number];

const TWELVE_HOURS = 43_200;
const SEVEN_DAYS = 604_800;

/** Limits of a queue's settings and its workers' requests, the same for REST and Kafka. */
export const queueLimits = {
  leaseSeconds: { minimum: 1, maximum: TWELVE_HOURS },
  maxDeliveries: { minimum: 1, maximum: 1_000 },
  delaySeconds: { minimum: 0, maximum: SEVEN_DAYS },
  backoffEntries: { minimum: 0, maximum: 32 },
  maxOutstanding: { minimum: 1, maximum: 100_000 },
  maxPerSecond: { minimum: 0.01, maximum: 10_000 },
  messages: { minimum: 1, maximum: 1_000 },
  waitSeconds: { minimum: 0, maximum: 20 },
  reasonLength: 1_000,
} as const;

/** What a worker gets if it asks for nothing else. */
export const receiveDefaults = { max: 1, waitSeconds: 1 } as const;

/** The settings of a queue. */
export interface QueueSettings {
  /** How long a worker has a message, unless it asks for another time. */
  readonly leaseSeconds: number;
  /** After this many deliveries without an ack, a message is a dead letter. */
  readonly maxDeliveries: number;
  /** How long a message is held back after its event's timestamp. */
  readonly delaySeconds: number;
  /** The pause after the first, second, … delivery without an ack. The last one is repeated. */
  readonly backoffSeconds: readonly number[];
  readonly ordering: QueueOrdering;
  /** Messages that are leased or wait for a time. Beyond it, workers get only returned ones. */
  readonly maxOutstanding: number;
  /** Messages that workers receive per second; null: no limit. */
  readonly maxPerSecond: number | null;
}

/** JSON Schema of QueueSettings. */
export const queueSettingsSchema = {
  type: 'object',
  required: [
    'leaseSeconds',
    'maxDeliveries',
    'delaySeconds',
    'backoffSeconds',
    'ordering',
    'maxOutstanding',
    'maxPerSecond',
  ],
  properties: {
    leaseSeconds: { type: 'integer', ...queueLimits.leaseSeconds },
    maxDeliveries: { type: 'integer', ...queueLimits.maxDeliveries },
    delaySeconds: { type: 'integer', ...queueLimits.delaySeconds },
    backoffSeconds: {
      type: 'array',
      maxItems: queueLimits.backoffEntries.maximum,
      items: { type: 'integer', ...queueLimits.delaySeconds },
    },
    ordering: { enum: [...queueOrderings] },
    maxOutstanding: { type: 'integer', ...queueLimits.maxOutstanding },
    maxPerSecond: { type: ['number', 'null'], ...queueLimits.maxPerSecond },
  },
} as const;
