/**
 * A bucket holds one token, plus the tokens of this many milliseconds. So a timer that is late by
 * less than this does not lower the rate.
 */
export const BURST_MS = 100;

/**
 * Limits how many attempts start per second, with a token bucket. By default the bucket starts
 * empty, so that restarts and changes of owner never add up to more than the rate. Pure: the caller
 * passes monotonic milliseconds.
 */
export class RateLimit {
  /** The rate in tokens per millisecond, or null if there is no limit. */
  private perMs: number | null = null;

  /** @param tokens attempts that could start at once at the time `at` */
  constructor(
    private at: number,
    private readonly burstMs = BURST_MS,
    private tokens = 0,
  ) {}

  /** When the next attempt may start. The passing of time alone does not change this value. */
  get nextAt(): number {
    return this.hasTokensAt(1);
  }

  /**
   * When this many attempts may start together. Infinity if the bucket cannot hold that many
   * tokens.
   */
  hasTokensAt(count: number): number {
    if (this.perMs === null) return -Infinity;
    if (count > 1 + this.perMs * this.burstMs) return Infinity;
    return this.tokens >= count ? this.at : this.at + (count - this.tokens) / this.perMs;
  }

  /**
   * Whether more time would add no tokens. Until then, the subscriber must stay in memory, or it
   * would forget the tokens that it has spent.
   */
  isFull(now: number): boolean {
    return this.hasTokensAt(1 + (this.perMs ?? 0) * this.burstMs) <= now;
  }

  /** @param perSecond the new rate, or null for no limit */
  setRate(perSecond: number | null, now: number): void {
    const perMs = perSecond === null ? null : perSecond / 1_000;
    if (perMs === this.perMs) return;
    // The setting may have changed at any time since `at`. The lower rate exceeds neither limit.
    this.fill(now, Math.min(perMs ?? 0, this.perMs ?? 0));
    this.perMs = perMs;
  }

  /** Takes a token for an attempt that starts. Call this at `nextAt` or later. */
  started(now: number): void {
    if (this.perMs === null) return;
    this.fill(now, this.perMs);
    this.tokens -= 1;
  }

  /**
   * Puts an unused token back, unless the bucket has had time to replace it. A later refund would
   * allow a burst.
   */
  refund(startedAt: number, now: number): void {
    if (this.perMs !== null && (now - startedAt) * this.perMs < 1) this.tokens += 1;
  }

  /**
   * Drops the saved tokens when this process gains a partition, because the former owner may have
   * used the rate until `now`.
   */
  empty(now: number): void {
    this.tokens = 0;
    this.at = now;
  }

  private fill(now: number, perMs: number): void {
    const burst = 1 + perMs * this.burstMs;
    this.tokens = Math.min(burst, this.tokens + (now - this.at) * perMs);
    this.at = now;
  }
}
