import { defineReport } from './contract.js';
import type { AttemptFault } from './delivery-shapes.js';

/**
 * How an attempt ended. `dead-lettered`: it failed, and the event became a dead letter. `released`:
 * the lease of a queue's message ended without using up a delivery.
 */
export const attemptStatuses = ['delivered', 'failed', 'dead-lettered', 'released'] as const;
export type AttemptStatus = (typeof attemptStatuses)[number];

/**
 * Why an attempt started. `schedule`: it was the event's turn. `probe`: it tested a failing
 * receiver. `operation`: a user asked for a redrive, a resend or a retry.
 */
export const attemptTriggers = ['schedule', 'probe', 'operation'] as const;
export type AttemptTrigger = (typeof attemptTriggers)[number];

/** The facts that the attempts of a group share. */
export interface AttemptFacts {
  /** Kafka's id of the topic. */
  readonly topicId: string;
  readonly partition: number;
  readonly status: AttemptStatus;
  readonly trigger: AttemptTrigger;
  /** 1 + the attempts that the event had used up before. Files have no number. */
  readonly number?: number | undefined;
  /** The HTTP status of the receiver's response. */
  readonly responseStatus?: number | undefined;
  readonly error?: AttemptFault | undefined;
  /** Only of a single event that failed. */
  readonly messageId?: string | undefined;
  /** The URL of the file. */
  readonly file?: string | undefined;
}

/** Attempts of one subscription in one partition with the same result. */
export interface AttemptGroup extends AttemptFacts {
  readonly subscriptionUid: string;
  /** Offsets, times and durations in base64. The contract's schema describes the format. */
  readonly ranges: string;
}

/** Inclusive upper bounds of a histogram's buckets. One more bucket counts longer durations. */
export const DURATION_BOUNDS_MS: readonly number[] = [
  1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 30_000, 60_000, 300_000,
];

/** The attempts of one subscription since the process last reported them, counted per event. */
export interface SubscriptionCounts {
  readonly subscriptionUid: string;
  readonly topicUid: string;
  readonly tenant: string | null;
  readonly delivered: number;
  /** Includes the attempts that `deadLettered` counts. */
  readonly failed: number;
  readonly deadLettered: number;
  /** Attempts per bucket of DURATION_BOUNDS_MS, without trailing zeros. Add them up to merge. */
  readonly durations: readonly number[];
}

/** The events of one tenant that a process has stored in a topic since it last reported them. */
export interface TenantCount {
  readonly topicUid: string;
  readonly tenant: string;
  readonly events: number;
}

/** The lists of a report. A process cuts long lists into several reports, and omits empty ones. */
export interface ReportLists {
  readonly attempts?: readonly AttemptGroup[];
  readonly subscriptions?: readonly SubscriptionCounts[];
  readonly published?: readonly TenantCount[];
}

/** What one process has done since its last report. */
export interface ActivityReport extends ReportLists {
  /** A new uid for each start of a process. */
  readonly reporter: string;
  /** Rises with each report of the reporter. A repeated report keeps it. */
  readonly sequence: number;
  /** When counting began, in Unix milliseconds. The counts belong to this minute. */
  readonly at: number;
  /** When the reporter last dropped something, in Unix milliseconds. */
  readonly droppedAt?: number | undefined;
}

const string = { type: 'string' } as const;
const count = { type: 'integer', minimum: 0 } as const;

const listOf = (required: object, optional: object = {}) => ({
  type: 'array',
  items: {
    type: 'object',
    required: Object.keys(required),
    properties: { ...required, ...optional },
  },
});

const ranges = {
  type: 'string',
  contentEncoding: 'base64',
  description:
    'Four zigzag varints per range: first offset, number of events, end of the attempt in Unix milliseconds, duration in milliseconds (-1: unknown). Offset and time are differences from the previous range.',
};

/** Attempts and counts, which all processes send to `activity`. */
export const activityReports = defineReport<ActivityReport>({
  name: 'activity.attempts.v1',
  topic: 'attempts',
  owner: 'activity',
  description: 'The attempts and counts of one process since its last report.',
  schema: {
    type: 'object',
    required: ['reporter', 'sequence', 'at'],
    properties: {
      reporter: string,
      sequence: count,
      at: count,
      droppedAt: count,
      attempts: listOf(
        {
          subscriptionUid: string,
          topicId: string,
          partition: count,
          status: { enum: [...attemptStatuses] },
          trigger: { enum: [...attemptTriggers] },
          ranges,
        },
        {
          number: count,
          responseStatus: count,
          error: {
            type: 'object',
            required: ['code', 'message'],
            properties: { code: string, message: string, status: count, answer: string },
          },
          messageId: string,
          file: string,
        },
      ),
      published: listOf({ topicUid: string, tenant: string, events: count }),
      subscriptions: listOf({
        subscriptionUid: string,
        topicUid: string,
        tenant: { type: ['string', 'null'] },
        delivered: count,
        failed: count,
        deadLettered: count,
        durations: { type: 'array', items: count },
      }),
    },
  },
});
