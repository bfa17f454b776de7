import { boundedMap } from '#lib/collections/bounded-map.js';
import type { Clock } from '#lib/time/clock.js';

/**
 * A set whose items all expire after the same time. Above its capacity, it removes the item that
 * would expire next.
 */
export class ExpiringSet {
  /** The expiry of each item. */
  private readonly until;

  constructor(
    private readonly lifetimeMs: number,
    private readonly clock: Clock,
    capacity = 10_000,
  ) {
    this.until = boundedMap<number>(capacity);
  }

  has(item: string): boolean {
    const until = this.until.peek(item);
    return until !== undefined && until > this.clock.monotonicMs();
  }

  /** Adds an item or renews its lifetime. */
  add(item: string): void {
    this.until.set(item, this.clock.monotonicMs() + this.lifetimeMs);
  }
}
