import type { Delivery } from '#engine/core/delivery.js';
import type { LaneChanges } from '#engine/core/lane/lane-journal.js';
import type { LaneParts } from '#engine/core/lane/lane-parts.js';
import type { LaneRule } from '#engine/core/lane/lane-rules.js';
import type { GroupedEvent } from '#engine/core/order-key.js';
import type { LaneOverflow } from '#engine/core/overflow/lane-overflow.js';
import { QueueDelivery } from './queue-delivery.js';

type Position = Pick<Delivery, 'topicId' | 'offset'>;

/** Ends jobs that are acknowledged or cancelled before their lane has read them. Pure. */
export class UnreadEnds implements LaneRule {
  /** They stay here until their `done` rows are stored. */
  private readonly acknowledged = new Set<Delivery>();

  constructor(
    private readonly parts: LaneParts,
    private readonly overflow: LaneOverflow,
    private readonly topicId: string,
  ) {}

  /**
   * Whether such an end is not stored yet. The next job of its key has to wait for the checkpoint,
   * but the key is unknown, so all jobs wait.
   */
  get stopsAll(): boolean {
    return this.acknowledged.size > 0;
  }

  /** How many jobs have ended that the lane still has to pass in the log. */
  get count(): number {
    return Math.max(this.parts.journal.doneCount, this.overflow.exceptions);
  }

  /**
   * Whether the lane has yet to read an event that has no delivery in memory. A late ack or a
   * cancellation needs this to tell an unread job from one that has ended or was evicted.
   * @param event its tenant and key. Without them, an event that a limit has left in the log, in an
   *   overflow range, counts as settled.
   */
  waitsInLog({ topicId, offset }: Position, liveOffset: number, event?: GroupedEvent): boolean {
    if (topicId !== this.topicId) return false;
    return (
      (event && this.overflow.has(event)) || !this.parts.contents.isSettled(offset, liveOffset)
    );
  }

  /**
   * Cancels a job whose event the lane has not read yet. As in `settle`, the event gets a
   * `done` row, so the lane skips it later.
   */
  cancel(position: Position, event?: GroupedEvent): void {
    this.parts.journal.outcome(this.settle(position.offset, event), 'cancelled');
    this.parts.journal.endedEarly(position, 'cancelled');
  }

  /**
   * Applies a late ack of an event that the lane has not read yet, for example after a change of
   * owner. The event gets a `done` row, so the lane skips it later.
   */
  settle(offset: number, event?: GroupedEvent): QueueDelivery {
    const delivery = new QueueDelivery({
      topicId: this.topicId,
      offset,
      recordKey: null,
      tenant: event?.tenant,
      ordered: false,
      readAt: 0,
    });
    delivery.acknowledge();
    this.acknowledged.add(delivery);
    this.overflow.exclude(offset, event);
    this.parts.contents.deliveries.add(delivery);
    this.parts.rows.keep(delivery);
    return delivery;
  }

  /** Forgets an end, because it is stored or because a resend replaces it. */
  forget(delivery: Delivery): void {
    this.acknowledged.delete(delivery);
    this.parts.contents.forget(delivery);
  }

  stored({ written }: LaneChanges): void {
    for (const delivery of written) {
      if (delivery.state !== 'acknowledged') continue;
      this.forget(delivery);
      this.parts.journal.end(delivery);
      this.parts.contents.leaveToRow(delivery);
    }
  }
}
