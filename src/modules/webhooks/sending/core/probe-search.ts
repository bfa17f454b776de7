import { defaultBreakerOptions } from '#engine/core/breaker.js';
import type { Delivery } from '#engine/core/delivery.js';
import type { Lane } from '#engine/core/lane.js';

const MOST_TENANTS = 1_000;

/**
 * Helps a breaker to tell bad events from a receiver that is down. Only an accepted event shows the
 * difference, so this class picks new events as probes, and tracks whether the receiver has
 * accepted anything since an event failed (docs/design/engine.md). Pure.
 */
export class ProbeSearch {
  private accepted = 0;
  private newestTurn = true;
  /**
   * For each delivery, how many events the receiver had accepted at its latest failure while its
   * `attempts` was still 0. A delivery that was restored with used attempts has no entry.
   */
  private readonly acceptedBefore = new WeakMap<Delivery, number>();
  /**
   * For each lane, the offset of the newest event last used as a probe, so it is not used twice.
   */
  private readonly tried = new WeakMap<Lane, number>();
  /**
   * For each tenant: its failures in a row, and how many events the receiver had accepted when
   * those failures became enough to open the breaker.
   */
  private tenants: Map<string | undefined, { failures: number; accepted: number }> | undefined;

  succeeded(tenant?: string): void {
    this.tenants?.delete(tenant);
    this.accepted += 1;
    this.newestTurn = true;
  }

  /**
   * Records a failure, and tells whether the receiver seems to work for other events. If so, a
   * rejection is blamed on the event and does not count for the breaker.
   * @returns whether the receiver has accepted an event since the delivery's baseline, or since its
   *   tenant reached enough failures in a row to open the breaker. Every failure while `attempts`
   *   is 0 resets the baseline. For a delivery that was restored with used attempts, the baseline
   *   is 0, so any event that this object has seen accepted counts.
   */
  failed(delivery: Delivery): boolean {
    if (delivery.attempts === 0) this.acceptedBefore.set(delivery, this.accepted);
    const since = Math.min(this.acceptedBefore.get(delivery) ?? 0, this.countFor(delivery));
    return this.accepted > since;
  }

  private countFor({ tenant }: Delivery): number {
    if (tenant === undefined) return Infinity;
    if (this.tenants === undefined || this.tenants.size > MOST_TENANTS) this.tenants = new Map();
    const run = this.tenants.getOrInsert(tenant, { failures: 0, accepted: Infinity });
    if ((run.failures += 1) === defaultBreakerOptions.failures) run.accepted = this.accepted;
    return run.accepted;
  }

  /**
   * Makes the next `takeNewest` return undefined, so that the next probe can be a retry, such as
   * one that a user has just requested.
   */
  passTurn(): void {
    this.newestTurn = false;
  }

  /**
   * Takes the newest event of a random lane as the next probe. Returns undefined if the probe
   * should be chosen in the usual round-robin among the lanes. At most every second probe is a
   * newest event, because the new events may be the bad ones.
   * @param random 0 to 1
   */
  takeNewest<Owned extends { readonly lane: Lane; readonly mayDeliver: boolean }>(
    lanes: Iterable<Owned>,
    random: number,
  ): { owned: Owned; delivery: Delivery } | undefined {
    const untried = [...lanes].filter(
      ({ lane, mayDeliver }) =>
        mayDeliver && lane.newestOffset !== undefined && lane.newestOffset !== this.tried.get(lane),
    );
    const chosen = this.newestTurn ? untried[Math.floor(random * untried.length)] : undefined;
    if (chosen) this.tried.set(chosen.lane, chosen.lane.newestOffset!);
    this.newestTurn = chosen === undefined;
    return chosen && { owned: chosen, delivery: chosen.lane.takeNewest()! };
  }
}
