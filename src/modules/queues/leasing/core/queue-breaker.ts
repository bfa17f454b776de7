import { isDeepStrictEqual } from 'node:util';

import { Breaker } from '#engine/core/breaker.js';
import type { Delivery } from '#engine/core/delivery.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import { FailureStreak, type StoredStreak } from './failure-streak.js';
import type { Moment } from './moment.js';
import type { QueueDelivery } from './queue-delivery.js';

/**
 * The first probes follow each other at once, because a few bad jobs in a row are common, and must
 * not slow the good ones. The longest backoff is how long a recovery can go unnoticed.
 */
const PROBES = { failures: 1, firstBackoffMs: 1, longestBackoffMs: 5_000 };
/** A breaker that closes sooner has only met a run of bad jobs. */
const DOWN_AFTER_MS = 1_000;
/** Another process may store an earlier failure this long after a success. */
const SHARE_SUCCESS_MS = 5_000;
const OUTDATED_AFTER_MS = 2_000;

/** Whether a job in doubt may still wait for the success that shows it to be bad. */
const awaitsSuccess = (workedAt: number, doubtedAt = 0): boolean =>
  doubtedAt > 0 && doubtedAt >= workedAt;

/**
 * A queue's circuit breaker in one process. It is open while `FailureStreak` sees an outage. Workers
 * then get only single jobs, the probes, which a webhook's `Breaker` paces. Pure.
 */
export class QueueBreaker {
  /** When it last learnt what other processes have stored, in monotonic milliseconds. */
  private mergedAt = -Infinity;
  /** Whether the next probe should be the newest job, which has not failed yet. */
  wantsNewest = true;
  private readonly streak: FailureStreak;
  private readonly probes = new Breaker(PROBES);
  private openedAt = Infinity;

  /** @param onRecovered called when it closes after `isDown` */
  constructor(
    threshold: number,
    private readonly onRecovered: () => void,
  ) {
    this.streak = new FailureStreak(threshold);
  }

  get isOpen(): boolean {
    return this.streak.isOutage;
  }

  /** When workers may get the next job, in monotonic milliseconds. */
  get nextAt(): number {
    return this.probes.nextProbeAt ?? 0;
  }

  /** Whether it has been open for so long that the workers must be at fault. */
  isDown(mono: number): boolean {
    return mono - this.openedAt >= DOWN_AFTER_MS;
  }

  /** Whether a retry should stay in memory, because an outage would make it due. */
  keeps({ backoff }: Delivery): boolean {
    const { isShort, succeededAt, error } = this.streak;
    // A new owner does not know yet whether there is one.
    if (this.mergedAt === -Infinity) return isShort;
    return isShort && error !== undefined && (backoff?.since ?? -Infinity) >= succeededAt;
  }

  useThreshold(threshold: number, mono: number): void {
    this.streak.useThreshold(threshold);
    this.follow(mono);
  }

  /** Notes that a worker gets a job while the breaker is open. */
  probed(isNewest: boolean, mono: number): void {
    this.wantsNewest = !isNewest;
    this.probes.probed(mono);
  }

  /** Lets a retry that a user has requested be the next probe, at once. */
  probeNow(): void {
    this.wantsNewest = false;
    this.probes.probeNow();
  }

  failed(job: QueueDelivery, partition: number, error: AttemptFault, { now, mono }: Moment): void {
    const name = `${partition}/${job.offset}`;
    this.streak.failed({ name, tenant: job.tenant }, now, (job.firstFailedAt ??= now), error);
    this.follow(mono);
  }

  /** Notes an attempt's start. A success that is reported later may follow the end of an outage. */
  started(job: QueueDelivery): void {
    job.startedAfterSuccess = (job.inDoubtSince ?? Infinity) < this.streak.workedAt;
  }

  /**
   * Whether a nack with `mayBeOutage` is free. That ends with the first attempt after the success of a
   * job that started after the first such nack. A job that has used an attempt, or was a dead letter,
   * is known to be bad.
   */
  excuses(job: QueueDelivery, now: number): boolean {
    if (job.attempts > 0) return false;
    if (job.inDoubtSince !== undefined) return !job.startedAfterSuccess;
    if (job.operationId !== null && !job.isResend) return false;
    // Another process's clock may be ahead, but the successes that are known now came earlier.
    job.inDoubtSince = Math.max(now, this.streak.workedAt);
    this.streak.doubtedAt = Math.max(this.streak.doubtedAt, job.inDoubtSince);
    return true;
  }

  succeeded({ startedAt }: Delivery, { now, mono }: Moment): void {
    this.streak.succeeded(now, now - (mono - startedAt));
    this.follow(mono);
  }

  /** Notes a success of a member on Kafka. It says nothing about failures after its start. */
  workedAt(at: number, mono: number): void {
    this.streak.merge({ succeededAt: at, workedAt: at, jobs: [], outage: null, lastFailure: null });
    this.follow(mono);
  }

  /** Whether it should be compared with the stored streak. Otherwise that would change nothing. */
  needsSharing(now: number): boolean {
    const { error, succeededAt, workedAt, doubtedAt } = this.streak;
    if (this.mergedAt === -Infinity || awaitsSuccess(workedAt, doubtedAt)) return true;
    return error !== undefined || now - succeededAt < SHARE_SUCCESS_MS;
  }

  /** Whether another process may have opened it meanwhile. */
  mayBeOutdated(mono: number): boolean {
    return !this.isOpen && mono - this.mergedAt > OUTDATED_AFTER_MS;
  }

  /** Call it for a new partition, whose former owner may have stored an outage. */
  outdate(): void {
    this.mergedAt = -Infinity;
  }

  /** Takes the stored streak. @returns the one to store in its place, if this process has news */
  merge(stored: StoredStreak | undefined, mono: number): StoredStreak | undefined {
    if (stored) this.streak.merge(stored);
    this.mergedAt = mono;
    this.follow(mono);
    const own = this.streak.toStored();
    // A working queue costs no writes.
    const isNeeded = awaitsSuccess(stored?.workedAt ?? 0, own.doubtedAt);
    if (!own.lastFailure && !stored?.lastFailure && !isNeeded) return undefined;
    return isDeepStrictEqual(own, stored) ? undefined : own;
  }

  private follow(mono: number): void {
    if (this.isOpen === this.openedAt < Infinity) return;
    const wasDown = this.isDown(mono);
    this.openedAt = this.isOpen ? mono : Infinity;
    this.wantsNewest = true;
    if (this.isOpen) this.probes.failed(mono);
    else this.probes.succeeded();
    if (wasDown) this.onRecovered();
  }
}
