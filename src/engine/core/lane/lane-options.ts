import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { Priority } from '#model/events/priority.js';
import type { KeptRecord, LaneRow } from '../checkpoint.js';
import { Delivery, type DeliveryOrigin } from '../delivery.js';
import type { FailureShare } from '../failure-shares.js';
import type { GroupLimits } from '../limits/group-limits.js';
import type { RetrySchedule } from '../retry-schedule.js';
import type { SettledOffsets } from '../settled-offsets.js';
import type { OutcomeOf, Summarise } from './lane-journal.js';
import type { PendingShare } from './pending-budget.js';

/** Limits of one lane, which is one subscription in one partition. */
export interface LaneLimits {
  /**
   * How many deliveries, and bytes, may wait in memory while the lane gets its events from the
   * partition's shared reader. Beyond that, it switches to catch-up reading.
   */
  readonly maxWaiting: number;
  readonly maxWaitingBytes: number;
  /** How many deliveries, and bytes, may wait in memory during catch-up reading. */
  readonly catchUpWaiting: number;
  readonly catchUpBytes: number;
  /** The bytes that a lane may hold while it reads ahead for the duplicates of unique jobs. */
  readonly searchBytes: number;
  /**
   * Queues only: catch-up reading stops at this many ready deliveries, unless workers want more.
   */
  readonly catchUpReady: number;
  /**
   * How many deliveries a lane may read ahead. Beyond `catchUpBytes`, it may evict their Kafka
   * records from memory and load them again later.
   */
  readonly lookAhead: number;
  /**
   * With `perTenant` or `perKey`: how many deliveries a tenant or key may have in the lane, on top
   * of its concurrency. Its further events stay in the log as an overflow range.
   */
  readonly overflowWindow: number;
  /** How many retries that are not due soon may stay in memory. */
  readonly keptRetries: number;
  /**
   * How long a delivery may hold back the partition's floor. After that it gets a pending record,
   * or its lane switches to catch-up reading.
   */
  readonly settleWithinMs: number;
  /** The most deliveries that a crash may repeat, besides those since the last checkpoint. */
  readonly maxRepeated: number;
  /** How long a reader pauses after a failed request to the schema registry. */
  readonly askRegistryAgainMs: number;
  /** A lane that has been idle for this long leaves memory. */
  readonly sleepAfterMs: number;
}

export const defaultLaneLimits: LaneLimits = {
  maxWaiting: 1_000,
  maxWaitingBytes: 4 * 1024 * 1024,
  catchUpWaiting: 256,
  catchUpBytes: 1024 * 1024,
  searchBytes: 4 * 1024 * 1024,
  catchUpReady: 256,
  lookAhead: 10_000,
  overflowWindow: 256,
  keptRetries: 32,
  settleWithinMs: 1_000,
  maxRepeated: 16,
  askRegistryAgainMs: 1_000,
  sleepAfterMs: 1_000,
};

/** Dependencies and initial state of a lane. */
export interface LaneOptions {
  readonly subscriptionUid: string;
  readonly topicId: string;
  /** Whether events of one key are delivered one after the other. */
  readonly ordered: () => boolean;
  /** How events get their order keys (see `keyRuleOf`). Default: from their tenant and key. */
  readonly keyRule?: () => string;
  /**
   * Whether the lane may get events of several tenants, and serves them round-robin. Default: no.
   */
  readonly takesTurns?: () => boolean;
  /** Whether the lane belongs to a queue with `priorities`. Default: no. */
  readonly hasPriorities?: () => boolean;
  /**
   * Whether the quota lets the lane use more memory for reading ahead (`lookAheadBytes`). Default:
   * yes.
   */
  readonly mayLookAhead?: () => boolean;
  /**
   * Whether the subscription, or some of its tenants, have filled their share of the storage for
   * failures, so that their new events must wait. Default: nobody waits.
   */
  readonly failureShare?: () => FailureShare | undefined;
  readonly schedule: () => RetrySchedule;
  readonly budget: PendingShare;
  /** The subscription's limits for each tenant and key; default: none. */
  readonly groups?: GroupLimits;
  readonly limits: LaneLimits;
  readonly summarise: Summarise;
  readonly outcomeOf?: OutcomeOf;
  /** The lane's stored row. Undefined if the engine does not know the subscription yet. */
  readonly row: LaneRow | undefined;
  /** Where a lane without a row starts. */
  readonly startOffset: number;
  readonly startEpoch?: number | undefined;
  /** The offsets after `startOffset` that a deleted queue of the same id has finished. */
  readonly startSettled?: SettledOffsets | undefined;
  readonly liveOffset: number;
  readonly filterRevision: number;
}

/** An event for the lane. */
export interface Offer {
  readonly offset: number;
  /** The event's tenant and key, from `orderKeyOf`. */
  readonly recordKey: string | null;
  /** Set only if the lane serves its tenants round-robin, or a tenant has an overflow range. */
  readonly tenant?: string | undefined;
  /** Set only if the queue has `priorities`, or overflow ranges from a time when it had. */
  readonly priority?: Priority | undefined;
  readonly record: KeptRecord;
  /** When the event may be delivered, in Unix milliseconds. Null or missing means at once. */
  readonly due?: number | null;
  /** Queues only: why the event's delay is invalid. The event then becomes a dead letter. */
  readonly fault?: AttemptFault | undefined;
  /** Whether the event comes from an overflow range, so the lane's position is already past it. */
  readonly isFed?: boolean;
}

/** The fixed differences between the lanes of webhooks and of queues. */
export interface LaneKind {
  /**
   * Whether the pending records of waiting events omit the Kafka record, which is then read from
   * the log again.
   */
  readonly reliesOnLog: boolean;
  /**
   * Whether manual retries keep the order of their keys only if the subscription is ordered. If
   * false, they always keep it.
   */
  readonly manualRetriesFollowPolicy: boolean;
  /** Whether the next event of a key waits until the end of the previous one is stored. */
  readonly keysWaitForCheckpoint: boolean;
  /** Whether a changed retry schedule applies only to future backoffs, and not to running ones. */
  readonly keepsDueTimes: boolean;
  /** Whether an event can have a delay before its first attempt. */
  readonly hasDelays: boolean;
  /**
   * Whether users can cancel events. An event may then have ended although it was neither attempted
   * nor superseded.
   */
  readonly mayCancel: boolean;
  /** Whether this key keeps its order even if the subscription is not ordered. */
  isAlwaysOrdered(recordKey: string | null): boolean;
  createDelivery(origin: DeliveryOrigin): Delivery;
  /** Whether to evict a delivery's Kafka record from memory once its pending record is stored. */
  mayUnload(delivery: Delivery): boolean;
}

/** The kind of a lane whose events Millrace sends to a receiver. */
export const pushKind: LaneKind = {
  reliesOnLog: false,
  manualRetriesFollowPolicy: false,
  keysWaitForCheckpoint: false,
  keepsDueTimes: false,
  hasDelays: false,
  mayCancel: false,
  isAlwaysOrdered: () => false,
  createDelivery: (origin) => new Delivery(origin),
  // A delivery may fail while a checkpoint is storing it as `queued`, which omits the Kafka record.
  // The record must then stay in memory, because the next write of the row needs it.
  mayUnload: ({ state, due, rowHasRecord }) =>
    state === 'blocked' ? due === null || rowHasRecord : state === 'scheduled' && rowHasRecord,
};
