/** The engine stores this state, and loads it when it acquires a partition. Times are Unix ms. */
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
import type { RetryOptions } from '#model/events/retry-options.js';
import type { RecordHeader } from '#model/log/log-record.js';
import type { Gap } from '#model/log/position.js';
import type { HashCounts } from './delays/hash-counts.js';
import type { StoredOverflow } from './overflow/overflow-range.js';
import type { Backoff } from './retry-schedule.js';
import type { SettledOffsets } from './settled-offsets.js';

/** Names a partition. The name stays the same if the topic is deleted and created again. */
export interface PartitionName {
  readonly topic: string;
  readonly partition: number;
}

/** Formats a partition's name: `orders/3`. */
export const nameOf = ({ topic, partition }: PartitionName): string => `${topic}/${partition}`;

/**
 * `retry`: waits for its next attempt, or its attempt takes long. `parked`: waits behind an earlier
 * event of its key, or for its turn beside a flood.
 * `redrive`: is sent again on request. `dead`: is a dead letter. `done`: is
 * settled; the row stays until the stored floor passes it. `delayed`: waits for its due time
 * or for its key, and its owner does not have it in memory.
 */
export type PendingState = 'retry' | 'parked' | 'redrive' | 'dead' | 'done' | 'delayed';

/** A Kafka record as a pending record stores it. */
export interface KeptRecord {
  /** Approximate size in memory; undefined: the size of key and value. */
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
  /** Only in a row of 0.1.0: see `PendingFields.progress`. */
  readonly progress?: string;
  /** The lane's `LaneRow.seek` when the lease began. A later seek voids the lease. */
  readonly seek: number;
  readonly ownerEpoch: number;
  /** Rises with each lease of one owner epoch and seek. */
  readonly number: number;
  /** The name of the worker that holds the lease. */
  readonly worker?: string | undefined;
  /** The events' own options. A lease may end while their records are not in memory. */
  readonly retry?: RetryOptions | undefined;
  /** The worker was told to run nothing beside the event. */
  readonly alone?: true | undefined;
  /** The worker also got the event before this one in its key, and runs the two in turn. */
  readonly follows?: true | undefined;
  /** Its expiry is a failed attempt in every queue. */
  readonly failsByExpiry?: true | undefined;
  /** A user has cancelled the event. It ends with this lease. */
  readonly cancelled?: true;
  /** The worker has announced its stop, so an expiry counts as a release. */
  readonly stopping?: true;
  /** Only in a row: since when the event's workers have had no handler for it. */
  readonly unhandledSince?: number | undefined;
}

/** The newest lease of an event that waits again. Its worker may still extend it, or nack. */
export interface EndedLease {
  readonly id: LeaseId;
  /** `receive`: the worker asked for a lease of no time. */
  readonly by: 'expiry' | 'nack' | 'receive' | 'snooze';
  /** The delivery had these counts before the lease ended. */
  readonly attempts: number;
  readonly expiredLeases: number;
}

/** Leases with the same start and end. The lane's row lists them until they get pending records. */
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

/** The events of a key for which one debounced delivery stands. */
export interface Burst {
  /** When the burst's first event could have run: its timestamp, or the end of its delay. */
  readonly firstAt: number;
  /** The timestamp of the delivery's own event. */
  readonly lastAt: number;
  /** When the delay of a queue's message ends; 0: the message has no delay. */
  readonly notBefore: number;
}

/** The fields of a pending record that are both written and loaded. */
interface PendingFields extends PendingName {
  readonly state: PendingState;
  /** Tenant and key, see order-key.ts; null: the delivery waits for no other event. */
  readonly orderKey: Buffer | null;
  readonly tenant?: string | undefined;
  /** Set for a `delayed` row that keeps the order of its key: see `slotOf` and `FreedKey`. */
  readonly keyHash?: number | undefined;
  readonly attempts: number;
  /** Time of the next attempt; null: none is scheduled. */
  readonly due: number | null;
  /** See `Delivery.timedAt`. */
  readonly timedAt?: number | undefined;
  /** The pause since its last failure; null: it has not failed. */
  readonly backoff: Backoff | null;
  /** Set if a worker has the event. The lease ends at `due`. */
  readonly lease?: LeaseId | undefined;
  /** How many of its leases have expired; undefined: none. */
  readonly expiredLeases?: number | undefined;
  /** When the lease of the first attempt began. A released lease is no attempt. */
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
  /** Where a queue's worker has thrown `error`. */
  readonly frame?: string | undefined;
  /** Only a queue's dead letter has it. */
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

/** How a message has ended. */
export type MessageEnd = 'delivered' | 'dead' | EarlyCause;

/** An outcome for a queue's `outcomeTopic`. The checkpoint that stores the message's end has it. */
export interface OutcomeWrite {
  readonly subscriptionUid: string;
  /** Whose share of the storage it uses. */
  readonly tenant: string | undefined;
  /** One line of JSON. */
  readonly text: string;
  /** See `CountedOnce`. The journal sets it. */
  since?: number | undefined;
}

/** A proof that the floor is the position of a lane, which then needs no row (ADR 265). */
export type CoveredLane = Pick<LaneRow, 'subscriptionUid' | 'filterRevision'>;

/** The subscriptions whose covered lanes in a partition have the same filter number. */
export interface CoveredLanes {
  readonly filterRevision: number;
  readonly uids: readonly string[];
}

/** A subscription's position in a partition. Without a row or a proof, that is its start. */
export interface LaneRow {
  readonly subscriptionUid: string;
  /** Set if the store has only a `CoveredLane`. The lane stores this row with its first change. */
  readonly isImplied?: true | undefined;
  /** The offset from which the lane catches up; null: the lane follows the live reader. */
  readonly fromOffset: number | null;
  readonly reason: BehindReason | null;
  /** When the subscription was paused or disabled, which stops retry clocks; null: it is active. */
  readonly haltedAt: number | null;
  /** The number of the newest filter that the lane has applied before its position. */
  readonly filterRevision: number;
  /** The offsets that the lane has settled beyond its position; null: none are stored. */
  readonly settled: SettledOffsets | null;
  /** Events that still wait in the log, although the lane's position has passed them. */
  readonly overflow?: StoredOverflow | undefined;
  /** Number of the newest seek; 0: none. */
  readonly seek: number;
  /**
   * The offset of the newest seek, or else of the subscription's start. While `fromOffset` equals
   * this offset, it does not prove that an owner has read that far.
   */
  readonly putAt: number;
  /** The leader epoch of `putAt`; undefined: it is unknown, or the lane has moved on. */
  readonly putEpoch?: number | undefined;
  /** The unfinished batches of a webhook's lane; undefined: none. */
  readonly batches?: readonly StoredBatch[] | undefined;
  /** Running leases without pending records. Only a queue with limits or debounce lists them. */
  readonly leases?: readonly PackedLeases[] | undefined;
  /** Whether the subscription has `delayed` rows. Set only during an acquisition. */
  readonly hasDelayed?: true | undefined;
  /** The number of the lane's `delayed` rows in each key slot, from an acquisition. The lane takes it over. */
  readonly keyHashes?: HashCounts | undefined;
}

/**
 * A key whose first `delayed` row may now be recalled. Rows with a key slot are blocked until then.
 * If a row with a lower offset is stored later, it takes the place of the unblocked one.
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

/** A delay of scheduled retries. */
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
  /** The sequence that the store has confirmed last. It rejects the checkpoint if it has lost that one. */
  readonly buildsOn?: number;
  readonly floor: number;
  /** Leader epoch of the newest batch that was passed, at or beyond the floor; -1: unknown. */
  readonly leaderEpoch: number;
  /**
   * Applied first. The log has lost the records of `topicId` from this offset on, and their offsets
   * will name other events. The store therefore moves their pending records to the topic id `as`.
   */
  readonly retire: { readonly fromOffset: number; readonly as: string } | null;
  readonly lanes: readonly LaneRow[];
  /** These proofs replace the rows of their lanes. None of them is among `lanes`. */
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
  /** Only `DelayedRows` sets these: whether the row has its event, and who has requested a retry. */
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
  /** The leader epoch of its offset; undefined or null: unknown. */
  readonly leaderEpoch?: number | null;
  /** Identifies the seek. A newer one has a higher number. */
  readonly number: number;
}

/** A seek that the owner of its partition carries out. */
export interface LaneMove {
  /** The offsets that the lane has settled before the move. */
  readonly passed: PassedOffsets;
  readonly seek: StoredSeek;
  readonly ownerEpoch: number;
  /** Whether the move stores an outcome. */
  readonly isAnnounced?: boolean;
  /** The lane at its new position. */
  readonly row: LaneRow;
}

/**
 * The position of a requested retry for a whole lane instead of one event: the lane sends now, even
 * if the breaker or the receiver's pause would delay it.
 */
export const OF_LANE = { topicId: '', offset: -1 } as const;

/** The stored state of some subscriptions in a partition. No subscription spans two pages. */
export interface LanePage {
  readonly lanes: readonly LaneRow[];
  /** None of them is among `lanes`. */
  readonly covered: readonly CoveredLanes[];
  /** Leaves out `dead`, `delayed` and untaken redriven rows, unless their offsets are read again. */
  readonly pending: readonly PendingRecord[];
  /** Where the next page begins; undefined: this is the last one. */
  readonly nextCursor?: string | undefined;
}

/** A partition's stored state at its acquisition, as far as it is loaded. */
export interface AcquiredPartition extends PartitionName, LanePage {
  /** Higher than that of every earlier owner. The store now rejects their writes. */
  readonly ownerEpoch: number;
  /** Undefined: the partition never had an owner. */
  readonly stored:
    | { readonly topicId: string; readonly floor: number; readonly leaderEpoch: number }
    | undefined;
}

/** How many redriven rows a subscription takes now, for each of the partitions that have some. */
export type ManualRetryRoom = (
  uid: string,
  partitions: readonly PartitionName[],
) => readonly number[];

/** Stores checkpoints. src/engine/persistence implements it in Postgres. */
export interface CheckpointStore {
  /**
   * Durably raises the owner epochs, and returns the first page of each partition.
   * @param rows a page ends with the subscription at which it has so many lanes or pending records
   */
  acquire(
    partitions: readonly PartitionName[],
    rows?: number,
  ): Promise<readonly AcquiredPartition[]>;
  /** Frees its memory of the acquisitions in a topic. It changes nothing that is stored. */
  forget(topic: string): void;
  /** The page at `nextCursor`; undefined: a newer owner has come. Repeating it is safe. */
  nextPage(acquired: AcquiredPartition, rows: number): Promise<LanePage | undefined>;
  /**
   * Writes all partitions in one transaction, except those whose owner epoch is outdated. @returns
   * the partitions that were not written
   */
  write(checkpoints: readonly PartitionCheckpoint[]): Promise<readonly PartitionName[]>;
  /**
   * Whether a write has failed because the store accepts none at present, and not because of its
   * content. Never rejects.
   */
  isOutage(error: unknown): Promise<boolean>;
  /** The Kafka records that these rows store, in the order of `names`; undefined: none. */
  records(
    partition: PartitionName,
    names: readonly PendingName[],
  ): Promise<readonly (KeptRecord | undefined)[]>;
  /** Whether users may have requested a redrive, retries or a seek, in any partition. Cheap. */
  hasRequests(): Promise<boolean>;
  /** Takes these partitions' resent rows, and as many redriven ones as have room, by offset. */
  takeManualRetries(
    partitions: readonly PartitionName[],
    roomOf: ManualRetryRoom,
  ): Promise<readonly PendingRecord[]>;
  /** Operations with unfinished requested retries in these partitions. */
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
   * no longer stand for an event that is read again.
   * @returns what is still to be sent on request, and the `done` rows of cancelled events;
   *   undefined: a newer seek or owner has come, or the lane had too many rows for one call
   */
  seek(move: LaneMove): Promise<readonly PendingRecord[] | undefined>;
}
