import { RECHECK_MS } from '#engine/runtime/subscriber.js';
import type { Quota } from '#lib/quota/quota.js';

/**
 * Thousands of new connections at once would stall this thread, even without TLS. A limit for each
 * turn of the event loop follows the processor's speed, and a slow host holds no part of it.
 * `Handshakes` paces those with TLS further.
 */
export const CONNECTS_PER_TURN = 64;

interface Waiter {
  pump(): unknown;
}

/**
 * The subscribers that wait until the process has room for a request, longest wait first. A burst
 * makes thousands of them wait, so they must not poll.
 */
export class Admission {
  private readonly urgent = new Set<Waiter>();
  private readonly waiting = new Set<Waiter>();
  private connects = 0;
  private timer: NodeJS.Timeout | undefined;

  /** @param attempts the running attempts of all subscribers */
  constructor(private readonly attempts: Quota) {}

  /** @param connects whether the request needs a new connection */
  allows(connects: boolean): boolean {
    if (connects && this.connects >= CONNECTS_PER_TURN) return false;
    return this.attempts.used < this.attempts.capacity;
  }

  countConnect(): void {
    this.connects += 1;
    if (this.connects > 1) return;
    setImmediate(() => {
      this.connects = 0;
      this.serve();
    });
  }

  /** @param isUrgent whether it holds something that soon expires: a place, or a turn for a handshake */
  join(waiter: Waiter, isUrgent: boolean): void {
    (isUrgent ? this.urgent : this.waiting).add(waiter);
    this.watch();
  }

  /** Offers the free room to the waiting subscribers. */
  serve(): void {
    this.serveFrom(this.urgent);
    this.serveFrom(this.waiting);
  }

  private serveFrom(queue: Set<Waiter>): void {
    for (const waiter of queue) {
      if (!this.allows(true)) return this.watch();
      queue.delete(waiter);
      waiter.pump();
    }
  }

  /** A test event gives its part of the quota back without calling `serve`. */
  private watch(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.serve();
    }, RECHECK_MS).unref();
  }
}
