/** A queue's stats, and what a worker says about its jobs. */
import * as s from '#lib/json/schema.js';
import { queueLimits } from '../subscriptions/queue-settings.js';
import type { Settlement } from './lease-shapes.js';
import { limitStatsFields } from './limit-stats.js';

/** An optional number in a worker's request. @param usual its default */
export const optionalInteger = (range: object, description: string, usual?: number) =>
  s.optional(s.integer({ ...range, description, default: usual }));

/** The states that Millrace can count at any moment. */
export const stateCountFields = {
  waiting: s.integer(),
  delayed: s.integer(),
  running: s.integer(),
  retrying: s.integer(),
  dead: s.integer(),
  waitingByPriority: s.optional(
    s.object(
      { high: s.integer(), normal: s.integer(), low: s.integer() },
      'For a queue with `priorities`: how many of the waiting jobs that it has read have each.',
    ),
  ),
};

/** A field of the stats of queues and webhooks. */
export const waitingInOrder = s.integer(
  'Those of `waiting` that are behind an earlier event of their key.',
);

/** How many jobs a queue has. `waiting` lacks the unread ones, until `stateCounts` adds them. */
export const queueStatsFields = {
  ...stateCountFields,
  waitingInOrder,
  unread: s.integer("Offsets of the topic that the filter has not seen yet; 0 for a tenant's key."),
  backlog: s.integer('Messages that workers have or can get: the figure to scale workers by.'),
  oldestAgeSeconds: s.integer(
    'How long the oldest unfinished message has been due; 0 if none is due.',
  ),
  unsentOutcomes: s.optional(s.integer('With `outcomeTopic`: outcomes that it does not have yet.')),
  workers: s.optional(
    s.integer(
      'Workers that have asked for jobs in the last ten seconds, by their names. One without a free slot does not ask.',
    ),
  ),
  readFromKafka: s.optional(
    s.array(
      s.integer(),
      "With `consumerGroup`: the partitions whose jobs no member takes. `unread` has the group's lag there.",
    ),
  ),
  ...limitStatsFields,
};
export type QueueStats = s.ObjectOf<typeof queueStatsFields>;

/** What one job's handler has returned. */
export const resultEntrySchema = s.closed({
  value: s.optional(s.anyValue('Like `result`.')),
  error: s.optional(s.string('Why the worker cannot send the value.')),
});

/** The fields of a settlement, beside its verb. */
export const settleFields = {
  receipts: s.array(s.string(), { minItems: 1, maxItems: queueLimits.messages.maximum }),
  progress: s.optional(
    s.anyValue(
      'How far the work is, as up to 1 KiB of JSON. After an `ack`, the queue keeps it for `resultSeconds`.',
    ),
  ),
  result: s.optional(
    s.anyValue(
      "For `ack` with one receipt: JSON of up to the queue's `maxResultBytes`, which it keeps for `resultSeconds`.",
    ),
  ),
  results: s.optional(
    s.array(resultEntrySchema, {
      maxItems: queueLimits.messages.maximum,
      description: 'For `ack`, instead of `result`: an entry for each receipt, which may be empty.',
    }),
  ),
  delaySeconds: optionalInteger(
    { minimum: 0 },
    'How long the messages wait, within 7 days and their retention. For `nack`, the default is their backoff. For `release`, it is a snooze, and a longer one makes dead letters.',
  ),
  leaseSeconds: optionalInteger(
    queueLimits.leaseSeconds,
    "For `extend`: how long the leases last from now on. Default: the queue's setting.",
  ),
  stopping: s.optional(
    s.boolean(
      'For `extend`: the worker is stopping. If these leases run out, the messages return at once, and lose neither a lease nor an attempt.',
    ),
  ),
  mayBeOutage: s.optional(
    s.boolean(
      'For `nack`: the failure uses up no attempt until a message that started after the first such `nack` has succeeded. It changes nothing for a message that has used an attempt, or was a dead letter.',
    ),
  ),
  unhandledSeconds: optionalInteger(
    queueLimits.delaySeconds,
    'For `release`: the worker has no handler for the messages. They return after a pause. If their first such release is this long ago, they become dead letters with `reason`.',
  ),
  reason: s.optional(
    s.string({
      maxLength: queueLimits.reasonLength,
      description:
        'For `nack`, `reject` and `unhandledSeconds`: why the messages failed. Attempts, jobs and dead letters show it.',
    }),
  ),
  stack: s.optional(
    s.string(
      `For \`nack\` and \`reject\`: the error's stack trace. Attempts and dead letters show its first ${queueLimits.stackLength} characters to the operator.`,
    ),
  ),
  reasons: s.optional(
    s.array(s.string({ maxLength: queueLimits.reasonLength }), {
      maxItems: queueLimits.messages.maximum,
      description: 'Instead of `reason`: one for each receipt.',
    }),
  ),
  stacks: s.optional(
    s.array(s.string(), {
      maxItems: queueLimits.messages.maximum,
      description: 'Instead of `stack`: one for each receipt, which may be empty.',
    }),
  ),
};

/** What a worker says about its jobs; null and undefined: the default. */
export interface SettleRequest {
  readonly verb: Settlement['verb'];
  readonly receipts: readonly string[];
  readonly progress?: unknown;
  readonly result?: unknown;
  readonly results?: s.Infer<typeof settleFields.results>;
  readonly delaySeconds?: number | null;
  readonly leaseSeconds?: number | null;
  readonly stopping?: boolean | null;
  readonly mayBeOutage?: boolean | null;
  readonly unhandledSeconds?: number | null;
  readonly reason?: string | null;
  readonly stack?: string | null;
  readonly reasons?: readonly (string | null | undefined)[];
  readonly stacks?: readonly (string | null | undefined)[];
}
