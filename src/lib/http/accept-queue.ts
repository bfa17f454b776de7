import type { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { systemClock, type Clock } from '#lib/time/clock.js';

/**
 * How many connections may wait for a server to accept them. Node's default is 511, and a client
 * beyond it tries again only after seconds. This is the most that Linux allows by default.
 */
export const LISTEN_BACKLOG = 4_096;

/** A turn earns one connection for each such time that it took, so a flood gets no more. */
const MS_PER_CONNECTION = 1;
/** A pause may be this many times as long as the turn before it, whose responses arrive in it. */
const LONGEST_PAUSE_RATIO = 8;

/**
 * Lets a busy server accept the connections that wait. Since libuv 1.45, Node accepts only one in
 * each turn of its event loop. So after a long turn with a new connection, requests and deliveries
 * pause, which makes the turns short, until one has none. See docs/design/start.md.
 */
export class AcceptQueue {
  /** Set while other work should wait for it. It never rejects. */
  pause: Promise<void> | undefined;
  private hasAccepted = false;
  private isWatching = false;

  constructor(private readonly clock: Pick<Clock, 'monotonicMs'> = systemClock) {}

  /** Follows the event `connection` of a server. */
  attach(server: EventEmitter): void {
    server.on('connection', () => {
      this.hasAccepted = true;
      if (!this.isWatching) void this.watch();
    });
  }

  /** Handles a request at once, or after the pause if its client is still connected then. */
  admit(request: { readonly socket: { readonly destroyed: boolean } }, handle: () => void): void {
    if (this.pause === undefined) handle();
    else void this.pause.then(() => request.socket.destroyed || handle());
  }

  private async watch(): Promise<void> {
    this.isWatching = true;
    // A single connection is no sign of a queue.
    await this.turnAccepts();
    let startedAt = this.clock.monotonicMs();
    while (await this.turnAccepts()) {
      const turnMs = this.clock.monotonicMs() - startedAt;
      const earned = Math.floor(turnMs / MS_PER_CONNECTION);
      if (earned > 1) {
        this.pause = this.accept(earned - 1, turnMs * LONGEST_PAUSE_RATIO);
        await this.pause;
        this.pause = undefined;
      }
      startedAt = this.clock.monotonicMs();
    }
    this.isWatching = false;
  }

  private async accept(connections: number, withinMs: number): Promise<void> {
    const endsAt = this.clock.monotonicMs() + withinMs;
    for (let left = connections; left > 0 && this.clock.monotonicMs() < endsAt; left -= 1)
      if (!(await this.turnAccepts())) return;
  }

  /** Waits for the end of the turn. @returns whether the server accepted a connection in it */
  private async turnAccepts(): Promise<boolean> {
    await nextTurn();
    const { hasAccepted } = this;
    this.hasAccepted = false;
    return hasAccepted;
  }
}
