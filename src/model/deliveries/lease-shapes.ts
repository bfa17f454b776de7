/** Data types about leases, which the processes of a module send each other. */

import type { AttemptFault } from './delivery-shapes.js';
import type { PublicState } from './public-state.js';
import type { StallReason } from './stall.js';

/** Names the lease of a run: events of one partition that a worker got together. */
export interface LeaseName {
  /** Kafka's id of the topic at the time of the lease. */
  readonly incarnation: string;
  /** The id that the offsets belong to. It differs for a dead letter from before a seek or a loss. */
  readonly topicId: string;
  readonly partition: number;
  /** Number of the newest seek before the lease. */
  readonly seek: number;
  readonly ownerEpoch: number;
  /** Rises with each lease of one owner epoch and seek. */
  readonly number: number;
  /** Each of its events must run after an earlier one of its key, which the same worker has got. */
  readonly follows?: true | undefined;
}

/** The value that a worker returns with an ack, or why that cannot be kept. */
export interface AckResult {
  readonly json?: string;
  readonly error?: string;
  /** The tenant of the event. The queue's owner sets it. */
  readonly tenant?: string | null;
}

/** Some or all events of a run. The owner trusts that each of them was leased under this name. */
export interface LeasedOffsets {
  readonly lease: LeaseName;
  readonly offsets: readonly number[];
  /**
   * The end of each message id. In a truncated log, an offset may name another event. Only acks
   * need them.
   */
  readonly marks: readonly string[];
  /** For acks: the result of each event; null: it has none. */
  readonly results?: readonly (AckResult | null)[];
  /** For failures with different errors: the settlement of each event, in place of the call's. */
  readonly settlements?: readonly Settlement[];
}

/** A leased job for another module, which presents it in its own format. */
export interface LeasedJob {
  readonly receipt: string;
  readonly deliveryCount: number;
  /** Unix milliseconds. */
  readonly firstDeliveredAt: number;
  /** Of its Kafka record, Unix milliseconds. */
  readonly timestamp: number;
  readonly partition: number;
  readonly offset: number;
  /** CloudEvents attributes, with the extensions. */
  readonly attributes: Readonly<Record<string, unknown>>;
  /** The exact payload; missing: the event has none. */
  readonly data?: string | undefined;
  readonly encoding: 'utf8' | 'base64';
}

/** The unfinished jobs of a queue that its owner has read. */
export interface JobCounts {
  readonly waiting: number;
  /** Those of `waiting` that are behind an earlier job of their key. */
  readonly waitingInOrder: number;
  readonly running: number;
  readonly delayed: number;
  readonly retrying: number;
}

/** The state of a queue, as its owner knows it. */
export interface QueueCounts extends JobCounts {
  /** The first offset that the filter has not seen yet, by partition. */
  readonly unreadFrom: Readonly<Record<number, number>>;
  /** Waiting jobs that workers can get without waiting for a time or a limit. */
  readonly available: number;
  /** Jobs that wait for `perTenant` or `perKey`; missing: the queue has neither. */
  readonly limited?: number;
  /** With `priorities`: the waiting jobs that have these two. */
  readonly high?: number;
  readonly low?: number;
  /** Partitions whose unread jobs workers cannot get at present. */
  readonly stopped: readonly number[];
  /** Since when the oldest job has been due, Unix milliseconds; null: none is due. */
  readonly oldestAt: number | null;
  /** Whether a worker has asked this owner in the last seconds. */
  readonly hasWorker?: boolean;
  /** The names of the workers that have asked this owner lately. One without a name is `''`. */
  readonly workers?: readonly string[];
}

/** Names a list of a queue's jobs. */
export type ListState = PublicState | 'all';

/** Where a job's event is in the queue's topic. */
export interface JobPosition extends Pick<LeaseName, 'topicId' | 'partition'> {
  readonly offset: number;
}

/** A job whose result somebody waits for. */
export interface AwaitedJob extends Omit<JobPosition, 'topicId'> {
  readonly messageId: string;
  /** If given, the job must be this tenant's. */
  readonly tenant?: string | undefined;
}

/**
 * What an owner knows about an awaited job. An object is the stored result of its ack. `unfinished`:
 * the owner expects to see the job's end. `unknown`: only Postgres can tell.
 */
export type OwnersResult = Pick<AckResult, 'json' | 'error'> | 'unfinished' | 'unknown';

/** Asks for the next jobs of a list. */
export interface ListQuestion {
  readonly state: ListState;
  /** By partition: the last offset of the earlier pages. */
  readonly after: readonly number[];
  /** The most jobs of one partition. */
  readonly count: number;
}

/** Why a queue hands out nothing although jobs wait. */
export interface Hold {
  readonly reason: StallReason | 'rate-limit' | 'limited';
  /** The reason why the jobs wait, and its remedy. */
  readonly message: string;
  /** RFC 3339; null: it is no stall, or has not lasted long enough to count as one. */
  readonly stalledSince: string | null;
}

/**
 * Partitions of a queue with a consumer group, each with an epoch: the number of its newest seek. A
 * member gets a partition's jobs only while it names the present epoch.
 */
export type PartitionEpochs = Readonly<Record<string, number>>;

/** A process's part of a queue. Each of its replies carries this. */
export interface OwnerStatus {
  readonly processId: string;
  readonly partitions: readonly number[];
  /** Of the whole topic. */
  readonly partitionCount: number;
  /** Whether it has jobs for the caller's workers. */
  readonly isReady: boolean;
  /** For a queue with a consumer group: the partitions that have jobs. */
  readonly readyIn?: PartitionEpochs | undefined;
  /** See `Turns`. */
  readonly turns: number;
  readonly hold: Hold | null;
}

/** The partition that a receipt names, or 0. Only the owner checks the receipt. */
export const partitionOfReceipt = (receipt: string): number =>
  Math.abs(Number.parseInt(receipt.split('~', 3)[2] ?? '', 36) | 0);

/** A worker's request for events. */
export interface Demand {
  readonly maxEvents: number;
  /** Further events that would wait in the worker. */
  readonly prefetch?: number;
  /** Further events that wait behind the given ones, and that the worker would handle in order. */
  readonly followers?: number;
  /** From a member with one handler. See `takeInOrder`. */
  readonly inOrder?: boolean | undefined;
  readonly maxBytes: number;
  /** Whether the worker accepts payloads as bytes, apart from the JSON. */
  readonly isBinary?: boolean;
  /**
   * Only from another instance: the records that it could not read from the topic, so that the owner
   * must send them. They are given as offsets by partition.
   */
  readonly unread?: Readonly<Record<number, readonly number[]>> | 'all' | undefined;
  /** How long to wait for the first event. */
  readonly waitMs: number;
  /** The worker asks only once, so the owner first reads the events that Kafka has by now. */
  readonly isShortPoll?: boolean;
  /** The worker reports a failure by letting its lease expire, as in SQS. */
  readonly failsByExpiry?: true;
  /** Null: as the subscription says. */
  readonly leaseMs: number | null;
  /** The worker's name. */
  readonly worker?: string | undefined;
  /** Set if the worker is a member of the queue's consumer group. */
  readonly partitions?: PartitionEpochs | undefined;
}

/**
 * A worker's verdict on a leased event. `ack`: it is finished. `nack`: deliver it again, after a
 * backoff (null: as the subscription says). `release`: deliver it again, and do not count this
 * delivery. `extend`: the lease lasts `leaseMs` from now on (null: as the subscription says).
 * `reject`: it becomes a dead letter.
 */
export type Settlement =
  | { readonly verb: 'ack'; readonly progress?: string }
  | {
      readonly verb: 'release';
      /** Set for a snooze: the event returns after this time. */
      readonly delayMs?: number;
      readonly progress?: string;
    }
  | {
      readonly verb: 'nack';
      /** Set if the worker has no handler: the event waits this long for one, without an attempt. */
      readonly unhandledMs?: number;
      /** The nack uses up no attempt unless the job is known to be bad. */
      readonly mayBeOutage?: true | undefined;
      readonly delayMs: number | null;
      readonly reason?: string | undefined;
      readonly stack?: string | undefined;
      readonly progress?: string;
    }
  | {
      readonly verb: 'extend';
      readonly leaseMs: number | null;
      readonly progress?: string;
      /** The worker is stopping, so an expiry of this lease is no crash. */
      readonly stopping?: true;
    }
  | {
      readonly verb: 'reject';
      readonly reason: string;
      readonly stack?: string | undefined;
      readonly progress?: string;
      /** The error code, if Millrace itself rejects the job. */
      readonly ownCode?: string;
    };

/**
 * Whether a settlement counts. `done`: it does, and that is saved. `dead`: it is a
 * dead letter. `ended`: the lease has ended. `leased-again`: another worker has the event. `outdated`: a
 * seek, or a new topic of the same name, came after the lease. `elsewhere`: this process does not
 * own the partition. `not-saved`: the result cannot be saved now, but may count. `cancelled`: like
 * `done`, for the extension of a cancelled job.
 */
export type SettleResult =
  | 'done'
  | 'cancelled'
  | 'dead'
  | 'ended'
  | 'leased-again'
  | 'outdated'
  | 'elsewhere'
  | 'not-saved';

/** Why an operator declares a job dead. Without a `reason`, it keeps its last error. */
export interface Rejection {
  readonly reason?: string | undefined;
  /** The stored error, which the owner's memory lacks after a restart. */
  readonly lastError?: AttemptFault | undefined;
}

/** An event to cancel. */
export interface Cancellation extends JobPosition {
  /** The number of the newest filter with which the event was found to match. */
  readonly filterRevision: number;
  /** The order key of a unique job, as latin1. The owner first merges the job with its duplicates. */
  readonly uniqueOrderKey?: string | undefined;
  /** Set by a purge: the job is left alone if it is leased, or has had more attempts than these. */
  readonly seenAttempts?: number;
  /** If set, the job becomes a dead letter instead. */
  readonly rejection?: Rejection | undefined;
}

/**
 * `cancelled`: the job has ended. `cancelling`: it ends with its lease. Both are saved.
 * `absent`: it is finished, or the owner cannot reach it at this moment. `crowded`: only for a purge, see
 * `PurgeTooFar`. `running` and `unread`: why a rejection has changed nothing. Others: see `SettleResult`.
 */
export type CancelResult =
  | 'cancelled'
  | 'cancelling'
  | 'absent'
  | 'crowded'
  | 'running'
  | 'unread'
  | 'elsewhere'
  | 'not-saved';
