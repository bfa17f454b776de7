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
 * With these statuses, a receiver that is up refuses one event. Others can mean an outage: a proxy
 * without a route answers 404, and a receiver with the wrong secret often 400.
 */
export const refusalStatuses: ReadonlySet<unknown> = new Set([409, 413, 422]);

/** `closed`: sends everything. `open`: sends nothing. `probing`: waits for a probe's result. */
export type BreakerState = 'closed' | 'open' | 'probing';

/**
 * A subscription's circuit breaker. It opens after several failures in a row and allows one probe
 * after a pause. A successful probe closes it; a failed one doubles the pause. Failures while it is
 * not closed use up no attempts. Pure: the caller passes monotonic milliseconds.
 */
export class Breaker {
  private failures = 0;
  private backoffMs: number;
  private current: BreakerState = 'closed';
  private probeAt = 0;
  private hasSucceeded = false;
  private refusals = 0;

  /** @param mostRefusals so many refusals in a row do not count as failures */
  constructor(
    private readonly options: BreakerOptions = defaultBreakerOptions,
    private readonly mostRefusals = 0,
  ) {
    this.backoffMs = options.firstBackoffMs;
  }

  get state(): BreakerState {
    return this.current;
  }

  /** Whether it is closed, and has counted no failure since the last success. */
  get isClear(): boolean {
    return this.current === 'closed' && this.failures === 0;
  }

  /** When the next probe may start; undefined unless open. */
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

  /** The probe ended without a result that says anything about the receiver. */
  probeAbandoned(): void {
    if (this.current === 'probing') this.current = 'open';
  }

  /** Opens because a former owner's breaker was open, unless this one has seen a success. */
  restoreOpen(): void {
    if (this.current === 'closed' && !this.hasSucceeded) this.current = 'open';
  }

  /**
   * Closes for further refused events in a row, because good ones may wait behind them. The pause
   * keeps growing, so a receiver that refuses everything is still slowed down.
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

  /** Whether the breaker would be open after `failed`. */
  opensAt(isRefusal: boolean): boolean {
    if (this.current !== 'closed') return true;
    return !this.tolerates(isRefusal) && this.failures + 1 >= this.options.failures;
  }

  private tolerates(isRefusal: boolean): boolean {
    return isRefusal && this.current === 'closed' && this.refusals < this.mostRefusals;
  }

  /** Records a failed attempt. */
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
 * Helps a breaker to tell bad events from a receiver that is down (docs/design/engine.md). Pure.
 */
export class ProbeSearch {
  private accepted = 0;
  private newestTurn = true;
  /** How many events the receiver had accepted when each delivery first failed. */
  private readonly acceptedBefore = new WeakMap<Delivery, number>();
  /** The offset of each lane's last probe with its newest event, to avoid choosing it twice. */
  private readonly tried = new WeakMap<Lane, number>();
  /** Each tenant's failures in a row, and the accepted events when they could open the breaker. */
  private tenants: Map<string | undefined, { failures: number; accepted: number }> | undefined;

  succeeded(tenant?: string): void {
    this.tenants?.delete(tenant);
    this.accepted += 1;
    this.newestTurn = true;
  }

  /**
   * Records a failure.
   * @returns whether an event was accepted since this delivery first failed, or since its tenant has
   *   only failures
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

  /** Makes the next `takeNewest` return undefined, so that the probe can be a retry. */
  passTurn(): void {
    this.newestTurn = false;
  }

  /**
   * Takes a lane's newest event as the next probe; undefined: the lanes take turns as usual. At
   * most every second probe is a newest event, because the new events may be the bad ones.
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
