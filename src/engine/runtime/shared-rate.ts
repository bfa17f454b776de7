import { GroupCommit } from '#lib/async/group-commit.js';
import type { Clock } from '#lib/time/clock.js';
import { BURST_MS } from '../core/limits/rate-limit.js';
import type { DeliveryLog } from './ports.js';

/** A request for tokens from a subscription's bucket. */
export interface TokenRequest {
  readonly uid: string;
  readonly perSecond: number;
  readonly capacity: number;
  readonly wanted: number;
}

/** How many whole tokens a request got, and how many are left in the bucket. */
export interface TokenGrant {
  readonly granted: number;
  readonly left: number;
}

/** Token buckets that all processes share. */
export interface RateBuckets {
  /** Calls for one subscription must not overlap. @throws an error of the store */
  take(request: TokenRequest): Promise<TokenGrant>;
}

interface Call {
  readonly count: number;
  readonly perSecond: number;
  granted: number;
}

/**
 * Spare tokens, which this process has taken in advance, expire after this time. Using older ones
 * would cause a burst.
 */
const SPARE_MS = 100;
/**
 * The longest random delay before a process asks again, so that every process has a chance to get a
 * token. The bucket's capacity is raised by the tokens that accrue in this time.
 */
const JITTER_MS = BURST_MS / 2;
const TRY_AGAIN_MS = 1_000;

/**
 * Enforces `maxPerSecond` for a subscription whose partitions are owned by several processes. Each
 * process takes tokens from one shared bucket when it has something to deliver, so the rate goes
 * where the demand is. Times are monotonic.
 */
export class SharedRate {
  private readonly calls = new GroupCommit((calls: readonly Call[]) => this.serve(calls));
  private askAt = -Infinity;
  private spare = 0;
  private answeredAt = -Infinity;
  /** An estimate of how many tokens this process has used in the last `SPARE_MS`. */
  private used = 0;
  private isFailing = false;

  constructor(
    private readonly uid: string,
    private readonly services: {
      readonly buckets: RateBuckets;
      readonly clock: Pick<Clock, 'monotonicMs'>;
      readonly log: DeliveryLog;
    },
    private readonly burstMs = BURST_MS,
  ) {}

  /**
   * The monotonic time before which `take` gets no token, so that no attempt should start. It is
   * -Infinity while this process has spare tokens.
   */
  nextAt(now: number): number {
    return this.spareAt(now) > 0 ? -Infinity : this.askAt;
  }

  /**
   * Takes tokens for `count` attempts from those that this process has fetched in advance, which
   * needs no query to Postgres.
   * @returns false if it took none; call `take` then
   */
  takeSpare(count: number, now: number): boolean {
    if (!this.calls.isIdle || this.spareAt(now) < count) return false;
    this.spare -= count;
    this.used += count;
    return true;
  }

  /**
   * Takes one token for each attempt, and asks the shared bucket for those that this process lacks.
   * @returns how many of `count` attempts may start now; 0 if the store fails
   */
  async take(count: number, perSecond: number): Promise<number> {
    const call = { count, perSecond, granted: 0 };
    await this.calls.run(call, 1);
    return call.granted;
  }

  private spareAt(now: number): number {
    return now - this.answeredAt <= SPARE_MS ? this.spare : 0;
  }

  private async serve(calls: readonly Call[]): Promise<void> {
    const now = this.services.clock.monotonicMs();
    this.spare = this.spareAt(now);
    const lacking = calls.reduce((sum, { count }) => sum + count, -this.spare);
    if (lacking > 0 && now >= this.askAt) await this.ask(lacking, calls.at(-1)!.perSecond);
    for (const call of calls) {
      call.granted = Math.min(call.count, this.spare);
      this.spare -= call.granted;
      this.used += call.granted;
    }
  }

  private async ask(lacking: number, perSecond: number): Promise<void> {
    const { buckets, clock, log } = this.services;
    this.used *= Math.exp((this.answeredAt - clock.monotonicMs()) / SPARE_MS);
    // A busy process takes spare tokens, so that most of its attempts need no query to Postgres.
    const wanted = lacking + Math.floor(this.used / 2);
    const capacity = 1 + (perSecond * (this.burstMs + JITTER_MS)) / 1_000;
    try {
      const { granted, left } = await buckets.take({ uid: this.uid, perSecond, capacity, wanted });
      const now = clock.monotonicMs();
      this.spare += granted;
      this.answeredAt = now;
      // Cap the wait. Otherwise a low rate would still delay attempts after a user has raised it.
      const waitMs = Math.min(((1 - left) / perSecond) * 1_000, TRY_AGAIN_MS);
      if (left < 1) this.askAt = now + waitMs + Math.random() * JITTER_MS;
      this.isFailing = false;
    } catch (error) {
      const text = `${this.uid} waits for its maxPerSecond: ${String(error)}`;
      if (!this.isFailing) log.warn(text, { id: this.uid, did: 'could not check maxPerSecond' });
      this.isFailing = true;
      this.spare = 0;
      this.askAt = clock.monotonicMs() + TRY_AGAIN_MS;
    }
  }
}
