import type { Delivery } from '#engine/core/delivery.js';
import type { Lane } from '#engine/core/lane.js';

/** More failures in a row open the breaker, unless they are known bad events. */
const MOST_SUSPECTS = 100;
/** A retry that is due this soon needs no early one. */
const SOON_MS = 10_000;

/**
 * The retries of an ordered webhook that have failed since its last success, perhaps only because
 * the receiver was down. They stay in memory, as probes and for an early retry. Pure.
 */
export class OutageSuspects<Owned extends { readonly lane: Lane }> {
  private readonly all = new Map<Delivery, { owned: Owned; isRefused: boolean }>();

  has(delivery: Delivery): boolean {
    return this.all.has(delivery);
  }

  /** @param isRefused whether the receiver was up, and found fault with the event */
  add(owned: Owned, delivery: Delivery, isRefused = false): void {
    if (delivery.orderKey === null || delivery.attempts === 0) return;
    this.all.set(delivery, { owned, isRefused });
    if (this.all.size > MOST_SUSPECTS) this.all.delete(this.all.keys().next().value!);
  }

  /** Forgets those of a lane that has closed. */
  removeLane(closed: Owned): void {
    for (const [delivery, { owned }] of this.all) if (owned === closed) this.all.delete(delivery);
  }

  /** The receiver works, so each waiting key gets one early retry. @returns the changed lanes */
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
