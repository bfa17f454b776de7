import type { Delivery } from '#engine/core/delivery.js';
import type { Lane } from '#engine/core/lane.js';

/** Settings of a breaker. */
export interface BreakerOptions {
  /** Failures in a row that open the breaker. */
  readonly failures: number;
  readonly firstBackoffMs: number;
  readonly longestBackoffMs: number;
}

const defaultBreakerOptions: BreakerOptions = {
  failures: 20,
  firstBackoffMs: 1_000,
  longestBackoffMs: 60_000,
};

/**
 * With these statuses, a receiver that is up refuses one particular event. Other statuses can mean
 * an outage: a proxy without a route answers 404, and a receiver with the wrong secret often 400.
 */
export const refusalStatuses: ReadonlySet<unknown> = new Set([409, 413, 422]);

/** `closed`: sends everything. `open`: sends nothing. `probing`: waits for a probe's result. */
export type BreakerState = 'closed' | 'open' | 'probing';

/**
 * A subscription's circuit breaker. It opens after several failures in a row. After a backoff it
 * allows one probe: a single attempt that tests the receiver. A successful probe closes the
 * breaker, and a failed one doubles the backoff. Failures while the breaker is not closed use up
 * none of an event's attempts. Pure: the caller passes monotonic milliseconds.
 */
export class Breaker {
  private failures = 0;
  private backoffMs: number;
  private current: BreakerState = 'closed';
  private probeAt = 0;
  private hasSucceeded = false;
  private refusals = 0;

  /**
   * @param mostRefusals how many refusals in a row (see `refusalStatuses`) do not count as failures
   */
  constructor(
    private readonly options: BreakerOptions = defaultBreakerOptions,
    private readonly mostRefusals = 0,
  ) {
    this.backoffMs = options.firstBackoffMs;
  }

  get state(): BreakerState {
    return this.current;
  }

  /**
   * Whether the breaker is closed, and has counted no failure since the last success. Otherwise its
   * subscriber must stay in memory, because a new breaker would forget the failures.
   */
  get isClear(): boolean {
    return this.current === 'closed' && this.failures === 0;
  }

  /** When the next probe may start. Undefined unless the breaker is open. */
  get nextProbeAt(): number | undefined {
    return this.current === 'open' ? this.probeAt : undefined;
  }

  /** Whether an attempt may start. If the breaker is open, that attempt is the probe. */
  allows(now: number): boolean {
    return this.current === 'closed' || (this.current === 'open' && now >= this.probeAt);
  }

  probeNow(): void {
    this.probeAt = 0;
  }

  /** Records the start of an attempt. If the breaker is open, the attempt is the probe. */
  started(): void {
    if (this.current === 'open') this.current = 'probing';
  }

  /**
   * Allows another probe without a longer backoff. Call it if the running probe can say nothing
   * about the receiver, for example because it was never sent.
   */
  probeAbandoned(): void {
    if (this.current === 'probing') this.current = 'open';
  }

  /**
   * Opens the breaker because the process that owned a partition before had its breaker open. Does
   * nothing if this process has had a success, which shows that the receiver works.
   */
  restoreOpen(): void {
    if (this.current === 'closed' && !this.hasSucceeded) this.current = 'open';
  }

  /**
   * Closes the breaker and allows another series of refused events, because good events may wait
   * behind them. The backoff is not reset, so a receiver that refuses everything is still slowed
   * down.
   */
  tolerate(): void {
    this.refusals = 0;
    this.current = 'closed';
  }

  succeeded(): void {
    this.refusals = 0;
    this.hasSucceeded = true;
    this.failures = 0;
    this.backoffMs = this.options.firstBackoffMs;
    this.current = 'closed';
  }

  /**
   * Whether the breaker would be open if `failed` were called now. The subscriber needs this to
   * classify a failure before it is counted.
   * @param isRefusal whether the failure has one of the `refusalStatuses`
   */
  opensAt(isRefusal: boolean): boolean {
    if (this.current !== 'closed') return true;
    return !this.tolerates(isRefusal) && this.failures + 1 >= this.options.failures;
  }

  private tolerates(isRefusal: boolean): boolean {
    return isRefusal && this.current === 'closed' && this.refusals < this.mostRefusals;
  }

  /**
   * Records a failed attempt, which may open the breaker.
   * @param isRefusal whether the failure has one of the `refusalStatuses`
   */
  failed(now: number, isRefusal = false): void {
    const opens = this.opensAt(isRefusal);
    if (this.tolerates(isRefusal)) this.refusals += 1;
    else this.failures += 1;
    if (!opens) return;
    if (this.current === 'probing') {
      this.backoffMs = Math.min(this.backoffMs * 2, this.options.longestBackoffMs);
    }
    // A late failure of an attempt from before the breaker opened must not postpone the probe.
    if (this.current !== 'open') this.probeAt = now + this.backoffMs;
    this.current = 'open';
  }
}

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
    const run = this.tenants.get(tenant) ?? { failures: 0, accepted: Infinity };
    this.tenants.set(tenant, run);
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
