/** The facts about an ended attempt from which `ConcurrencyLimit` adapts. */
export interface EndedAttempt {
  readonly delivered: boolean;
  readonly tookMs: number;
  readonly timeoutMs: number;
  /** How many attempts were running when this one started, including itself. */
  readonly among: number;
  /** Whether another event waited only for the concurrency limit when the attempt ended. */
  readonly heldBack: boolean;
}

/** The throughput with all slots of a limit in use, measured over several rounds of attempts. */
interface Measured {
  readonly limit: number;
  /** Deliveries per millisecond. */
  readonly rate: number;
}

/** A measurement lasts at least this long, so that one stall of this process does not decide it. */
const MEASURED_MS = 250;
const MEASURED_ROUNDS = 2;
/** A doubled limit must raise the rate by this factor. Otherwise requests just queue elsewhere. */
const WORTHWHILE = 1.25;
/** The longest backoff after a trial that changed nothing, as a number of measurements. */
const LONGEST_BACKOFF = 64;

/**
 * Finds the concurrency limit that a receiver can make use of. Each trial doubles or halves the
 * limit, and the higher of the two limits is kept only if it delivers clearly more per second.
 * Comparing response times would mislead, because a busy process would mistake its own delay for a
 * slow receiver. The rate is derived from the duration of attempts (Little's law), so idle times do
 * not count. Pure.
 */
class LimitSearch {
  private attempts = 0;
  private delivered = 0;
  private busyMs = 0;
  /** The limit before the present trial, and what it delivered. */
  private before: Measured | undefined;
  private upwards = true;
  /** Measurements until the next trial. */
  private backoff = 0;
  private nextBackoff = 1;

  constructor(private readonly range: { readonly from: number; readonly to: number }) {}

  /**
   * Adds an ended attempt to the measurement of the present concurrency limit. Once that is
   * complete, it may begin or end a trial of a doubled or halved limit.
   * @returns the limit from now on
   */
  next(limit: number, attempt: EndedAttempt): number {
    const { among, heldBack } = attempt;
    const { from, to } = this.range;
    // Only an attempt that took the last free slot of the present limit shows what that limit does.
    if (from === to || among !== Math.floor(limit)) return limit;
    if (attempt.tookMs * 2 > attempt.timeoutMs && limit > from) {
      this.interrupt();
      return Math.max(from, limit / 2);
    }
    if (!heldBack) return limit;
    this.attempts += 1;
    this.busyMs += attempt.tookMs;
    if (attempt.delivered) this.delivered += 1;
    if (this.attempts < MEASURED_ROUNDS * limit || this.busyMs < MEASURED_MS * limit) return limit;
    const rate = (this.delivered * limit) / this.busyMs;
    const isSlow = (this.busyMs / this.attempts) * 4 > attempt.timeoutMs;
    this.forget();
    const best = this.conclude({ limit, rate });
    return best.limit === limit ? this.tryAnother(best, isSlow) : best.limit;
  }

  /** Ends the trial and delays the next one, because the limit was lowered for another reason. */
  interrupt(): void {
    this.forget();
    this.before = undefined;
    this.backoff = this.nextBackoff;
  }

  private forget(): void {
    this.attempts = this.delivered = this.busyMs = 0;
  }

  private rest(): void {
    this.backoff = this.nextBackoff;
    this.nextBackoff = Math.min(LONGEST_BACKOFF, this.nextBackoff * 2);
  }

  /** Ends the trial, if one is running. @returns the measurement of the better of the two limits */
  private conclude(now: Measured): Measured {
    const { before } = this;
    if (before === undefined) return now;
    this.before = undefined;
    const [low, high] = now.limit > before.limit ? [before, now] : [now, before];
    const best = high.rate >= low.rate * WORTHWHILE ? high : low;
    const { from, to } = this.range;
    if (best === now && best.limit > from && best.limit < to) {
      // The tried limit was better, so try a further step in that direction without a backoff.
      this.backoff = 0;
      this.nextBackoff = 1;
    } else {
      this.upwards = !this.upwards;
      this.rest();
    }
    return best;
  }

  /**
   * Begins a trial of a doubled or halved limit, unless the backoff between trials still lasts.
   * @param now the measurement of the present limit
   * @param isSlow whether attempts take over a quarter of their timeout, so the limit must not rise
   * @returns the limit to use next
   */
  private tryAnother(now: Measured, isSlow: boolean): number {
    if (this.backoff > 0) {
      this.backoff -= 1;
      return now.limit;
    }
    const { from, to } = this.range;
    if (now.limit <= from) this.upwards = true;
    else if (now.limit >= to || isSlow) this.upwards = false;
    if (this.upwards && isSlow) return now.limit;
    this.before = now;
    return this.upwards ? Math.min(to, now.limit * 2) : Math.max(from, now.limit / 2);
  }
}

/** The bounds of a subscription's concurrent attempts. If both are equal, the limit never grows. */
export interface LimitRange {
  /** The initial limit. The limit falls below it only if the receiver asks to slow down. */
  readonly from: number;
  readonly to: number;
}

/**
 * Limits a subscription's concurrent attempts. The limit halves whenever the receiver asks for
 * fewer requests (429, 502, 504, or 503 with Retry-After). It then rises by one for each round of
 * successes (as many as the limit) until it is back at its initial value. Above that value it rises
 * as long as the throughput rises too: see `LimitSearch`. Pure.
 */
export class ConcurrencyLimit {
  private limit: number;
  private search: LimitSearch;

  constructor(private range: LimitRange) {
    this.limit = range.from;
    this.search = new LimitSearch(range);
  }

  /** How many attempts may run at once at present. It is at least 1. */
  get value(): number {
    return Math.max(1, Math.floor(this.limit));
  }

  setRange(range: LimitRange): void {
    const { from, to } = this.range;
    if (range.from === from && range.to === to) return;
    this.limit = this.limit >= from ? range.from : Math.min(this.limit, range.from);
    this.range = range;
    this.search = new LimitSearch(range);
  }

  ended(attempt: EndedAttempt): void {
    const { from } = this.range;
    if (this.limit >= from) this.limit = this.search.next(this.limit, attempt);
    else if (attempt.delivered) {
      this.limit = Math.min(from, this.limit + 1 / Math.max(1, this.limit));
    }
  }

  /**
   * Lowers the limit to `to`, but not below its initial value, and ends any trial of another limit.
   * Call it when measuring would mislead, because a quota or an outage holds attempts back.
   */
  restrict(to: number): void {
    this.limit = Math.min(this.limit, Math.max(this.range.from, to));
    this.search.interrupt();
  }

  slowDown(): void {
    this.limit = Math.max(1, this.limit / 2);
    this.search.interrupt();
  }
}
