/**
 * The state that the engine stores, and loads again when it acquires a partition. A checkpoint is
 * one write of a partition's changes: its floor (the lowest offset that is not settled), its lanes
 * (one for each subscription), and its pending records (rows for single events that failed or take
 * long). Times are Unix milliseconds.
 */
import type { PassedOffsets } from '#kits/subscriptions/domain/delivery-status.js';
import type { OperationStep } from '#kits/subscriptions/domain/operation.js';
import type {
  AttemptFault,
  BehindReason,
  DebugInfo,
  EventNames,
  EventSummary,
} from '#model/deliveries/delivery-shapes.js';
import type { AckResult } from '#model/deliveries/lease-shapes.js';
import type { HandledOffsets } from '#model/deliveries/member-shapes.js';
import type { Priority } from '#model/events/priority.js';
import type { RetryOptions } from '#model/events/retry-options.js';
import type { RecordHeader } from '#model/log/log-record.js';
import type { Gap } from '#model/log/position.js';
import type { HashCounts } from './delays/hash-counts.js';
import type { StoredOverflow } from './overflow/overflow-range.js';
import type { Backoff } from './retry-schedule.js';
import type { SettledOffsets } from './settled-offsets.js';
import type { LaneOrderRule } from './order-key.js';

/** Names a partition. The name stays the same if the topic is deleted and created again. */
export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** Formats a partition's name: `orders/3`. */
export const nameOf = ({ topic, partition }: PartitionName): string => `${topic}/${partition}`;

/**
 * The state of a pending record.
 * - `active`: its attempt is taking long, or it waits in the owner's memory for its next one.
 * - `queued`: it waits for its turn: behind an earlier event of its key, or in a lane that has an
 *   overflow range.
 * - `requested`: a user has asked to send it again, by a manual retry or a resend.
 * - `dead`: it is a dead letter.
 * - `done`: it is settled. The row stays until the stored floor passes it.
 * - `deferred`: it waits for its due time or for its key, and is not in the owner's memory.
 */
export type PendingState = 'active' | 'queued' | 'requested' | 'dead' | 'done' | 'deferred';

/** A Kafka record as a pending record stores it. */
export interface KeptRecord {
  /** Approximate size in memory. If undefined, the size of the key and value is used. */
  readonly bytes?: number;
  /** Whether the record was read with the schema registry's decoder, instead of as raw bytes. */
  readonly isDecoded?: boolean;
  /** The part of `bytes` that is decoded JSON. A row stores only the raw bytes. */
  readonly decodedBytes?: number;
  /** Whether decoding the record with its schema has failed. */
  readonly isUndecodable?: boolean;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly RecordHeader[];
  readonly timestamp: number;
  /** The event's ids at its first failure, if its row has them. */
  readonly names?: EventNames | undefined;
  /** Copies the record out of Kafka's response, so that the response can be freed. */
  detach?(): void;
}

/** Identifies a pending record of a partition. */
export interface PendingName {
  readonly subscriptionUid: string;
  /** Kafka's id of the topic that the offset belongs to. */
  readonly topicId: string;
  readonly offset: number;
}

/** Identifies a lease in a lane. The events that are leased together share it. */
export interface LeaseId {
  /** The lane's `LaneRow.seek` when the lease began. A later seek voids the lease. */
  readonly seek: number;
  readonly ownerEpoch: number;
  /** Rises with each lease of one owner epoch and seek. */
  readonly number: number;
  /** The name of the worker that holds the lease. */
  readonly worker?: string | undefined;
  /**
   * The events' own retry options. They are kept here because a lease may end while the records are
   * not in memory.
   */
  readonly retry?: RetryOptions | undefined;
  /** The worker was told to run no other job at the same time as this one. */
  readonly alone?: true | undefined;
  /** The worker also got the previous event of this key, and runs the two one after the other. */
  readonly follows?: true | undefined;
  /** An expiry of this lease counts as a failed attempt, even if the queue sets `maxLostLeases`. */
  readonly failsByExpiry?: true | undefined;
  /** A user has cancelled the event, so it will not run again once this lease ends. */
  readonly cancelled?: true;
  /** The worker has announced that it is shutting down, so an expiry counts as a release. */
  readonly stopping?: true;
  /** Since when the workers have had no handler for the event. Only set in a pending record. */
  readonly unhandledSince?: number | undefined;
  /** When a nack first said that the failure may be an outage. Only set in a pending record. */
  readonly inDoubtSince?: number | undefined;
}

/**
 * The last lease of an event that is waiting again. Its worker may still send a late extend or
 * nack.
 */
export interface EndedLease {
  readonly id: LeaseId;
  /** The request that ended the lease. `receive` means that the worker asked for a lease of 0 seconds. */
  readonly by: 'expiry' | 'nack' | 'receive' | 'snooze';
  /** The delivery had these counts before the lease ended. */
  readonly attempts: number;
  readonly expiredLeases: number;
}

/**
 * Leases with the same start and end, in compact form. The lane's row lists them until they get
 * pending records.
 */
export interface PackedLeases {
  readonly lease: LeaseId;
  readonly since: number;
  readonly until: number;
  readonly events: [offset: number, orderKey: string | null, tenant?: string][];
}

/** An unfinished batch of a webhook, as the lane's row stores it. */
export interface StoredBatch {
  readonly topicId: string;
  /** Its offsets as ascending runs, each with its first and its last offset. */
  readonly runs: readonly (readonly [number, number])[];
  readonly failures: number;
  readonly suspected: boolean;
}

/** The times of a burst: the events of one key that debouncing merges into a single delivery. */
export interface Burst {
  /** When the burst's first event could have run: its timestamp, or the end of its delay. */
  readonly firstAt: number;
  /** The timestamp of the delivery's own event. */
  readonly lastAt: number;
  /** When the job's delay ends, or 0 if the event has no delay. */
  readonly notBefore: number;
}

/** The fields of a pending record that are both written and loaded. */
interface PendingFields extends PendingName {
  readonly state: PendingState;
  /** The tenant and key (see order-key.ts), or null if the delivery waits for no other event. */
  readonly orderKey: Buffer | null;
  readonly tenant?: string | undefined;
  /** Set only in a queue with `priorities`. */
  readonly priority?: Priority | undefined;
  /**
   * The hash of the key, set for a `deferred` row that keeps the order of its key. See `keyHashOf`
   * and `FreedKey`.
   */
  readonly keyHash?: number | undefined;
  readonly attempts: number;
  /** The time of the next attempt, or null if none is scheduled. */
  readonly due: number | null;
  /** See `Delivery.timedAt`. */
  readonly timedAt?: number | undefined;
  /** The backoff since the last failure, or null if the event has not failed. */
  readonly backoff: Backoff | null;
  /** Set if a worker has the event. The lease ends at `due`. */
  readonly lease?: LeaseId | undefined;
  /** How many of the event's leases have expired. Undefined means none. */
  readonly expiredLeases?: number | undefined;
  /** When the lease of the first attempt began. A released lease does not count as an attempt. */
  readonly firstDeliveredAt?: number | undefined;
  readonly endedLease?: EndedLease | undefined;
  readonly burst?: Burst | undefined;
  /** JSON: the newest progress that any worker has reported. */
  readonly progress?: string | undefined;
  readonly operationId: string | null;
}

/** The new state of a pending record. */
export interface PendingWrite extends PendingFields {
  /** Null keeps the stored record. If there is none, the log has it. */
  readonly record: KeptRecord | null;
  /** Null keeps the stored summary. The same applies to `error`. */
  readonly summary: EventSummary | null;
  readonly error: AttemptFault | null;
  /** The stack frames at which a queue's worker threw `error`. */
  readonly frame?: string | undefined;
  /** Only set for a queue's dead letter. */
  readonly debug?: DebugInfo | undefined;
}

/** Replaces an event's stored result. Without `json` and `error`, its ack had no value. */
export interface ResultWrite extends PendingName, AckResult, StoredRun {
  /** JSON: the job's last progress. */
  readonly progress?: string | undefined;
  /** How long the result is kept. */
  readonly seconds: number;
}

/** An event's attempts, the start of the newest one, and its end, in Unix milliseconds. */
export type StoredRun = Readonly<
  Partial<Record<'attempts' | 'startedAt' | 'finishedAt', number | null>>
>;

/** The end of a pending record. */
export interface PendingEnd extends PendingName {
  /** True deletes the row. False keeps it as `done`, so that a new owner skips the event. */
  readonly covered: boolean;
}

/** Why an event ends without a success. A number is the offset of the event that supersedes it. */
export type EarlyCause = 'cancelled' | number;

/** An event that is settled on purpose, although it was not delivered. */
export interface EarlyEnd extends PendingName {
  readonly cause: EarlyCause;
}

/** How a job has ended. */
export type MessageEnd = 'delivered' | 'dead' | EarlyCause;

/**
 * An event for a queue's `outcomeTopic`, which says how a job ended. It is stored by the same
 * checkpoint as the end of the job.
 */
export interface OutcomeWrite {
  readonly subscriptionUid: string;
  /** The tenant whose share of the storage this event counts against. */
  readonly tenant: string | undefined;
  /** One line of JSON. */
  readonly text: string;
  /** See `CountedOnce`. The journal sets it. */
  since?: number | undefined;
}

/**
 * A marker that says that a lane's position is the partition's floor. Such a lane is "covered", and
 * needs no row of its own (docs/design/engine.md#lanes-that-sleep).
 */
export type CoveredLane = Pick<LaneRow, 'subscriptionUid' | 'filterRevision'>;

/** The subscriptions whose covered lanes in a partition have the same filter revision. */
export interface CoveredLanes {
  readonly filterRevision: number;
  readonly uids: readonly string[];
}

/**
 * The stored state of a lane, mainly the subscription's position in the partition. A lane with
 * neither a row nor a `CoveredLane` is at the subscription's start.
 */
export interface LaneRow {
  readonly subscriptionUid: string;
  /** Set if the store has only a `CoveredLane`. The lane stores this row with its first change. */
  readonly isImplied?: true | undefined;
  /**
   * The offset from which the lane catches up, or null if it gets its events from the partition's
   * shared reader.
   */
  readonly fromOffset: number | null;
  readonly reason: BehindReason | null;
  /**
   * When the subscription was paused or disabled, or null if it is active. Backoffs do not elapse
   * while it is halted.
   */
  readonly haltedAt: number | null;
  /** The number of the newest filter that the lane has applied before its position. */
  readonly filterRevision: number;
  /** The offsets that the lane has settled beyond its position, or null if none are stored. */
  readonly settled: SettledOffsets | null;
  /** Events that still wait in the log, although the lane's position has passed them. */
  readonly overflow?: StoredOverflow | undefined;
  /** The order that its pending records keep. Undefined: none, and they have the present one's keys. */
  readonly order?: LaneOrderRule | undefined;
  /** The number of the newest seek, or 0 if there was none. */
  readonly seek: number;
  /**
   * The offset of the newest seek, or else of the subscription's start. While `fromOffset` equals
   * this offset, it does not prove that an owner has read that far.
   */
  readonly putAt: number;
  /** The leader epoch of `putAt`. Undefined if it is unknown, or if the lane has moved on. */
  readonly putEpoch?: number | undefined;
  /** The unfinished batches of a webhook's lane, if it has any. */
  readonly batches?: readonly StoredBatch[] | undefined;
  /** Running leases without pending records. Only a queue with limits or debounce lists them. */
  readonly leases?: readonly PackedLeases[] | undefined;
  /** Whether the subscription has `deferred` rows. Set only during an acquisition. */
  readonly hasDelayed?: true | undefined;
  /**
   * The number of the lane's `deferred` rows for each key hash. Only set during an acquisition. The
   * lane keeps this object and updates it.
   */
  readonly keyHashes?: HashCounts | undefined;
}

/**
 * A key whose first `deferred` row may now be loaded back into memory. Until then, rows with a
 * `keyHash` are marked as blocked. If a row of the key with a lower offset is stored later, that
 * row becomes the unblocked one instead.
 */
export interface FreedKey {
  readonly subscriptionUid: string;
  readonly orderKey: Buffer;
}

/**
 * A change that must be added only once, although a checkpoint is written again if its response is
 * lost. The store ignores it if it has stored checkpoint `since` or a later one.
 */
export interface CountedOnce {
  /** Sequence of the first checkpoint that contained the change. */
  readonly since: number;
}

/** Postpones the scheduled retries of a lane, after its subscription was paused. */
export interface RetryShift {
  readonly byMs: number;
}

/** A requested retry that did not deliver the event. */
export interface FailedRetry extends PendingName {
  readonly operationId: string;
}

/** Events that were gone before a subscription read them. */
export interface LaneGap {
  readonly subscriptionUid: string;
  readonly gap: Gap;
}

/** All changes of one owned partition. Lists may be empty. */
export interface PartitionCheckpoint extends PartitionName {
  readonly topicId: string;
  readonly ownerEpoch: number;
  /** Rises with each checkpoint of an owner epoch, from 1. */
  readonly sequence: number;
  /**
   * The last sequence that the store has confirmed. If the store has since lost that checkpoint, it
   * rejects this one.
   */
  readonly buildsOn?: number;
  readonly floor: number;
  /**
   * The leader epoch of the newest record batch that the reader has passed, at or beyond the floor.
   * It is -1 if unknown.
   */
  readonly leaderEpoch: number;
  /**
   * Applied first. The log has lost the records of `topicId` from this offset on, and their offsets
   * will name other events. The store therefore moves their pending records to the topic id `as`.
   */
  readonly retire: { readonly fromOffset: number; readonly as: string } | null;
  readonly lanes: readonly LaneRow[];
  /** These markers replace the rows of their lanes. None of these lanes is also in `lanes`. */
  readonly covered?: readonly CoveredLane[];
  readonly writes: readonly PendingWrite[];
  readonly ends: readonly PendingEnd[];
  readonly earlyEnds?: readonly EarlyEnd[];
  /** Applied after `writes` and `ends`. */
  readonly freedKeys?: readonly FreedKey[];
  /** The results of the acks that this checkpoint stores, oldest first. */
  readonly results?: readonly ResultWrite[];
  readonly outcomes?: readonly OutcomeWrite[];
  /** Delays all retries of these subscriptions in this partition. Applied before `writes`. */
  readonly shifts: readonly (RetryShift & CountedOnce & { readonly subscriptionUid: string })[];
  readonly gaps: readonly LaneGap[];
  readonly operations: readonly (OperationStep & CountedOnce)[];
  /** Requested retries that failed. The other requested retries end with their pending records. */
  readonly failedRetries: readonly FailedRetry[];
}

/** A pending record as the store returns it, without its Kafka record. */
export interface PendingRecord extends PartitionName, PendingFields {
  /** Whether `unpackLeases` created this record. Such a record has no summary yet. */
  readonly wasPacked?: boolean;
  /**
   * Whether the row contains the Kafka record, and which operation has requested a retry. Only
   * `DelayedRows` sets these two fields.
   */
  readonly hasRecord?: boolean;
  readonly requestedBy?: string | null | undefined;
}

/** A requested retry. */
export interface StoredRetry extends PartitionName, PendingName {
  readonly operationId: string;
}

/** A requested move of a lane to another offset. */
export interface StoredSeek extends PartitionName, PendingName {
  /** The number of the subscription's newest filter when the user requested the seek. */
  readonly filterRevision: number;
  /** The leader epoch of the target offset. Undefined or null if it is unknown. */
  readonly leaderEpoch?: number | null;
  /** Identifies the seek. A newer one has a higher number. */
  readonly number: number;
  /**
   * Set if a member of the queue's consumer group has asked for it. Events before this offset then
   * stay finished. See `afterMove`.
   */
  readonly keptUntil?: number | null;
  /** For such a move: what the group's members have finished on Kafka. */
  readonly handled?: HandledOffsets | null;
}

/** A seek that the owner of its partition carries out. */
export interface LaneMove {
  /** The offsets that the lane has settled before the move. */
  readonly passed: PassedOffsets;
  readonly seek: StoredSeek;
  readonly ownerEpoch: number;
  /** Whether the seek also stores an event for the queue's `outcomeTopic`. */
  readonly isAnnounced?: boolean;
  /** The lane at its new position. */
  readonly row: LaneRow;
}

/**
 * The position that marks a requested retry as meant for a whole lane instead of one event. The
 * lane then sends at once, even if the breaker or the receiver's `Retry-After` would delay it.
 */
export const OF_LANE = { topicId: '', offset: -1 } as const;

/** The stored state of some subscriptions in a partition. No subscription spans two pages. */
export interface LanePage {
  readonly lanes: readonly LaneRow[];
  /** None of them is among `lanes`. */
  readonly covered: readonly CoveredLanes[];
  /**
   * Leaves out `dead` and `deferred` rows, and `requested` rows that no owner has taken yet, unless
   * their offsets will be read again.
   */
  readonly pending: readonly PendingRecord[];
  /** Where the next page begins. Undefined on the last page. */
  readonly nextCursor?: string | undefined;
}

/** A partition's stored state at its acquisition, as far as it is loaded. */
export interface AcquiredPartition extends PartitionName, LanePage {
  /** Higher than that of every earlier owner. The store now rejects their writes. */
  readonly ownerEpoch: number;
  /** The state that the last owner stored. Undefined if the partition never had an owner. */
  readonly stored:
    | { readonly topicId: string; readonly floor: number; readonly leaderEpoch: number }
    | undefined;
}

/**
 * Returns how many manual retries a subscription can take into memory now, for each of the
 * partitions in which some are waiting.
 */
export type ManualRetryRoom = (
  uid: string,
  partitions: readonly PartitionName[],
) => readonly number[];

/** Stores checkpoints. src/engine/persistence implements it in Postgres. */
export interface CheckpointStore {
  /**
   * Durably raises the owner epochs, and returns the first page of each partition.
   * @param rows the page size. A page ends with the subscription at which it reaches this many
   *   lanes or pending records.
   */
  acquire(
    partitions: readonly PartitionName[],
    rows?: number,
  ): Promise<readonly AcquiredPartition[]>;
  /** Frees what the store keeps in memory about a topic's acquisitions. No stored data changes. */
  forget(topic: string): void;
  /**
   * Loads the page at `nextCursor`. Returns undefined if the partition has a newer owner. The call
   * is safe to repeat.
   */
  nextPage(acquired: AcquiredPartition, rows: number): Promise<LanePage | undefined>;
  /**
   * Writes all partitions in one transaction, except those whose owner epoch is outdated.
   * @returns the partitions that were not written
   */
  write(checkpoints: readonly PartitionCheckpoint[]): Promise<readonly PartitionName[]>;
  /**
   * Whether a write has failed because the store accepts none at present, and not because of its
   * content. Never rejects. In an outage the engine just repeats the write. Otherwise it searches
   * for the partition that is at fault.
   */
  isOutage(error: unknown): Promise<boolean>;
  /**
   * The Kafka records that these rows store, in the order of `names`. An entry is undefined if no
   * record is stored for it.
   * @param maxBytes the result may end with the record whose size reaches this sum
   */
  records(
    partition: PartitionName,
    names: readonly PendingName[],
    maxBytes?: number,
  ): Promise<readonly (KeptRecord | undefined)[]>;
  /**
   * A cheap check of whether any partition may have open requests from users: manual retries of
   * dead letters, retries outside the schedule, or seeks. The engine polls this, and runs the more
   * expensive queries only if it is true.
   */
  hasRequests(): Promise<boolean>;
  /**
   * Hands the `requested` rows of these partitions to their owner, which then sends their events: all
   * resends, and as many manual retries of dead letters as `roomOf` allows, in the order of their
   * offsets.
   */
  takeManualRetries(
    partitions: readonly PartitionName[],
    roomOf: ManualRetryRoom,
  ): Promise<readonly PendingRecord[]>;
  /**
   * The ids of the operations in which a user has asked to retry waiting events now, and that are
   * unfinished in these partitions. The engine loads `requestedRetries` only for ids that are new
   * to it.
   */
  retryOperations(partitions: readonly PartitionName[]): Promise<readonly string[]>;
  /** The requested retries of these operations in these partitions, in the order of offsets. */
  requestedRetries(
    operationIds: readonly string[],
    partitions: readonly PartitionName[],
  ): Promise<readonly StoredRetry[]>;
  /** Requested seeks in these partitions, oldest first. */
  seeks(partitions: readonly PartitionName[]): Promise<readonly StoredSeek[]>;
  /**
   * Moves a lane and ends its waiting pending records, in one transaction. Dead letters stay, but
   * no longer make the lane skip their events when it reads them again.
   * @returns the manual retries and resends that are still to be sent, and the `done` rows of
   *   cancelled events. Returns undefined if there is a newer seek or owner, or if the lane had too
   *   many rows for one call.
   */
  seek(move: LaneMove): Promise<readonly PendingRecord[] | undefined>;
  /**
   * Carries out a seek with `keptUntil`. It ends only the waiting events before the seek's offset.
   * The others keep their rows with their attempts, and dead letters stay dead.
   * @returns the lane as a new owner would load it, or undefined as for `seek`
   */
  move(move: LaneMove): Promise<{ row: LaneRow; pending: readonly PendingRecord[] } | undefined>;
}

/** The stored state of a queue in one partition, at one moment, for its consumer group. */
export interface StoredProgress {
  readonly partition: number;
  /** Kafka's id of the topic, or null if the lane is not stored yet. */
  readonly topicId: string | null;
  /** The number of the lane's newest seek. */
  readonly epoch: number;
  /** The newest epoch that the group knows of. Null: no member has ever taken the partition. */
  readonly knownEpoch: number | null;
  readonly isSeeking: boolean;
  /** The lane has read everything before this offset. Null: it is still at the queue's start. */
  readonly position: number | null;
  /** What it has read beyond `position`. `except` has the unfinished jobs without a row. */
  readonly settled: SettledOffsets | null;
  /** The unfinished rows, or at least the first of each order key. Manual retries do not count. */
  readonly rows: readonly (readonly [offset: number, orderKey: string | null])[];
  /** From this offset on, there may be unfinished jobs that the other fields do not show. */
  readonly unlistedFrom: number | null;
  readonly leased: number;
  /** Whether a job has a row that Kafka would not obey, such as that of a retry or a cancellation. */
  readonly isTroubled: boolean;
}
