/** The settings in a queue's definition. */
import * as s from '#lib/json/schema.js';
import { TOPIC_NAME } from '../topics/topic-state.js';
import { groupIdField } from './event-shapes.js';
import { flowFields, orderingField } from './flow-settings.js';

/** The default of `concurrency`. */
export const DEFAULT_CONCURRENCY = 20_000;

const TWELVE_HOURS = 43_200;
const SEVEN_DAYS = 604_800;

/** Limits of a queue's settings and its workers' requests, the same for REST and Kafka. */
export const queueLimits = {
  leaseSeconds: { minimum: 1, maximum: TWELVE_HOURS },
  maxAttempts: { minimum: 1, maximum: 1_000 },
  // The first lost lease makes a job a suspect, and only a later one can be lost alone.
  maxLostLeases: { minimum: 2, maximum: 1_000 },
  delaySeconds: { minimum: 0, maximum: SEVEN_DAYS },
  backoffEntries: { minimum: 0, maximum: 32 },
  concurrency: { minimum: 1, maximum: 100_000 },
  maxPerSecond: { minimum: 0.01, maximum: 10_000 },
  resultSeconds: { minimum: 1, maximum: SEVEN_DAYS },
  breakerThreshold: { minimum: 2, maximum: 10_000 },
  messages: { minimum: 1, maximum: 1_000 },
  waitSeconds: { minimum: 0, maximum: 20 },
  resultBytes: 65_536,
  maxResultBytes: { minimum: 1_024, maximum: 200_000 },
  progressBytes: 1_024,
  reasonLength: 1_000,
  stackLength: 4_000,
  workerLength: 200,
} as const;

/** What a worker gets if it asks for nothing else. */
export const receiveDefaults = { max: 1, waitSeconds: 1 } as const;

/** When failed attempts are repeated. With the defaults, a job outlasts an outage of about 19 minutes. */
export const queueRetrySchema = s.named('QueueRetryView', {
  maxAttempts: s.defaulted(
    s.nullable(
      s.integer(queueLimits.maxAttempts),
      'After this many failed attempts, a job is dead. 1: no retry. Null: no limit, also in a patch.',
    ),
    10,
  ),
  backoffSeconds: s.defaulted(
    s.array(s.number(queueLimits.delaySeconds), {
      maxItems: queueLimits.backoffEntries.maximum,
      description:
        'The pause after the first, second, … failed attempt, such as 0.05 or 60. The last one repeats. Empty: no pause. Millrace adds up to a fifth at random.',
    }),
    [1, 5, 15, 30, 60, 120, 300],
  ),
  maxLostLeases: s.defaulted(
    s.nullable(
      s.integer(queueLimits.maxLostLeases),
      'After this many expired leases, the last of them alone, a job is dead. They use no attempt. Null, also in a patch: each is a failed attempt instead. A queue keeps null until a request names a number.',
    ),
    3,
  ),
});

/** A queue's plain settings. */
export const queueFields = {
  leaseSeconds: s.defaulted(
    s.integer({
      ...queueLimits.leaseSeconds,
      description: 'How long a worker has a message, unless it asks for another time.',
    }),
    30,
  ),
  delaySeconds: s.defaulted(
    s.integer({
      ...queueLimits.delaySeconds,
      description:
        "How long a message is held back after its event's timestamp, leaving a day or half of the topic's retention. The event's extension `delayseconds` overrides it.",
    }),
    0,
  ),
  ordering: orderingField,
  priorities: s.defaulted(
    s.boolean(
      "Workers get each tenant's jobs by their `priority`: `high`, `normal`, then `low`. Not with `ordering` or `debounce`.",
    ),
    false,
  ),
  concurrency: s.defaulted(
    s.integer({
      ...queueLimits.concurrency,
      description: 'Jobs that all workers together may run at a time.',
    }),
    DEFAULT_CONCURRENCY,
  ),
  maxPerSecond: s.defaulted(
    s.nullable(
      s.number(queueLimits.maxPerSecond),
      'Messages that workers receive per second. Null: no limit.',
    ),
    null,
  ),
  breakerThreshold: s.defaulted(
    s.nullable(
      s.integer(queueLimits.breakerThreshold),
      'The circuit breaker opens when this many different jobs have failed with no success between. Null: 5 with `consumerGroup`, and otherwise 10,000.',
    ),
    null,
  ),
  deadLetterTopic: s.defaulted(
    s.nullable(
      s.string({ pattern: TOPIC_NAME.source }),
      'Millrace moves dead letters to this topic. Setting it needs the right to publish there. Null: they stay in the queue.',
    ),
    null,
  ),
  outcomeTopic: s.defaulted(
    s.nullable(
      s.string({ pattern: TOPIC_NAME.source }),
      'This topic gets an event for each message that ends, with its result or error. Setting it needs the right to publish there.',
    ),
    null,
  ),
  shareOutcomes: s.defaulted(
    s.boolean(
      'Allows an `outcomeTopic` with `openToTenants` or `portal`. Tenants then see the results and errors of their messages.',
    ),
    false,
  ),
  resultSeconds: s.defaulted(
    s.nullable(
      s.integer(queueLimits.resultSeconds),
      'How long the result of an acknowledged message is kept. Null: results are not kept.',
    ),
    null,
  ),
  maxResultBytes: s.defaulted(
    s.integer({
      ...queueLimits.maxResultBytes,
      description: 'The largest result that is kept, in bytes of JSON.',
    }),
    queueLimits.resultBytes,
  ),
  enforceSchemas: s.defaulted(
    s.nullable(
      s.boolean(),
      'Whether a record that breaks a schema which its topic enforces becomes a dead letter. Null: yes, except with `consumerGroup`.',
    ),
    null,
  ),
  payload: s.defaulted(
    s.choice(
      ['event', 'record'],
      "`record`: workers get each Kafka record untouched, with all its headers, in place of the event's data. Not with a tenant or a transform.",
    ),
    'event',
  ),
  consumerGroup: s.defaulted(
    s.nullable(
      groupIdField,
      'Only the members of this Kafka consumer group get jobs, each from its own partitions. `withMillrace` sets it. It needs `payload: record`, and cannot change.',
    ),
    null,
  ),
};

/** The settings of a queue, the same in responses, rows and state records. */
export const queueSettingsSchema = s.named('QueueView', {
  ...queueFields,
  retry: queueRetrySchema,
  ...flowFields,
});
export type QueueSettings = s.Infer<typeof queueSettingsSchema>;

/**
 * An owner leases only by definitions that Kafka has confirmed within this time, and a queue's change
 * responds this much later. So the next `receive` obeys the change, in any process.
 */
export const DEFINITION_MAX_AGE_MS = 100;
