import type { Delivery } from '#engine/core/delivery.js';
import type { Lane } from '#engine/core/lane.js';

/**
 * How many failed deliveries are remembered. More failures in a row would have opened the breaker,
 * unless they are known bad events.
 */
const MOST_SUSPECTS = 100;
/** A retry that is due within this time is not brought forward. */
const SOON_MS = 10_000;

/**
 * The deliveries of an ordered webhook that have failed since its last success, perhaps only
 * because the receiver was down. They stay in memory, so that they can serve as probes for the
 * breaker, and can be retried before they are due once the receiver works again. Pure.
 */
export class OutageSuspects<Owned extends { readonly lane: Lane }> {
  private readonly all = new Map<Delivery, { owned: Owned; isRefused: boolean }>();

  has(delivery: Delivery): boolean {
    return this.all.has(delivery);
  }

  /**
   * Remembers a failed delivery if it has an ordering key, whose later events it may block.
   * @param isRefused whether the receiver was up and found fault with the event, so that an early
   *   retry would not help
   */
  add(owned: Owned, delivery: Delivery, isRefused = false): void {
    if (delivery.orderKey === null || delivery.attempts === 0) return;
    this.all.set(delivery, { owned, isRefused });
    if (this.all.size > MOST_SUSPECTS) this.all.delete(this.all.keys().next().value!);
  }

  /** Forgets the deliveries of a lane that has closed. */
  removeLane(closed: Owned): void {
    for (const [delivery, { owned }] of this.all) if (owned === closed) this.all.delete(delivery);
  }

  /**
   * Call this when the receiver works again. Each delivery gets one retry before it is due, unless
   * the receiver had refused it or it is due soon anyway.
   * @returns the lanes of all remembered deliveries, which the caller must mark as changed
   */
  release(now: number): ReadonlySet<Owned> {
    const changed = new Set<Owned>();
    for (const [delivery, { owned, isRefused }] of this.all) {
      changed.add(owned);
      if (!isRefused && delivery.startsAt > now + SOON_MS)
        owned.lane.outcomes.retryEarly(now, [delivery]);
    }
    return changed;
  }
}
