import type { EndedLease, LeaseId } from '#engine/core/checkpoint.js';
import type { LaneDelays } from '#engine/core/delays/lane-delays.js';
import type { LaneSetup } from '#engine/core/lane.js';
import type { LaneChanges } from '#engine/core/lane/lane-journal.js';
import type { LaneParts } from '#engine/core/lane/lane-parts.js';
import type { LaneRule } from '#engine/core/lane/lane-rules.js';
import { LeaseEnds } from './lease-ends.js';
import { ofQueue, type QueueDelivery } from './queue-delivery.js';
import { YoungLeases } from './young-leases.js';

/** Larger records do not stay in memory while they are leased or delayed. */
export const SMALL_BYTES = 2_048;

/** Starts and ends the leases of a queue's lane, and tells each checkpoint what to store of them. Pure. */
export class RunningLeases implements LaneRule {
  readonly ends = new LeaseEnds();
  readonly young: YoungLeases;

  constructor(
    private readonly parts: LaneParts,
    private readonly delays: LaneDelays,
    private readonly options: LaneSetup,
  ) {
    this.young = new YoungLeases(parts, options);
  }

  /** The jobs that were leased together with an earlier job of their key. */
  get followers(): QueueDelivery[] {
    return this.ends.filter(({ lease }) => lease?.follows === true);
  }

  /**
   * Starts or extends the lease of a delivery that is `running`. `now` is in Unix milliseconds.
   */
  start(delivery: QueueDelivery, id: LeaseId, now: number, forMs: number): void {
    const until = now + forMs;
    const followsNack = delivery.endedLease?.by === 'nack';
    delivery.setLease(id, until, now);
    this.ends.set(delivery, until);
    this.parts.order.limits.occupy(delivery);
    this.young.started(delivery, followsNack);
    this.unloadLarge(delivery);
  }

  setProgress(delivery: QueueDelivery, progress: string): void {
    delivery.setProgress(progress);
    this.parts.rows.keep(delivery);
  }

  /**
   * Gives each leased job a row in `pending_records`. Call it before the partition moves to another
   * process, which can learn of the leases only from Postgres.
   */
  storeAll(): void {
    this.young.storeRetries(Infinity);
    for (const each of this.ends.filter(({ rowState }) => rowState === 'none'))
      this.parts.rows.keep(each);
  }

  /**
   * Ends one lease that has expired, and returns its job, or undefined if no lease has expired. The
   * caller decides whether the job is retried, released or made a dead letter.
   */
  takeExpired(now: number): QueueDelivery | undefined {
    const delivery = this.ends.take(now);
    if (delivery === undefined) return undefined;
    delivery.endLease();
    this.young.ended(delivery);
    return delivery;
  }

  /**
   * Makes a waiting delivery `running` again, with the attempt and expiry counts that it had
   * before its lease ended. The caller can then apply a worker's late `extend` or `nack` as usual.
   */
  undoEnd(delivery: QueueDelivery, ended: EndedLease): void {
    this.delays.dismiss(delivery);
    this.parts.order.resume(delivery);
    delivery.undoEnd(ended);
  }

  /**
   * Ends a job's lease, or takes a waiting job out of the lane's order. This is the first step of
   * settling it: the caller must then finish the job, schedule it again or renew its lease.
   */
  withdraw(delivery: QueueDelivery): void {
    this.ends.delete(delivery);
    this.young.ended(delivery);
    if (delivery.lease === null) this.delays.dismiss(delivery);
    if (delivery.isMoving) this.delays.stopMoving(delivery);
    delivery.endLease();
    this.parts.order.withdraw(delivery);
  }

  /** Continues a lease that a former owner has stored. Its job must be waiting. */
  resume(delivery: QueueDelivery, id: LeaseId, until: number | null): void {
    this.parts.order.resume(delivery);
    delivery.setLease(id, until);
    this.ends.set(delivery, until ?? 0);
    this.parts.order.limits.occupy(delivery);
  }

  unloadLarge(delivery: QueueDelivery): void {
    if (delivery.bytes <= SMALL_BYTES) return;
    this.parts.order.unload(delivery, delivery.summary ?? this.options.summarise(delivery));
  }

  collect(changes: LaneChanges): LaneChanges {
    for (const [index, delivery] of changes.written.entries())
      Object.assign(changes.writes[index]!, ofQueue(delivery).storedLeases);
    return this.young.collect(changes, this.ends);
  }
}
