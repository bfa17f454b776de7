import type { EndedLease, LeaseId, PendingRecord, PendingWrite } from '#engine/core/checkpoint.js';
import { Delivery } from '#engine/core/delivery.js';
import { throwSiteOf } from '#engine/core/failure-cause.js';
import type { AttemptFault, DebugInfo } from '#model/deliveries/delivery-shapes.js';
import type { RetryOptions } from '#model/events/retry-options.js';
import type { Failure } from './failures.js';

/**
 * This id sorts after every real lease, so an old receipt cannot acknowledge a job that a user has
 * retried manually or resent.
 */
const MANUAL_RETRY: LeaseId = { seek: 0, ownerEpoch: Infinity, number: 0 };

/** The leases of a lane that end at the same time. */
export interface LeaseGroup {
  /** Unix milliseconds. */
  readonly until: number;
  /**
   * A job whose lease has ended is replaced by undefined, so that one slow job does not keep the
   * records of the others in memory.
   */
  readonly members: (QueueDelivery | undefined)[];
  size: number;
}

/**
 * A queue's job: a delivery with its lease, and enough about its earlier leases to decide on an
 * ack, nack or extension that arrives late.
 */
export class QueueDelivery extends Delivery {
  /** The running lease, or null if no worker has the job. */
  lease: LeaseId | null = null;
  /**
   * The newest lease, running or ended. Acks of earlier leases are refused. If this is null, the
   * ack of any lease is accepted.
   */
  lastLease: LeaseId | null = null;
  /** The `lastLease` that a release brings back, because a released lease does not count. */
  private leaseBefore: LeaseId | null = null;
  /** The ended lease that a late `extend` or `nack` may still change, or null if there is none. */
  endedLease: EndedLease | null = null;
  /** The retry options set on the event itself. They are read just before the job is leased. */
  retry: RetryOptions | undefined = undefined;
  /**
   * How many of its leases have expired. Without `maxLostLeases`, these also count in `attempts`.
   */
  expiredLeases = 0;
  /** When the lease of the first attempt began, in Unix milliseconds, or null if unknown. */
  firstDeliveredAt: number | null = null;
  /** When the newest lease began. It is kept only in memory. */
  private lastDeliveredAt: number | null = null;
  /**
   * The newest progress that any attempt has reported, as JSON. The next attempt can resume there.
   */
  progress: string | undefined = undefined;
  /** The worker and the stack of the attempt that made it a dead letter. */
  debug: DebugInfo | undefined = undefined;
  /**
   * The stack frame in which a worker threw `error`. It is stored only while that error is still
   * the delivery's current one.
   */
  private thrown: { readonly error: AttemptFault; readonly frame?: string } | undefined = undefined;
  /** Since when workers have been returning the job for lack of a handler, in Unix milliseconds. */
  unhandledSince: number | undefined = undefined;
  /** When a nack first said that its failure may be an outage, in Unix milliseconds. */
  inDoubtSince: number | undefined = undefined;
  /** Whether its running attempt began after a success had ended that doubt. */
  startedAfterSuccess = false;
  /** When it first failed, in Unix milliseconds. Its row has only the start of that attempt. */
  firstFailedAt: number | undefined = undefined;
  /** The end of the backoff that its running attempt has cut short. See `JobOutcomes.retryEarly`. */
  backoffEnd: number | undefined = undefined;
  /** The lease's entry in `LeaseEnds`. */
  leaseGroup: LeaseGroup | undefined = undefined;
  indexInGroup = 0;

  override get leased(): Delivery['leased'] {
    if (this.lease !== null) return 'now';
    return (this.lastLease ?? this.endedLease) === null ? 'never' : 'before';
  }

  override get isRetry(): boolean {
    const by = this.endedLease?.by;
    // A nack does not count as an attempt while the circuit breaker is open.
    return this.hasFailed || this.unhandledSince !== undefined || by === 'snooze' || by === 'nack';
  }

  /** Whether an attempt has failed, or a lease has expired. */
  override get hasFailed(): boolean {
    return this.attempts > 0 || this.expiredLeases > 0;
  }

  /**
   * Notes the stack frame in which the worker's handler threw, to be stored with the job's error. A
   * retry does not keep the whole stack, which is large.
   */
  noteFrame({ error, stack }: Failure): void {
    this.thrown = stack ? { error, frame: throwSiteOf(stack, error.message) } : undefined;
  }

  /** The fields about leases for the delivery's pending record. */
  get storedLeases(): Partial<PendingWrite> {
    const { lease, endedLease: ended } = this;
    return {
      lease: lease ? this.toStore(lease) : undefined,
      expiredLeases: this.expiredLeases || undefined,
      firstDeliveredAt: this.firstDeliveredAt ?? undefined,
      endedLease: ended ? { ...ended, id: this.toStore(ended.id) } : undefined,
      progress: this.progress,
      frame: this.thrown?.error === this.error ? this.thrown?.frame : undefined,
      debug: this.state === 'dead-lettering' ? this.debug : undefined,
    };
  }

  private toStore(id: LeaseId): LeaseId {
    const { unhandledSince, inDoubtSince } = this;
    const isSame = id.unhandledSince === unhandledSince && id.inDoubtSince === inDoubtSince;
    return isSame ? id : { ...id, unhandledSince, inDoubtSince };
  }

  override restore(stored: PendingRecord, rowHasRecord: boolean): void {
    super.restore(stored, rowHasRecord);
    if (stored.state !== 'requested' || stored.attempts > 0)
      this.expiredLeases = stored.expiredLeases ?? 0;
    this.firstDeliveredAt = stored.firstDeliveredAt ?? null;
    this.progress = stored.progress;
    const last = stored.lease ?? stored.endedLease?.id;
    this.retry = last?.retry;
    this.endedLease = stored.endedLease ?? null;
    if (stored.state !== 'requested') {
      this.unhandledSince = last?.unhandledSince;
      this.inDoubtSince = last?.inDoubtSince;
    }
    this.firstFailedAt =
      this.inDoubtSince ?? (stored.backoff ? (stored.firstDeliveredAt ?? 0) : undefined);
    if (stored.state === 'deferred') this.lastLease = this.endedLease?.id ?? null;
  }

  override resetAttempts(): void {
    super.resetAttempts();
    this.expiredLeases = 0;
    this.unhandledSince = this.inDoubtSince = this.firstFailedAt = this.backoffEnd = undefined;
  }

  acknowledge(): void {
    this.moveTo('acknowledged');
  }

  /**
   * Notes the start time of an attempt, just before a worker gets the job. It also remembers the
   * previous lease, in case the new one is released (see `undoHandOut`).
   * @returns `firstDeliveredAt`
   */
  handOut(now: number): number {
    if (this.isEarly(now)) this.backoffEnd = this.due!;
    this.earlyAt = null;
    this.leaseBefore = this.lastLease;
    this.lastDeliveredAt = now;
    return this.attempts === 0 ? (this.firstDeliveredAt = now) : (this.firstDeliveredAt ??= now);
  }

  /**
   * When the job's latest attempt began, in Unix milliseconds. Returns null if that is unknown, or
   * if there was no attempt.
   * @param attempts how many attempts have begun
   */
  startOf(attempts: number): number | null {
    if (attempts === 0) return null;
    return attempts === 1 ? this.firstDeliveredAt : this.lastDeliveredAt;
  }

  /**
   * Undoes a lease that was released, and so does not count. A late ack from the worker that had
   * the job before that lease is then accepted again.
   */
  undoHandOut(): void {
    this.lastLease = this.leaseBefore;
  }

  /** Starts, extends or changes the job's lease. @param until Unix milliseconds */
  setLease(id: LeaseId, until = this.due, since = this.timedAt): void {
    this.lease = id;
    this.lastLease = id;
    this.endedLease = null;
    this.backoff = null;
    this.reschedule(until, since);
  }

  setProgress(progress: string): void {
    this.progress = progress;
  }

  endLease(): void {
    this.lease = null;
  }

  /**
   * Remembers the ended lease and the job's counts, so that a late `extend` or `nack` from its
   * worker can still be applied (see `undoEnd`). Call it before the end is counted as an attempt.
   */
  noteEnd(by: EndedLease['by']): void {
    const { lastLease: id, attempts, expiredLeases } = this;
    this.endedLease = id && { id, by, attempts, expiredLeases };
  }

  /**
   * Restores the counts of attempts and expired leases from before the lease ended. A late `extend`
   * or `nack` then applies as if the lease had never ended, so no failure counts twice.
   */
  undoEnd({ id, attempts, expiredLeases }: EndedLease): void {
    this.lastLease = id;
    this.endedLease = null;
    this.attempts = attempts;
    this.expiredLeases = expiredLeases;
  }

  /** Invalidates all earlier receipts, because a user has asked for the job to run again. */
  voidReceipts(): void {
    this.lastLease = MANUAL_RETRY;
    this.endedLease = null;
  }
}

/** Casts a delivery of a queue's lane, which creates only `QueueDelivery` objects. */
export const ofQueue = (delivery: Delivery): QueueDelivery => delivery as QueueDelivery;
