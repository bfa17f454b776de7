import type { AttemptFault, GapReason } from '#model/deliveries/delivery-shapes.js';
import { OF_LANE, type EarlyCause, type KeptRecord } from '../checkpoint.js';
import { topicIdOf, type Delivery } from '../delivery.js';
import type { BackoffWithEnd } from '../retry-schedule.js';
import type { LaneContents } from './lane-contents.js';
import type { LaneJournal } from './lane-journal.js';
import type { LaneOrder } from './lane-order.js';
import type { LanePosition } from './lane-position.js';
import type { LaneReading } from './lane-reading.js';
import type { LaneRows } from './lane-rows.js';
import type { LaneRules } from './lane-rules.js';

/**
 * Applies the results of attempts to a lane's deliveries, and schedules their retries. A delivery's
 * "row" is its pending record in Postgres. Pure.
 */
export class LaneOutcomes {
  constructor(
    private readonly rules: LaneRules,
    private readonly position: LanePosition,
    private readonly order: LaneOrder,
    private readonly journal: LaneJournal,
    private readonly rows: LaneRows,
    private readonly contents: LaneContents,
    private readonly reading: LaneReading,
    private readonly now: () => number | null,
  ) {}

  delivered(delivery: Delivery): void {
    if (delivery.state === 'finished') return;
    const { operationId } = delivery;
    if (operationId !== null) this.journal.step({ operationId, delivered: 1, failed: 0 });
    this.order.retryTurns.succeeded(delivery);
    this.contents.close(delivery);
  }

  /** Ends a cancelled or superseded delivery. Call `LaneOrder.withdraw` first. */
  endEarly(delivery: Delivery, cause: EarlyCause): void {
    if (delivery.state === 'finished') return;
    this.journal.endedEarly({ topicId: topicIdOf(delivery), offset: delivery.offset }, cause);
    this.journal.outcome(delivery, cause);
    this.endRequestedRetries([delivery]);
    this.countFailure(delivery);
    this.contents.close(delivery);
  }

  /**
   * Returns a running delivery to the lane without counting its attempt. Without a row, it goes to
   * the front of the ready deliveries. With a row, it waits until `due`.
   * @param keepsSequence whether it is due now, and returns to its former position among the ready
   *   deliveries even if it has a row
   */
  putBack(delivery: Delivery, due: number, keepsSequence = false): void {
    if (delivery.state !== 'running') return;
    const isEarly = delivery.isEarly(due);
    // An early retry (see `retryEarly`) moves behind the other early retries. For a cancelled
    // attempt, the caller passes the delivery's own `due`, so that `earlyAt` stays as it is.
    if (isEarly) delivery.earlyAt = due;
    else if (due !== delivery.due) delivery.earlyAt = null;
    const waitsUntil = delivery.isRequestedAttempt || isEarly ? (delivery.due ?? due) : due;
    if (delivery.requestedRetry?.state === 'running') delivery.setRetryState('requested');
    if (!this.rows.has(delivery)) return this.order.putFirst(delivery);
    if (waitsUntil !== delivery.due) delivery.reschedule(waitsUntil, this.now());
    // While the row budget is used up, a ready delivery without a row cannot start. Deliveries with
    // rows must not queue behind it, or they could never end and free the budget.
    if (!keepsSequence || this.rows.full) return this.order.wait(delivery, waitsUntil);
    this.order.putFirst(delivery);
  }

  /** Records a failure and schedules the retry. @param counts whether it uses up an attempt */
  retry(delivery: Delivery, backoff: BackoffWithEnd, error: AttemptFault, counts = true): void {
    if (delivery.state === 'finished') return;
    this.fail(delivery, counts);
    delivery.error = error;
    delivery.beginBackoff(backoff, this.now());
    this.waitWithKey(delivery, backoff.due);
  }

  /**
   * Makes a running job wait until `due`, because its worker has asked to get it again later. It
   * waits like a retry, but no failure is counted and no `backoff` is set.
   */
  snooze(delivery: Delivery, due: number): void {
    this.fail(delivery, false);
    delivery.reschedule(due, this.now());
    this.waitWithKey(delivery, due);
  }

  private waitWithKey(delivery: Delivery, due: number): void {
    const line = this.order.lines.around(delivery);
    if (delivery.requestedRetry?.state === 'running') this.endRequestedRetries(line);
    this.order.wait(delivery, due);
    this.rows.keep(delivery);
    for (const each of line) this.rows.keepBlocked(each);
  }

  /**
   * Makes a running or withdrawn delivery a dead letter. Its Kafka record must be in memory or in
   * its row.
   * @param counts true if an attempt has just failed, false if the event is refused without an
   *   attempt
   */
  deadLetter(delivery: Delivery, error: AttemptFault, counts = true): void {
    if (delivery.state === 'finished') return;
    this.fail(delivery, counts);
    delivery.deadLetter(error);
    this.journal.outcome(delivery, 'dead');
    this.order.limits.release(delivery);
    this.countFailure(delivery);
    this.rows.keep(delivery);
  }

  /** Makes a waiting delivery a dead letter with this record, without an attempt. */
  giveUp(delivery: Delivery, record: KeptRecord, error: AttemptFault): void {
    this.order.withdraw(delivery);
    delivery.load(record);
    this.deadLetter(delivery, error, false);
  }

  /**
   * Gives up on an event whose Kafka record is in neither its row nor the log. That is a gap, unless
   * compaction has removed it in favour of a newer record.
   */
  skipAsGap(delivery: Delivery, reason: GapReason | 'compacted', liveOffset: number): void {
    if (delivery.state === 'finished') return;
    const isReadAgain = this.contents.withoutRow.has(delivery) && !this.rows.has(delivery);
    if (delivery.unloaded !== null && delivery.leased === 'never' && isReadAgain) {
      // Thousands of events may have left the log with this event, so the lane reads that part
      // again. The reader then records one gap for all of them, and none for compacted records.
      this.order.putFirst(delivery);
      return this.reading.goBehind(this.position.reason ?? 'full', liveOffset);
    }
    const { topicId, offset } = delivery;
    if (reason !== 'compacted') this.journal.gap({ reason, topicId, from: offset, to: offset + 1 });
    this.endRequestedRetries([delivery]);
    this.countFailure(delivery);
    this.contents.close(delivery);
  }

  /**
   * Starts a retry that a user has requested. It does nothing for an event without a delivery in
   * memory, which is either settled or not read yet.
   * @param position the position of an event, or `OF_LANE` for a request to the whole lane
   */
  retryNow(position: Pick<Delivery, 'topicId' | 'offset'>, operationId: string): void {
    if (position.offset === OF_LANE.offset) return this.journal.retryFailed(position, operationId);
    const delivery = this.contents.deliveries.find(position);
    if (delivery === undefined || delivery.requestedRetry?.operationId === operationId) return;
    delivery.requestedRetry = { operationId, state: 'requested' };
    if (delivery.state === 'scheduled') this.order.wait(delivery, delivery.due ?? 0);
  }

  /**
   * Gives waiting retries one extra attempt before their due time, though not before their
   * Retry-After. A subscriber uses this after an outage has blocked its keys: to have events for
   * probes, and to recover without waiting for long backoffs. If that attempt fails, `retryFailed`
   * makes the delivery wait for its original due time.
   */
  retryEarly(now: number, deliveries: Iterable<Delivery> = this.contents.deliveries): void {
    for (const delivery of deliveries) {
      const { state, isRetry, earlyAt, due, backoff } = delivery;
      if (state !== 'scheduled' || !isRetry || earlyAt !== null) continue;
      if (due === null || due <= now) continue;
      delivery.earlyAt = Math.max(now, backoff?.notBefore ?? 0);
      this.order.wait(delivery, due);
    }
  }

  /**
   * Records the failure of a retry that ran ahead of its schedule, on request or through
   * `retryEarly`. It uses up no attempt, and only a Retry-After (`notBefore`) moves the due time.
   */
  retryFailed(delivery: Delivery, notBefore: number | null, error: AttemptFault): void {
    if (delivery.state === 'finished') return;
    const { due, backoff } = delivery;
    delivery.error = error;
    if (backoff !== null && notBefore !== null) {
      delivery.backoff = { ...backoff, notBefore: Math.max(notBefore, backoff.notBefore ?? 0) };
    }
    const wasEarly = typeof delivery.earlyAt === 'number' && !delivery.isRequestedAttempt;
    delivery.earlyAt = wasEarly ? 'used' : null;
    if (!wasEarly) this.endRequestedRetries(this.order.lines.around(delivery));
    this.order.wait(delivery, Math.max(due ?? 0, notBefore ?? 0));
    this.rows.keep(delivery);
  }

  /**
   * Cancels the retries that users have requested, because the receiver accepts nothing. The
   * deliveries keep their scheduled retries.
   */
  giveUpRetries(): void {
    for (const delivery of this.contents.deliveries) {
      if (!delivery.isRequested) continue;
      this.endRequestedRetries([delivery]);
      if (delivery.state === 'scheduled') this.order.wait(delivery, delivery.due ?? 0);
    }
  }

  /** Moves the due times of waiting retries after the subscription's retry schedule has changed. */
  reschedule(): void {
    for (const delivery of this.contents.deliveries) {
      const due = this.contents.dueOf(delivery);
      if (due === delivery.due || due === null) continue;
      if (delivery.state === 'scheduled') this.order.wait(delivery, due);
      else delivery.reschedule(due);
    }
  }

  /**
   * Postpones retries by the time for which the subscription was paused. Leases, debounce times and
   * delays before a first attempt do not move.
   */
  postponeRetries(byMs: number): void {
    this.journal.shift(byMs);
    for (const delivery of this.contents.deliveries) {
      if (delivery.backoff === null || delivery.due === null) continue;
      delivery.postponeRetry(byMs);
      if (delivery.state === 'scheduled') this.order.wait(delivery, delivery.due + byMs);
    }
  }

  private fail(delivery: Delivery, counts: boolean): void {
    if (counts) {
      this.order.retryTurns.failed(delivery);
      delivery.attempts += 1;
    }
    for (const rule of this.rules.all) rule.failed?.(delivery, counts);
  }

  /** Closes users' requests to retry these deliveries now, and reports them as not delivered. */
  private endRequestedRetries(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      const { requestedRetry } = delivery;
      if (requestedRetry === null || requestedRetry.state === 'finished') continue;
      this.journal.retryFailed(delivery, requestedRetry.operationId);
      delivery.setRetryState('finished');
    }
  }

  private countFailure({ operationId }: Delivery): void {
    if (operationId !== null) this.journal.step({ operationId, delivered: 0, failed: 1 });
  }
}
