/** Data types that the messages of several delivery kinds share. */
import * as s from '#lib/json/schema.js';
import type { JsonCloudEvent } from '../publishing/published-event.js';

/** Why a subscription did not get events: they were gone before it read them, unreadable, or had copied headers. */
export const gapReasons = ['expired', 'truncated', 'deleted', 'unreadable', 'withheld'] as const;
export type GapReason = (typeof gapReasons)[number];

/** Says which topic a partition belongs to. */
export const topicField = s.optional(s.string('Only for a webhook with `topics`.'));

/** A range of offsets that a subscription did not get. */
export const gapSchema = s.object({
  topic: topicField,
  partition: s.integer(),
  fromOffset: s.integer(),
  toOffset: s.integer(),
  reason: s.choice(gapReasons),
  at: s.time(),
});
export type DeliveryGap = s.Infer<typeof gapSchema>;

/** Why an attempt failed. */
export const attemptFaultSchema = s.named('AttemptFaultView', {
  code: s.string({ example: 'WEBHOOKS.TIMEOUT_HEADERS' }),
  message: s.string(),
  status: s.optional(s.integer('HTTP status, if the receiver answered.')),
  answer: s.optional(s.string('The start of the response.')),
});
export type AttemptFault = s.Infer<typeof attemptFaultSchema>;

/** Where an attempt of a queue ran and failed. It is no part of the error, which tenants see too. */
export const debugInfoSchema = s.named('DebugInfoView', {
  worker: s.optional(s.string('The name of the worker that had the message.')),
  stack: s.optional(s.string("The stack trace of the worker's error.")),
});
export type DebugInfo = s.Infer<typeof debugInfoSchema>;

/** Undefined: the worker has told neither its name nor a stack. */
export const debugInfoOf = ({ worker, stack }: DebugInfo): DebugInfo | undefined =>
  worker || stack ? { worker, stack } : undefined;

/** The member `debug` of a response. */
export const debugField = s.optional({
  ...debugInfoSchema,
  description: 'Only for queues, and only for a key without a tenant.',
});

/** Whether an endpoint accepts events. */
export const healthFields = {
  failingSince: s.nullable(s.time('Time of the first failure since the last success; null: none.')),
  lastFailure: s.nullable(
    s.named('LastFailureView', { at: s.time(), error: attemptFaultSchema }),
    'The last failed attempt; null: none ever failed.',
  ),
};
export type EndpointHealth = s.ObjectOf<typeof healthFields>;

/** An event's own id, and the id of its deliveries. */
export type EventNames = Pick<EventSummary, 'messageId' | 'eventId'>;

/** An event's key, and whether the event deletes it. */
export const keyFields = {
  key: s.optional(s.string("The event's key, if it is text.")),
  keyBase64: s.optional(s.string('Replaces `key` if the key is not text, or is empty.')),
  tombstone: s.optional(s.confirmed('The record has a key and a null value: the key is deleted.')),
};

/** An event in a list, without its payload. */
export const eventSummaryFields = {
  messageId: s.string({ example: 'msg_…' }),
  ...keyFields,
  key: s.nullable(s.string("The event's key. Null: it has none, or `keyBase64`.")),
  eventId: s.string(),
  source: s.string(),
  type: s.string(),
};
export type EventSummary = s.ObjectOf<typeof eventSummaryFields>;

/** The position of an event in the subscription's topic. */
export const positionFields = { partition: s.integer(), offset: s.integer() };
export type ChosenEvent = s.ObjectOf<typeof positionFields>;

/** A position. It needs the topic if the subscription has several. */
export type EventInTopic = ChosenEvent & { readonly topic?: string };

/** A pending record in a list. */
export interface WaitingEvent extends EventSummary, ChosenEvent {
  readonly topic: string;
  readonly topicId: string;
  readonly tenant?: string;
  /** Failed attempts. */
  readonly attempts: number;
  /** Of the last attempt. */
  readonly error: AttemptFault | null;
  readonly deadAt?: string;
}

/** A dead letter without its payload. */
export const deadLetterSchema = s.named('DeadLetterSummaryView', {
  ...eventSummaryFields,
  ...positionFields,
  topic: topicField,
  id: s.string('The message id.'),
  attempts: s.integer(),
  deadAt: s.time(),
  error: { ...attemptFaultSchema, description: 'Error of the last attempt.' },
  moveError: s.optional({
    ...attemptFaultSchema,
    description: "Why the last move to the queue's `deadLetterTopic` failed.",
  }),
});
export type DeadLetterSummary = s.Infer<typeof deadLetterSchema>;

/** The form of a failure group's id. */
export const GROUP_ID = /^[0-9a-f]{16}$/;

/** Selects the events of one failure group. */
export const groupIdSchema = s.string({
  pattern: GROUP_ID.source,
  description: 'Only those of the failure group with this id.',
});

/** A subscription's retries and dead letters that have the same cause. */
export const failureGroupSchema = s.named('FailureGroupView', {
  id: s.string('The same cause always has the same id.'),
  type: s.string('The event type.'),
  code: s.string("The last error's code."),
  status: s.nullable(s.integer("The receiver's HTTP status, or one that the message names.")),
  pattern: s.string(
    "The error's class and innermost cause, without SQL, and with `*` for ids, numbers and quoted values.",
  ),
  retrying: s.integer(),
  deadLetters: s.integer(),
  firstFailedAt: s.time('When the first of these events began to fail in this way.'),
  lastFailedAt: s.time(),
  example: s.object(
    {
      ...eventSummaryFields,
      ...positionFields,
      topic: s.string(),
      error: attemptFaultSchema,
    },
    'A dead letter, if the group has one.',
  ),
  debug: debugField,
});
export type FailureGroup = s.Infer<typeof failureGroupSchema>;

/** A header of a Kafka record: its value as text, or as base64 if the bytes are not UTF-8. */
export const recordHeaderSchema = s.named('RecordHeaderView', {
  name: s.string(),
  value: s.optional(s.string()),
  valueBase64: s.optional(s.string('Replaces `value` if the bytes are not UTF-8.')),
});
export type RecordHeaderView = s.Infer<typeof recordHeaderSchema>;

/** A dead letter with its event, and the headers of its record that are no attributes. */
export interface DeadLetterWithEvent {
  readonly deadLetter: DeadLetterSummary;
  readonly event: JsonCloudEvent;
  readonly headers: readonly RecordHeaderView[];
  readonly debug?: DebugInfo | undefined;
}

/** The events of a batch that the receiver has not accepted with the others. */
export interface RejectedEvents {
  /** Their indexes in the batch, from 0. */
  readonly indexes: ReadonlySet<number>;
  /** Whether the batch has no other events. */
  readonly all: boolean;
  readonly error: AttemptFault;
}

/** Why a subscription does not follow a partition live, but reads from `fromOffset` itself. */
const behindReasons = [
  'start',
  'full',
  'halted',
  'breaker',
  'filter',
  'seek',
  'batch',
  'registry',
  'kafka',
  'member',
] as const;
export type BehindReason = (typeof behindReasons)[number];

/** A subscription's progress in one partition. */
export const progressSchema = s.object({
  topic: topicField,
  partition: s.integer(),
  committedOffset: s.integer('Every event before it is delivered or stored as a pending record.'),
  endOffset: s.integer("The topic's end (high watermark), including events of open transactions."),
  lag: s.integer('Offsets from there to the end.'),
  behind: s.nullable(
    s.object({ fromOffset: s.integer(), reason: s.choice(behindReasons, 'Why it is behind.') }),
    'Set while the subscription is behind the other ones and reads on its own.',
  ),
});
export type DeliveryProgress = s.Infer<typeof progressSchema>;

/** Where a seek moves a subscription in one partition: the next offsets before and after. */
export const soughtPartitionSchema = s.named('SoughtPartitionView', {
  partition: s.integer(),
  from: s.integer('The next offset before the seek.'),
  to: s.integer('The next offset after it.'),
});
export type SoughtPartition = s.Infer<typeof soughtPartitionSchema>;

/** Where a seek moves a subscription. */
export interface SeekPositions {
  readonly partitions: readonly SoughtPartition[];
}

/** A seek or purge that has started. */
export type StartedSeek = OperationState & SeekPositions;

/** The reply to a seek. A dry run starts no operation. */
export type SeekReply = StartedSeek | SeekPositions;

/** A subscription's pending records, by state. */
export const pendingCountsSchema = s.object({
  active: s.integer(
    'Events that wait for their next attempt, take longer than a second, or are sent again.',
  ),
  queued: s.integer('Events that wait behind another one of the same key.'),
  dead: s.integer(),
});
export type PendingCounts = s.Infer<typeof pendingCountsSchema>;

/** How many events a subscription has yet to deliver. Its tenant may see that. */
export const undeliveredSchema = s.named('UndeliveredView', {
  events: s.integer('Its own events that are neither delivered nor dead letters.'),
  isExact: s.boolean('False: a lower bound, or an estimate of a large or compacted backlog.'),
});
export type Undelivered = s.Infer<typeof undeliveredSchema>;

/** Work that continues after its request was answered. */
export const operationSchema = s.named('OperationView', {
  id: s.string({ example: 'op-webhook-…' }),
  subscriptionUid: s.string(),
  type: s.choice(['resend', 'retry', 'seek', 'purge', 'flush', 'delete']),
  status: s.choice(['running', 'done']),
  total: s.integer('Number of its events; of a seek, purge or flush: its partitions.'),
  delivered: s.integer('Delivered events, deleted dead letters, or finished partitions.'),
  failed: s.integer('Events that became dead letters again, were purged, or whose retry failed.'),
  createdAt: s.time(),
  finishedAt: s.nullable(s.time()),
});
export type OperationState = s.Infer<typeof operationSchema>;

/** The number of dead letters that a manual retry would deliver. */
export interface RetryDeadCount {
  readonly total: number;
}

/** The manual retry of counted dead letters. */
export interface ConfirmedRetryDead {
  /** Null: the count is no longer stored, so nothing has started. */
  readonly operation: OperationState | null;
}

/** The result of a test delivery. */
export const testDeliverySchema = s.named('TestDeliveryView', {
  delivered: s.boolean('Whether the endpoint answered 2xx.'),
  messageId: eventSummaryFields.messageId,
  status: s.nullable(s.integer()),
  durationMs: s.integer(),
  error: s.nullable(attemptFaultSchema),
});
export type TestDelivery = s.Infer<typeof testDeliverySchema>;

/** Part of a reply whose `partitions` can be incomplete. */
export const offlineFields = {
  offlinePartitions: s.optional(
    s.array(
      s.integer(),
      'Partitions without a leader, which the response lacks. Absent if there are none.',
    ),
  ),
};
export type OfflinePartitions = s.ObjectOf<typeof offlineFields>;
