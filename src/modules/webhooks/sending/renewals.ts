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
 * Decides when a failure leads to a renewal, which replaces an origin's connections
 * (docs/design/engine.md#sending-to-an-endpoint). A reused connection stays with one server,
 * whereas a load balancer may give a new connection to a server that works. The backoff between
 * renewals grows, so an origin that is down causes few handshakes.
 */
export class Renewals {
  /** How many renewals there have been, at any origin. A connection notes this when it opens. */
  count = 0;
  private readonly last = boundedMap<Renewal>(renewedOrigins);

  constructor(private readonly clock: Clock) {}

  /**
   * Records a failure, and starts a renewal unless the failed connection is older than the origin's
   * last renewal, or the backoff after that renewal has not ended.
   * @param openedAt the `count` when the failed connection was opened
   * @returns a count: the origin's connections that were opened at a lower one are outdated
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
