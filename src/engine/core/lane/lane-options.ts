import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { KeptRecord, LaneRow } from '../checkpoint.js';
import { Delivery, type DeliveryOrigin } from '../delivery.js';
import type { FailureShare } from '../failure-shares.js';
import type { GroupLimits } from '../limits/group-limits.js';
import type { RetrySchedule } from '../retry-schedule.js';
import type { OutcomeOf, Summarise } from './lane-journal.js';
import type { PendingShare } from './pending-budget.js';

/** Limits of one lane. */
export interface LaneLimits {
  /** Deliveries, and their bytes, that may wait in memory while the lane is not behind. */
  readonly maxWaiting: number;
  readonly maxWaitingBytes: number;
  /** Deliveries, and their bytes, that may wait in memory while the lane catches up. */
  readonly catchUpWaiting: number;
  readonly catchUpBytes: number;
  /** The bytes that a lane may hold while it reads ahead for the duplicates of unique jobs. */
  readonly searchBytes: number;
  /** Queues only: with this many ready deliveries, catching up waits unless workers want more. */
  readonly catchUpReady: number;
  /** How many deliveries a lane may read ahead. Beyond `catchUpBytes`, it may unload records. */
  readonly lookAhead: number;
  /** Under limits, the deliveries that a tenant or key may have besides its concurrency. */
  readonly overflowWindow: number;
  /** The distant retries that may stay in memory. */
  readonly keptRetries: number;
  /** After this time, a delivery must release the floor: it gets a row, or its lane goes behind. */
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
  /** Whether the events of several tenants may come, and take turns; default: no. */
  readonly takesTurns?: () => boolean;
  /** Whether `lookAheadBytes` may grow; default: yes. */
  readonly mayLookAhead?: () => boolean;
  /** Whose new events must wait, because there is no room for their failures; default: nobody's. */
  readonly failureShare?: () => FailureShare | undefined;
  readonly schedule: () => RetrySchedule;
  readonly budget: PendingShare;
  /** The subscription's limits for each tenant and key; default: none. */
  readonly groups?: GroupLimits;
  readonly limits: LaneLimits;
  readonly summarise: Summarise;
  readonly outcomeOf?: OutcomeOf;
  /** The stored row; undefined: the engine does not know the subscription yet. */
  readonly row: LaneRow | undefined;
  /** Where a lane without a row starts. */
  readonly startOffset: number;
  readonly startEpoch?: number | undefined;
  readonly liveOffset: number;
  readonly filterRevision: number;
}

/** An event for the lane. */
export interface Offer {
  readonly offset: number;
  /** The event's tenant and key, from `orderKeyOf`. */
  readonly recordKey: string | null;
  /** Set only if the lane's tenants take turns, or a tenant has a flood. */
  readonly tenant?: string | undefined;
  readonly record: KeptRecord;
  /** When the event may be delivered, Unix milliseconds; null or missing: at once. */
  readonly due?: number | null;
  /** Queues only: why the event's delay is invalid. The event then becomes a dead letter. */
  readonly fault?: AttemptFault | undefined;
  /** Whether the event comes from a flood, so that the lane's position has passed it already. */
  readonly isFed?: boolean;
}

/** The fixed differences between the lanes of webhooks and of queues. */
export interface LaneKind {
  /** Whether the rows of waiting events leave their records in the log. */
  readonly reliesOnLog: boolean;
  /** Whether redriven events keep the order of their keys only if the subscription is ordered. */
  readonly manualRetriesFollowPolicy: boolean;
  /** Whether the next event of a key waits until the end of the previous one is stored. */
  readonly keysWaitForCheckpoint: boolean;
  /** Whether a changed schedule applies only to later pauses. */
  readonly keepsDueTimes: boolean;
  /** Whether an event can have a delay before its first attempt. */
  readonly hasDelays: boolean;
  /** Whether users can cancel events, so that one may end without an attempt or a successor. */
  readonly mayCancel: boolean;
  /** Whether this key keeps its order even if the subscription is not ordered. */
  isAlwaysOrdered(recordKey: string | null): boolean;
  createDelivery(origin: DeliveryOrigin): Delivery;
  /** Whether a delivery's record leaves memory now that its row is stored. */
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
  // A delivery may fail while a checkpoint stores it as `parked`. Its next row needs the record.
  mayUnload: ({ state, due, rowHasRecord }) =>
    state === 'blocked' ? due === null || rowHasRecord : state === 'retrying' && rowHasRecord,
};
