import type { AttemptFault, DebugInfo, EventSummary } from '#kafka/contracts/delivery-shapes.js';
import type { Batch } from './batch.js';
import type { Burst, EndedLease, PendingName, KeptRecord, LeaseId } from './checkpoint.js';
import type { Keyed } from './lane/key-table.js';
import type { Claim, Group } from './limits/limit-group.js';
import type { RetryPause } from './retry-schedule.js';

/** The states of a delivery. docs/design/engine.md draws them, and a test compares the names. */
export const deliveryStates = [
  // It may be sent, and waits for room under the subscription's limits.
  'ready',
  // It waits for an earlier delivery of its key.
  'blocked',
  // An attempt is running, or a worker has a lease.
  'in-flight',
  // It waits until `due`: for its next attempt, or for the end of a queue's delay.
  'retrying',
  // It gets no further attempt, and waits for the checkpoint that stores its dead letter.
  'dead-lettering',
  // Queues only: a worker acknowledged it before this owner read it. It waits for a checkpoint.
  'acknowledged',
  // Queues only: it must wait long, for a time or its key. It waits for the checkpoint that stores it as `delayed`.
  'deferring',
  // Queues only: its `delayed` row is nearly due. It waits for the checkpoint that stores it as `retry`.
  'recalling',
  // The lane has let go of it: delivered, dead-lettered, deferred, skipped as a gap, or to be read again.
  'finished',
] as const;

export type DeliveryState = (typeof deliveryStates)[number];

/**
 * The states of a delivery's pending record. `writing`: a checkpoint with the row was sent but is
 * not confirmed, so the row may exist.
 */
export const rowStates = ['none', 'writing', 'stored'] as const;

export type RowState = (typeof rowStates)[number];

/** `requested`: the next attempt starts as soon as possible. `running`: it has started. */
export const requestedRetryStates = ['requested', 'running', 'finished'] as const;

/** A retry that a user requested outside the schedule. */
export interface RequestedRetry {
  readonly operationId: string;
  readonly state: (typeof requestedRetryStates)[number];
}

/** The leases of a lane that end at one time. */
export interface LeaseGroup {
  /** Unix milliseconds. */
  readonly until: number;
  /** A lease that has ended leaves a hole, so a slow worker keeps no other record in memory. */
  readonly members: (Delivery | undefined)[];
  size: number;
}

/** The initial properties of a delivery. */
export interface DeliveryOrigin {
  readonly topicId: string;
  readonly offset: number;
  /** Its tenant and key, from `orderKeyOf`. */
  readonly recordKey: string | null;
  /** Whose turn it waits for; default: that of all deliveries without a tenant. */
  readonly tenant?: string | undefined;
  /** Whether it waits for the turn of deliveries without a tenant anyway; default false. */
  readonly sharesTurn?: boolean;
  /** Whether deliveries of its key are sent one after the other. */
  readonly ordered: boolean;
  /** Monotonic milliseconds. */
  readonly readAt: number;
  /** Whether it belongs to a former incarnation of the topic; default false. */
  readonly ofFormerTopic?: boolean;
  readonly record?: KeptRecord;
}

/**
 * One event for one subscription, from reading until it is settled and its row is deleted. Three
 * states change independently: `state` says what happens next, `rowState` whether Postgres knows of
 * the delivery, and `requestedRetry` whether a user hurries it. The object is flat because a
 * process creates tens of thousands a second.
 */
export class Delivery implements Keyed {
  // The event.
  readonly topicId: string;
  readonly offset: number;
  readonly recordKey: string | null;
  /** The key whose order it keeps; null: it waits for no other delivery. See `LaneOrder.lineUp`. */
  orderKey: string | null;
  readonly tenant: string | undefined;
  readonly sharesTurn: boolean;
  readonly readAt: number;
  readonly ofFormerTopic: boolean;
  /** Undefined: the record is only in the row or in the log. */
  record: KeptRecord | undefined;
  /** Size of the record, if the lane has read it and kept only its offset; otherwise 0. */
  unloadedBytes = 0;
  /** Metrics need the record's size and time, even after the record has left memory. */
  formerRecord: { readonly bytes: number; readonly timestamp: number } | undefined;
  /** When its record was read, or its last load began, in monotonic milliseconds. */
  loadedAt: number;

  // Attempts.
  state: DeliveryState = 'ready';
  /** When its last attempt started, in monotonic milliseconds. */
  startedAt = -Infinity;
  /** Failed attempts. */
  attempts = 0;
  /** Time of the next attempt, or the end of its lease, in Unix milliseconds; null: none. */
  due: number | null = null;
  /**
   * When it may be tried before `due`, in Unix milliseconds; `used`: not again in this pause. It is
   * not stored. See `LaneOutcomes.retryEarly`.
   */
  earlyAt: number | 'used' | null = null;
  /** The pause since the last failed attempt, if known. */
  pause: RetryPause | null = null;
  /** Why the last attempt failed. */
  error: AttemptFault | null = null;
  /** Set while it is debounced: until it fails or ends. */
  burst: Burst | null = null;
  /** Maintained by ProbeSearch: how many events were accepted before its first failure. */
  acceptedBefore = 0;
  /** Maintained by LaneLimiter: its places under `perTenant` and `perKey`. */
  claim: Claim<Delivery> | undefined;

  // What survives a crash: the floor waits for the event, or a pending record stores it.
  holdsFloor = false;
  rowState: RowState = 'none';
  rowHasRecord = false;
  /** Whether it has a row only because its lane has floods. See `LaneRows.pin`. */
  isPinned = false;
  /** Maintained by GroupSizes: a bit for each scope in which it counts. */
  countedIn = 0;
  /** Keeps the summary for the delivery's first row, if the record leaves memory before that. */
  summary: EventSummary | null = null;
  /** Size of its texts, if it entered the lane without its record. Their length has no limit. */
  summaryBytes = 0;

  // Requests of users.
  /** The redrive or resend that it belongs to. */
  operationId: string | null = null;
  /** The newest requested retry. */
  requestedRetry: RequestedRetry | null = null;

  // Queues only, maintained by LeasingLane.
  /** The lease under which a worker has it; null: none has. */
  lease: LeaseId | null = null;
  /** Acks of leases before this one do not count; null: all do. */
  lastLease: LeaseId | null = null;
  /** The `lastLease` that a release brings back, because a released lease does not count. */
  leaseBefore: LeaseId | null = null;
  /** Null: it is leased, was released, or no worker has had it. */
  endedLease: EndedLease | null = null;
  /** How many of its failed attempts ended without a word from the worker. */
  expiredLeases = 0;
  /** When the first lease that counts began, in Unix milliseconds; null: unknown. */
  firstDeliveredAt: number | null = null;
  /** The worker and the stack of the attempt that made it a dead letter. */
  debug: DebugInfo | undefined;
  /** Maintained by LeaseEnds. */
  leaseGroup: LeaseGroup | undefined;
  indexInGroup = 0;

  // Webhooks with batches only.
  /** Maintained by LaneBatches: the batch that it is sent in. */
  batch: Batch<Delivery> | undefined;
  /** Its size in a batch; 0: not measured yet. */
  batchBytes = 0;

  // Links of DeliveryList and OffsetTable, which allocate nothing per delivery.
  list: object | undefined;
  previousInList: Delivery | undefined;
  nextInList: Delivery | undefined;
  nextInBucket: Delivery | undefined;

  constructor(origin: DeliveryOrigin) {
    const { topicId, offset, recordKey, ordered, readAt, ofFormerTopic = false, record } = origin;
    this.topicId = topicId;
    this.offset = offset;
    this.recordKey = recordKey;
    this.orderKey = ordered ? recordKey : null;
    this.tenant = origin.tenant;
    this.sharesTurn = origin.sharesTurn === true;
    this.readAt = readAt;
    this.loadedAt = readAt;
    this.ofFormerTopic = ofFormerTopic;
    this.record = record;
  }

  /** Bytes of its record in memory. */
  get bytes(): number {
    const { record } = this;
    return record?.bytes ?? (record?.value?.length ?? 0) + (record?.key?.length ?? 0);
  }

  /** The record's size in bytes, without its decoded form. */
  get bytesInKafka(): number {
    return this.bytes - (this.record?.decodedBytes ?? 0);
  }

  /** Whether it starts before its due time. One that never failed may be in flight elsewhere. */
  get skipsSchedule(): boolean {
    return this.requestedRetry?.state === 'requested' && this.hasFailed;
  }

  /** Whether the running attempt is a requested retry, whose failure uses up no attempt. */
  get isRequestedAttempt(): boolean {
    return this.requestedRetry?.state === 'running' && this.hasFailed;
  }

  /** Whether its record is only a copy of the log's, not that of a retry, a redrive or a resend. */
  get hasCachedRecord(): boolean {
    return this.record !== undefined && !this.rowHasRecord && !this.hasFailed;
  }

  /** Whether it must follow the earlier events of its key in the log. */
  get keepsOrder(): boolean {
    return this.orderKey !== null && this.operationId === null && !this.ofFormerTopic;
  }

  /** The limit that it waits for, although it is `ready` or due; undefined: none. */
  get waitsFor(): Pick<Group, 'scope' | 'name' | 'limit'> | undefined {
    return this.claim?.waitsIn;
  }

  private get hasFailed(): boolean {
    return this.attempts > 0 || (this.pause !== null && this.batch !== undefined);
  }

  /** Whether an attempt at this time is an early retry, whose failure uses up no attempt. */
  isEarly(now: number): boolean {
    return typeof this.earlyAt === 'number' && now < (this.due ?? 0);
  }

  /** Changes the state of the requested retry, if there is one. */
  setRetryState(state: RequestedRetry['state']): void {
    if (this.requestedRetry !== null) this.requestedRetry = { ...this.requestedRetry, state };
  }

  /** The name of its pending record. */
  nameFor(subscriptionUid: string): PendingName {
    return { subscriptionUid, topicId: this.topicId, offset: this.offset };
  }
}

/** The size of the texts that a publisher chooses and a delivery keeps, at two bytes per character. */
export function textBytesOf({ summary, recordKey, tenant }: Delivery): number {
  const key = summary?.key ?? summary?.keyBase64;
  const texts = [summary?.eventId, summary?.source, summary?.type, key, recordKey, tenant];
  return texts.reduce((bytes, text) => bytes + 2 * (text?.length ?? 0), 0);
}

/** A seek renames the topic id of dead letters, but their offsets still name the same events. */
export const topicIdOf = ({ topicId, ofFormerTopic }: Delivery): string =>
  ofFormerTopic ? topicId.replace(/#seek\d+$/, '') : topicId;
