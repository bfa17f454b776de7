import type { KeptRecord, ResultWrite } from '#engine/core/checkpoint.js';
import type { Delivery } from '#engine/core/delivery.js';
import type { LaneParts } from '#engine/core/lane/lane-parts.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import type { AckResult } from '#model/deliveries/lease-shapes.js';
import { retryClock } from './job-states.js';
import { ofQueue, type QueueDelivery } from './queue-delivery.js';
import type { RunningLeases } from './running-leases.js';
import type { UniqueJobs } from './unique-jobs.js';

/** Ends the jobs of a queue's lane, or makes them wait again. It builds on `LaneOutcomes`. Pure. */
export class JobOutcomes {
  constructor(
    private readonly parts: LaneParts,
    private readonly leases: RunningLeases,
    private readonly unique: UniqueJobs,
    private readonly onRefused: () => void,
  ) {}

  /**
   * Ends an acknowledged delivery. The next job of its key waits until a checkpoint has stored
   * that.
   */
  ack(delivery: QueueDelivery): void {
    this.leases.withdraw(delivery);
    this.parts.outcomes.delivered(delivery);
  }

  /**
   * Cancels a job. A waiting job ends at once. A leased job is only marked, and blocks its key
   * until the lease ends. Otherwise the key's next job would run at the same time.
   */
  cancel(delivery: QueueDelivery): 'cancelled' | 'cancelling' {
    if (delivery.lease === null) {
      this.endCancelled(delivery);
      return 'cancelled';
    }
    delivery.setLease({ ...delivery.lease, cancelled: true });
    this.parts.rows.keep(delivery);
    return 'cancelling';
  }

  /** Like `ack`, but records the job as cancelled. */
  endCancelled(delivery: QueueDelivery): void {
    this.leases.withdraw(delivery);
    this.parts.outcomes.endEarly(delivery, 'cancelled');
  }

  /**
   * Returns a `running` delivery to the lane without counting an attempt: for example, its
   * worker released it, or its record could not be loaded. It normally gets its former position in
   * the order back, but a retry waits among the other due retries.
   * @param backoffMs how long the delivery waits after `due`, if it has a row
   */
  putBack(delivery: QueueDelivery, due: number, backoffMs = 0): void {
    if (delivery.state !== 'running') return;
    delivery.clearDue();
    delivery.backoff = null;
    this.parts.order.limits.stop(delivery, true);
    this.parts.outcomes.putBack(delivery, due + backoffMs, backoffMs === 0 && !delivery.isRetry);
    this.unique.entered(delivery);
    this.parts.rows.update(delivery);
  }

  /**
   * Schedules the job's next attempt for `backoffMs` from now.
   * @param counts whether the failure uses up an attempt
   * @param isChosen whether the worker has asked for this backoff, so that nothing may shorten it
   */
  retryAfter(
    delivery: QueueDelivery,
    backoffMs: number,
    now: number,
    error: AttemptFault,
    counts = true,
    isChosen = false,
  ): void {
    const due = retryClock(this.parts, now) + backoffMs;
    // The search for due rows returns a row without attempts as soon as `since` has passed. With an
    // earlier `since`, the job would be loaded and evicted from memory again and again.
    const since = counts ? due - backoffMs : due;
    this.parts.outcomes.retry(
      delivery,
      { since, notBefore: isChosen ? due : null, due },
      error,
      counts,
    );
    if (!counts) this.unique.entered(delivery);
  }

  /**
   * Makes the jobs in memory that wait after a nack due, because an outage may have caused it. A
   * delay that the worker has chosen stays. If such an early attempt fails, it does not count, and
   * the job waits for the rest of its backoff. So workers that come and go kill no job sooner.
   */
  retryEarly(now: number): void {
    const nacked = [...this.parts.contents.deliveries]
      .map(ofQueue)
      .filter(({ endedLease, unhandledSince }) => endedLease?.by === 'nack' && !unhandledSince);
    this.parts.outcomes.retryEarly(now, nacked);
  }

  /**
   * Makes a waiting or `running` job a dead letter before a worker gets it, for example because
   * its delay is invalid, or an operator rejects it. That does not count as an attempt, and gives its tenant and key their
   * rate-limit tokens back.
   * @param record the event's record, which the dead letter stores
   */
  refuse(delivery: QueueDelivery, record: KeptRecord, fault: AttemptFault): void {
    if (!delivery.isActive && !delivery.isMoving) return;
    this.parts.order.limits.stop(delivery, true);
    this.leases.withdraw(delivery);
    delivery.load(record);
    this.parts.outcomes.deadLetter(delivery, fault, false);
    this.onRefused();
  }

  storeResult(write: ResultWrite): void {
    this.parts.journal.result(write);
  }

  /**
   * Adds an ack's event for the queue's `outcomeTopic` to the next checkpoint. `LaneOutcomes` does
   * that for the other ways in which a job ends.
   */
  storeSuccess(delivery: Delivery, result: AckResult | null | undefined): void {
    this.parts.journal.outcome(delivery, 'delivered', result);
  }
}
