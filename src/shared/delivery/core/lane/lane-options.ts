import type { AttemptFault } from '#kafka/contracts/delivery-shapes.js';
import type { FlowSettings } from '#kafka/contracts/flow-settings.js';
import type { DebounceOptions } from '../debounce/bursts.js';
import type { KeptRecord, LaneRow, PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import type { GroupLimits } from '../limits/group-limits.js';
import type { LaneChanges, Summarise } from './lane-journal.js';
import type { PendingShare } from './pending-budget.js';
import type { RetrySchedule } from '../retry-schedule.js';

/** Limits of one lane. */
export interface LaneLimits {
  /** Deliveries, and their bytes, that may wait in memory while the lane follows live. */
  readonly maxWaiting: number;
  readonly maxWaitingBytes: number;
  /** Deliveries, and their bytes, that may wait in memory while the lane catches up. */
  readonly catchUpWaiting: number;
  readonly catchUpBytes: number;
  /** Queues only: with this many ready deliveries, catching up waits unless workers want more. */
  readonly catchUpReady: number;
  /** Deliveries among which tenants take turns. Beyond `catchUpBytes`, they have no records. */
  readonly lookAhead: number;
  /** Under limits, the deliveries that a tenant or key may have besides its concurrency. */
  readonly floodWindow: number;
  /** A delivery that is not settled after this time becomes a row, so no floor waits longer. */
  readonly settleWithinMs: number;
  /** Deliveries beyond the floor that a crash may repeat, besides those since the last checkpoint. */
  readonly maxRepeated: number;
  /** The pause of a reader after the schema registry has failed it. */
  readonly askRegistryAgainMs: number;
}

export const defaultLaneLimits: LaneLimits = {
  maxWaiting: 1_000,
  maxWaitingBytes: 4 * 1024 * 1024,
  catchUpWaiting: 256,
  catchUpBytes: 1024 * 1024,
  catchUpReady: 256,
  lookAhead: 10_000,
  floodWindow: 256,
  settleWithinMs: 1_000,
  maxRepeated: 16,
  askRegistryAgainMs: 1_000,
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
  /** The limits of tenants and keys; undefined: no flood may start. */
  readonly floodLimits?: () => FlowSettings | undefined;
  /** Default: it never debounces. */
  readonly debounce?: DebounceOptions;
  /** The current retry schedule. */
  readonly schedule: () => RetrySchedule;
  readonly budget: PendingShare;
  /** The subscription's limits for each tenant and key; default: none. */
  readonly groups?: GroupLimits;
  readonly limits: LaneLimits;
  readonly summarise: Summarise;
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
  /** Its tenant and key, from `orderKeyOf`. */
  readonly recordKey: string | null;
  /** Set only if the lane's tenants take turns. */
  readonly tenant?: string | undefined;
  readonly record: KeptRecord;
  /** When it may be delivered, Unix milliseconds; null or missing: at once. */
  readonly due?: number | null;
  /** Queues only: why its delay cannot be obeyed. */
  readonly fault?: AttemptFault | undefined;
  /** Whether it comes from a flood, so that the lane's position has passed it already. */
  readonly isFed?: boolean;
}

/** How a delivery kind changes its lanes. A lane without a kind sends events one by one. */
export interface LaneKind {
  /** Whether the rows of waiting events leave their records in the log. */
  readonly reliesOnLog?: boolean;
  /** Whether redriven events keep the order of their keys only if the subscription is ordered. */
  readonly redrivesFollowPolicy?: boolean;
  /** Whether the next event of a key waits until the end of the previous one is stored. */
  readonly keysWaitForCheckpoint?: boolean;
  /** Whether a changed schedule applies only to later pauses. */
  readonly keepsDueTimes?: boolean;
  /** Whether users can cancel events, so that one may end without an attempt or a successor. */
  readonly mayCancel?: boolean;
  /** Whether it searches for events that a newer filter matches. Held deliveries wait meanwhile. */
  readonly isSearching?: boolean;
  /** Whether it has unfinished deliveries whose keys it does not know. All keys wait meanwhile. */
  readonly hasUnknownKeys?: boolean;
  /** Whether a delivery waits for a long delay: its own, or that of the first one of its key. */
  waitsForDelay?(delivery: Delivery): boolean;

  // Each of these replaces the step of that name in a part of the lane, and may call that step.
  readonly wantsMore?: boolean;
  readonly nextDue?: number | undefined;
  offer?(offer: Offer, readAt: number): void;
  restore?(stored: PendingRecord, readAt: number): void;
  retryNow?(position: Pick<Delivery, 'topicId' | 'offset'>, operationId: string): void;
  canRejoin?(liveOffset: number, readBefore: number): boolean;
  review?(readBefore: number, liveOffset: number): void;
  postponeRetries?(byMs: number): void;
  mayUnload?(delivery: Delivery): boolean;

  // The lane calls these, so that the kind can keep its own state in step.
  onEnter?(delivery: Delivery): void;
  /** A delivery is due, but must wait for a limit. It no longer counts as scheduled. */
  onLimited?(delivery: Delivery): void;
  onFailure?(delivery: Delivery): void;
  onForget?(delivery: Delivery): void;
  onDropped?(): void;
  onRescheduled?(): void;
  onCollected?(changes: LaneChanges): LaneChanges;
  onStored?(changes: LaneChanges): void;
}
