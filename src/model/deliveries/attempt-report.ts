/** A process's report of its attempts, for the attempt log and the counters. */
import * as s from '#lib/json/schema.js';
import { attemptFaultSchema, debugInfoSchema } from './delivery-shapes.js';

/**
 * How an attempt ended. `dead-lettered`: it failed, and the event became a dead letter. `released`:
 * the lease of a queue's job ended without using up a delivery.
 */
export const attemptStatuses = ['delivered', 'failed', 'dead-lettered', 'released'] as const;
export type AttemptStatus = (typeof attemptStatuses)[number];

/**
 * Why an attempt started. `schedule`: it was the event's turn. `probe`: it tested a failing
 * receiver. `operation`: a user asked for a retry or a resend.
 */
export const attemptTriggers = ['schedule', 'probe', 'operation'] as const;
export type AttemptTrigger = (typeof attemptTriggers)[number];

const count = (description?: string) => s.integer({ minimum: 0, description });

/** The facts that the attempts of a group share. */
const attemptFields = {
  topicId: s.string("Kafka's id of the topic."),
  partition: count(),
  status: s.choice(attemptStatuses),
  trigger: s.choice(attemptTriggers),
  number: s.optional(count('1 + the attempts that the event had used up. Files have none.')),
  responseStatus: s.optional(count("The HTTP status of the receiver's response.")),
  error: s.optional(attemptFaultSchema),
  ...debugInfoSchema.properties,
  messageId: s.optional(s.string('Only of a single event that failed.')),
  file: s.optional(s.string('The URL of the file.')),
};
export type AttemptFacts = s.ObjectOf<typeof attemptFields>;

/** Attempts of one subscription in one partition with the same result. */
const attemptGroup = s.object({
  ...attemptFields,
  subscriptionUid: s.string(),
  ranges: s.string({
    contentEncoding: 'base64',
    description:
      'Four zigzag varints per range: first offset, number of events, end of the attempt in Unix milliseconds, duration in milliseconds (-1: unknown). Offset and time are differences from the previous range.',
  }),
  names: s.optional(
    s.array(
      s.string(),
      'Three texts per range, if each range is one event: its type (empty: as in the previous range), its id and its message id.',
    ),
  ),
});
export type AttemptGroup = s.Infer<typeof attemptGroup>;

/** Inclusive upper bounds of a histogram's buckets. One more bucket counts longer durations. */
export const DURATION_BOUNDS_MS: readonly number[] = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 300_000,
];

/** The attempts of one subscription since the process last reported them, counted per event. */
const subscriptionCounts = s.object({
  subscriptionUid: s.string(),
  topicUid: s.string(),
  tenant: s.nullable(s.string()),
  delivered: count(),
  failed: count('Includes the attempts that `deadLettered` counts.'),
  deadLettered: count(),
  durations: s.array(count(), 'Attempts per bucket of durations, without trailing zeros.'),
});
export type SubscriptionCounts = s.Infer<typeof subscriptionCounts>;

/** The events of one tenant that a process has stored in a topic since it last reported them. */
const tenantCount = s.object({ topicUid: s.string(), tenant: s.string(), events: count() });
export type TenantCount = s.Infer<typeof tenantCount>;

/** The lists of a report. A process cuts long lists into several reports, and omits empty ones. */
const reportLists = {
  attempts: s.optional(s.array(attemptGroup)),
  subscriptions: s.optional(s.array(subscriptionCounts)),
  published: s.optional(s.array(tenantCount)),
};

export type ReportLists = s.ObjectOf<typeof reportLists>;

/** The work of one process since its last report. */
export const activityReportSchema = s.object({
  reporter: s.string('A new uid for each start of a process.'),
  sequence: count('Rises with each report of the reporter. A repeated report keeps it.'),
  at: count('When counting began, in Unix milliseconds. The counts belong to this minute.'),
  droppedAt: s.optional(count('When the reporter last dropped something, in Unix milliseconds.')),
  nextBy: s.optional(
    count(
      'Another report follows by this time, in Unix milliseconds. Otherwise attempts are lost.',
    ),
  ),
  ...reportLists,
});
export type ActivityReport = s.Infer<typeof activityReportSchema>;
