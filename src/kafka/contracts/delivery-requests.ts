import * as s from '#lib/json/schema.js';
import {
  groupIdSchema,
  topicField,
  undeliveredSchema,
  type ConfirmedRetryDead,
  type DeadLetterSummary,
  type DeadLetterWithEvent,
  type DeliveryGap,
  type DeliveryProgress,
  type FailureGroup,
  type OfflinePartitions,
  type OperationState,
  type RetryDeadCount,
  type SeekReply,
  type WaitingEvent,
} from '#model/deliveries/delivery-shapes.js';
import type { Counted } from '#model/deliveries/delivery-stats.js';
import type { ModuleName } from '#model/module-names.js';
import type { UnreadRange } from '#model/subscriptions/positions.js';
import { leaderEpochsSchema } from '#model/subscriptions/subscription-state.js';
import { auditEntrySchema } from './audit.contracts.js';
import { backlogRequest } from './backlog.contracts.js';
import { defineRequest, type JsonSchema } from './contract.js';
import { aboutSubscription, anyList, naturalNumber, urlText } from './request-schemas.js';
import { deliveryStatusRequest, statusListRequest } from './status-requests.js';
import { statusWaitsRequest } from './status-waits.js';

/** A request about one subscription. */
export interface AboutSubscription {
  readonly subscriptionUid: string;
}

/** A request for a subscription's stats. */
const statsRequest = aboutSubscription({
  ownEventsOnly: s.optional(s.boolean("Whether to leave out what counts other tenants' events.")),
});
export type StatsRequest = s.Infer<typeof statsRequest>;

const undecodableSchema = s.object(
  {
    events: s.integer('Those that it got as bytes.'),
    skipped: s.optional(s.integer('Those that its filter on `data` has skipped.')),
    lastAt: s.time(),
  },
  'Records that their schema could not decode. Repeats count again. Absent if there are none.',
);
export type Undecodable = s.Infer<typeof undecodableSchema>;

/** The stats of a kind as callers get them. A tenant gets `isCaughtUp` in place of positions. */
export const shownStats = (fields: s.Fields, notes?: s.Notes): s.Schema<object> =>
  s.object(
    {
      ...fields,
      ...(fields['partitions'] && { partitions: s.optional(fields['partitions']) }),
      undelivered: undeliveredSchema,
      undecodable: s.optional(undecodableSchema),
      isCaughtUp: s.optional(
        s.boolean(
          "Only for a tenant's key, which gets no `partitions`. False: more of its events may wait in the topic than the counts show.",
        ),
      ),
    },
    notes,
  );

/** A request for a page of a list. `after` is the cursor of the previous page. */
export const pageRequest = aboutSubscription({
  limit: s.integer({ minimum: 1 }),
  after: s.nullable(s.string()),
});
export type PageRequest = s.Infer<typeof pageRequest>;

/** A request for a page of dead letters. */
const deadLettersRequest = s.closed({
  ...pageRequest.properties,
  name: s.optional(urlText('Only those with this id, key or position.')),
});
export type DeadLettersRequest = s.Infer<typeof deadLettersRequest>;

/** Chooses among the events that share a message id. */
const at = s.optional(s.closed({ partition: naturalNumber, offset: naturalNumber }));

/** A request about one dead letter. */
const deadLetterRequest = aboutSubscription({ id: s.string(), at });
export type DeadLetterRequest = s.Infer<typeof deadLetterRequest>;

/** For the audit log. The module that makes the change publishes it in the same transaction. */
const audit = s.optional(auditEntrySchema);

/** Deletes one dead letter. */
const deadLetterDeletion = s.closed({ ...deadLetterRequest.properties, audit });
export type DeadLetterDeletion = s.Infer<typeof deadLetterDeletion>;

/** Starts an operation. The caller chooses its id, so repeating the request starts nothing. */
export const operationRequest = aboutSubscription({ operationId: s.string(), audit });
export type OperationRequest = s.Infer<typeof operationRequest>;

const group = s.optional(groupIdSchema);

/** Selects dead letters to delete; empty: all. */
const letterChoice = s.closed({ ids: s.optional(s.array(s.string())), at, group });
export type LetterChoice = s.Infer<typeof letterChoice>;

/** The chosen letters as a count saw them. Here, `ids` are row ids, not message ids. */
const countedDeletion = s.closed({
  ...letterChoice.properties,
  deadBefore: s.time(),
  total: s.integer(),
});
export type CountedDeletion = s.Infer<typeof countedDeletion>;

/** Deletes counted letters. */
const deletionRequest = s.closed({ ...operationRequest.properties, letters: countedDeletion });
export type DeletionRequest = s.Infer<typeof deletionRequest>;

/** Selects dead letters: those in `ids` or `group`, those that pass `filter`, or all. */
const retryDeadRequest = s.closed({
  ...operationRequest.properties,
  ids: s.nullable(s.array(s.string())),
  at,
  filter: s.nullable(s.anyObject()),
  group,
  deadSince: s.optional(s.time('A retry without a count leaves out those that died earlier.')),
});
export type RetryDeadRequest = s.Infer<typeof retryDeadRequest>;

/** Selects events of the topic. */
const resendRequest = s.closed({
  ...operationRequest.properties,
  events: s.array(
    s.object({ topic: topicField, partition: naturalNumber, offset: naturalNumber }),
    {
      minItems: 1,
      maxItems: 1_000,
    },
  ),
  matchingOnly: s.optional(s.boolean('Refuses events that the filter rejects.')),
  subscribedOnly: s.optional(
    s.boolean('Refuses events of periods in which the webhook did not have their topic.'),
  ),
});
export type ResendRequest = s.Infer<typeof resendRequest>;

/** What the resend of a range has to do. It is stored while the resend runs. */
const rangePlan = s.closed({
  topic: s.string(),
  topicId: s.string("Kafka's id of the topic that the offsets belong to."),
  ranges: s.array(
    s.closed({
      partition: naturalNumber,
      from: naturalNumber,
      to: naturalNumber,
      leaderEpoch: s.integer(),
    }),
  ),
  isOrdered: s.optional(s.boolean('Whether the last part has found the subscription ordered.')),
  fromMs: s.optional(s.integer('Leaves out the records with an earlier timestamp.')),
  toMs: s.optional(s.integer('Leaves out those with this timestamp or a later one.')),
  subscribedOnly: s.boolean('Leaves out the periods in which the webhook did not have the topic.'),
  total: s.integer('The events that a count has found.'),
  hasGaps: s.boolean('Whether events were gone when it came to them.'),
});
export type RangePlan = s.Infer<typeof rangePlan>;

const countRangeRequest = aboutSubscription({ plan: rangePlan });
export type CountRangeRequest = s.Infer<typeof countRangeRequest>;

/** The events that the resend of a range would send. */
export const rangeCountSchema = s.object({
  total: s.integer('The events that the subscription matches in the range.'),
  isExact: s.boolean('False: the range is too large to read now, so `total` is an estimate.'),
  hasGaps: s.boolean('Whether it has found that events of the range are no longer in the topic.'),
});
export type RangeCount = s.Infer<typeof rangeCountSchema>;

const resendRangeRequest = s.closed({ ...operationRequest.properties, plan: rangePlan });
export type ResendRangeRequest = s.Infer<typeof resendRangeRequest>;

/** Selects waiting events; null: all. */
const retryRequest = s.closed({
  ...operationRequest.properties,
  group,
  messageIds: s.nullable(s.array(s.string())),
  at,
  withDead: s.optional(s.boolean('Also retries the dead letters among `messageIds`.')),
});
export type RetryRequest = s.Infer<typeof retryRequest>;

/** Moves a subscription to other offsets of its topic. */
const seekRequest = s.closed({
  ...operationRequest.properties,
  topic: topicField,
  topicId: s.string("Kafka's id of the topic that the offsets belong to."),
  offsets: s.record(naturalNumber),
  leaderEpochs: s.optional(leaderEpochsSchema),
  filterRevision: s.annotated(naturalNumber, "Number of the subscription's newest filter."),
  dryRun: s.boolean('Whether to return the positions without moving anything.'),
});
export type SeekRequest = s.Infer<typeof seekRequest>;

/** A page of recorded gaps. */
export interface GapPage {
  readonly gaps: readonly DeliveryGap[];
  readonly next: string | null;
}

/** The public states in which a delivery can have a pending record. */
export const rowStates = ['waiting', 'delayed', 'running', 'retrying', 'dead'] as const;

const rowChoice = s.closed({
  state: s.optional(s.choice(rowStates, 'The page may also have others: check their statuses.')),
  group,
  messageIds: s.optional(s.array(s.string())),
});
export type RowChoice = s.Infer<typeof rowChoice>;

/** A request for pending records. Without `only`, it means all but the dead letters. */
const waitingRequest = s.closed({ ...pageRequest.properties, only: s.optional(rowChoice) });
export type WaitingRequest = s.Infer<typeof waitingRequest>;

/** A page of events that wait for delivery. */
export interface WaitingPage extends OfflinePartitions {
  readonly waiting: readonly WaitingEvent[];
  /** Partitions in which more events wait in the topic. */
  readonly partitions: readonly DeliveryProgress[];
  readonly next: string | null;
}

/** A page of dead letters, oldest first, without payloads. */
export interface DeadLetterPage {
  readonly deadLetters: readonly DeadLetterSummary[];
  readonly next: string | null;
}

/** Operations may read thousands of events, or wait for an owner, before they reply. */
const OPERATION_TIMEOUT_MS = 30_000;

/** Defines internal requests of one owner. */
const requestsOf =
  (owner: ModuleName) =>
  <Request, Reply>(
    name: string,
    description: string,
    schema: s.Schema<Request>,
    replySchema: JsonSchema,
    timeoutMs?: number,
  ) =>
    defineRequest<Request, Reply>({
      name: `${owner}.${name}.v1`,
      owner,
      description,
      schema,
      replySchema,
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
    });

/** The reply to a kind's `stats` request. */
export interface StatsFormat {
  readonly description: string;
  readonly fields: s.Fields;
  readonly timeoutMs?: number;
}

/**
 * The requests that the module of every delivery kind handles, through the subscription kit.
 * @param kind of its subscriptions, for descriptions
 */
export function kindRequests<Stats>(owner: ModuleName, kind: string, stats: StatsFormat) {
  const request = requestsOf(owner);
  return {
    stats: request<StatsRequest, Counted<Stats>>(
      'stats.get',
      stats.description,
      statsRequest,
      shownStats(stats.fields),
      stats.timeoutMs,
    ),
    deliveryStatuses: deliveryStatusRequest(owner, kind),
    statusList: statusListRequest(owner, kind),
    awaitStatuses: statusWaitsRequest(owner, kind),
    backlogs: backlogRequest(owner),
    unread: request<AboutSubscription, { readonly ranges: readonly UnreadRange[] }>(
      'unread.list',
      `The offsets that a ${kind} subscription has yet to read.`,
      aboutSubscription({}),
      s.object({ ranges: anyList }),
    ),
    gaps: request<PageRequest, GapPage>(
      'gaps.list',
      `Events that were gone before a ${kind} subscription read them.`,
      pageRequest,
      s.object({ gaps: anyList, next: s.nullable(s.string()) }),
    ),
    seek: request<SeekRequest, SeekReply>(
      'seek',
      `Moves a ${kind} subscription to other offsets of its topic, as an operation.`,
      seekRequest,
      s.object({ partitions: anyList }),
      OPERATION_TIMEOUT_MS,
    ),
    forget: request<AboutSubscription, object>(
      'subscription.forget',
      `Deletes the rows of a deleted ${kind} subscription, for a caller that must know they are gone.`,
      aboutSubscription({}),
      s.object({}),
    ),
    operation: request<{ readonly operationId: string }, OperationState>(
      'operation.get',
      `Progress of an operation on a ${kind} subscription.`,
      s.closed({ operationId: s.string() }),
      s.anyObject(),
    ),
  };
}

/** See `kindRequests`. */
export type KindRequests<Stats = object> = ReturnType<typeof kindRequests<Stats>>;

/** The further requests that a module with the delivery engine handles. */
export function deliveryRequests(owner: ModuleName, kind: string) {
  const request = requestsOf(owner);
  const operation = <Request extends OperationRequest>(
    name: string,
    description: string,
    schema: s.Schema<Request>,
  ) =>
    request<Request, OperationState>(
      name,
      `${description}, as an operation.`,
      schema,
      s.anyObject(),
      OPERATION_TIMEOUT_MS,
    );
  return {
    waiting: request<WaitingRequest, WaitingPage>(
      'waiting.list',
      `Events that wait for delivery to a ${kind} subscription, and why.`,
      waitingRequest,
      s.object({ waiting: anyList, partitions: anyList, next: s.nullable(s.string()) }),
    ),
    deadLetters: request<DeadLettersRequest, DeadLetterPage>(
      'dead-letters.list',
      `Dead letters of a ${kind} subscription, oldest first.`,
      deadLettersRequest,
      s.object({ deadLetters: anyList, next: s.nullable(s.string()) }),
    ),
    deadLetter: {
      keepsDigits: true as const,
      ...request<DeadLetterRequest, DeadLetterWithEvent>(
        'dead-letter.get',
        `One dead letter of a ${kind} subscription with its event.`,
        deadLetterRequest,
        s.object({
          deadLetter: s.anyObject(),
          event: s.anyObject(),
          headers: anyList,
          debug: s.optional(s.anyObject()),
        }),
      ),
    },
    deleteDeadLetter: request<DeadLetterDeletion, { readonly deleted: true }>(
      'dead-letter.delete',
      `Deletes one dead letter of a ${kind} subscription.`,
      deadLetterDeletion,
      s.object({ deleted: s.confirmed() }),
    ),
    failureGroups: request<
      PageRequest,
      { readonly data: readonly FailureGroup[]; readonly nextCursor: string | null }
    >(
      'failure-groups.list',
      `Retries and dead letters of a ${kind} subscription by their cause.`,
      pageRequest,
      s.object({ data: anyList, nextCursor: s.nullable(s.string()) }),
      OPERATION_TIMEOUT_MS,
    ),
    countDeletion: request<AboutSubscription & LetterChoice, CountedDeletion>(
      'deletion.count',
      `Counts dead letters of a ${kind} subscription for a deletion.`,
      aboutSubscription(letterChoice.properties),
      countedDeletion,
      OPERATION_TIMEOUT_MS,
    ),
    deleteDeadLetters: operation(
      'dead-letters.delete',
      `Deletes the counted dead letters of a ${kind} subscription`,
      deletionRequest,
    ),
    retryDead: operation(
      'dead-letters.retry',
      `Delivers dead letters of a ${kind} subscription again`,
      retryDeadRequest,
    ),
    countRetryDead: request<RetryDeadRequest, RetryDeadCount>(
      'dead-letters.retry.count',
      `Counts dead letters of a ${kind} subscription, and remembers them for the operation.`,
      retryDeadRequest,
      s.object({ total: s.integer() }),
      OPERATION_TIMEOUT_MS,
    ),
    confirmRetryDead: request<OperationRequest, ConfirmedRetryDead>(
      'dead-letters.retry.confirm',
      `Delivers the counted dead letters of a ${kind} subscription again, as an operation.`,
      operationRequest,
      s.object({ operation: s.nullable(s.anyObject()) }),
      OPERATION_TIMEOUT_MS,
    ),
    resend: operation(
      'events.resend',
      `Delivers chosen events to a ${kind} subscription again`,
      resendRequest,
    ),
    countRange: request<CountRangeRequest, RangeCount>(
      'range.count',
      `Counts the events of a range that a ${kind} subscription would get again.`,
      countRangeRequest,
      rangeCountSchema,
      OPERATION_TIMEOUT_MS,
    ),
    resendRange: operation(
      'range.resend',
      `Delivers the events of a range to a ${kind} subscription again`,
      resendRangeRequest,
    ),
    retry: operation(
      'events.retry',
      `Retries events that wait for a ${kind} subscription now`,
      retryRequest,
    ),
  };
}

/** See `deliveryRequests`. */
export type DeliveryRequests = ReturnType<typeof deliveryRequests>;
