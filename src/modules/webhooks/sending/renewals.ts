import { boundedMap } from '#lib/collections/bounded-map.js';
import type { Clock } from '#lib/time/clock.js';
import {
  firstRenewalBackoffMs,
  longestRenewalBackoffMs,
  renewalMemoryMs,
  renewedOrigins,
} from './send-limits.js';

interface Renewal {
  readonly number: number;
  readonly atMs: number;
  /** The origin's next renewal waits this long. */
  readonly backoffMs: number;
}

/**
 * Decides when a failure replaces an origin's connections (ADR 326). A kept connection stays with
 * one server, while a balancer may give a new one a server that works. The pauses between renewals
 * grow, so an origin that is down needs few handshakes.
 */
export class Renewals {
  /** How many there have been, at any origin. A connection notes this when it opens. */
  count = 0;
  private readonly last = boundedMap<Renewal>(renewedOrigins);

  constructor(private readonly clock: Clock) {}

  /**
   * Notes a failure. That of a connection from before the last renewal starts no further one.
   * @param openedAt the `count` that the failed connection has noted
   * @returns the origin's connections that have noted less than this are outdated
   */
  afterFailure(origin: string, openedAt: number): number {
    const atMs = this.clock.monotonicMs();
    const known = this.last.get(origin);
    const last = known && atMs - known.atMs < renewalMemoryMs ? known : undefined;
    if (last && (openedAt < last.number || atMs - last.atMs < last.backoffMs)) return last.number;
    const backoffMs = last
      ? Math.min(2 * last.backoffMs, longestRenewalBackoffMs)
      : firstRenewalBackoffMs;
    this.count += 1;
    this.last.set(origin, { number: this.count, atMs, backoffMs });
    return this.count;
  }
}
