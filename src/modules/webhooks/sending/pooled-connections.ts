import { setImmediate as nextTurn } from 'node:timers/promises';
import type { buildConnector } from 'undici';
import { systemClock, type Clock } from '#common/time/clock.js';
import type { Post } from './attempt.js';
import { connectTo } from './connect-to.js';
import { PooledConnection } from './pooled-connection.js';
import { connectionLifetimeMs } from './send-limits.js';

/**
 * Connections that are used again. Each running attempt has its own one, which the next attempt to
 * that origin takes over.
 */
export class PooledConnections {
  /** By origin. The newest one is used first, so those that are not needed time out. */
  private readonly idle = new Map<string, PooledConnection[]>();
  /** The requests of this turn of the event loop. */
  private due: Post[] = [];
  /** Connections, and requests that have none yet. */
  private unfinished = 0;
  private kept = 0;
  private closing: Promise<void> | undefined;
  private onFinished: (() => void) | undefined;

  /** @param maxKept connections beyond this number close after their request, so few are idle */
  constructor(
    private readonly connect: buildConnector.connector,
    private readonly clock: Clock = systemClock,
    private readonly maxKept = Infinity,
  ) {}

  send(post: Post): void {
    this.unfinished += 1;
    if (this.due.push(post) === 1) void this.sendDue();
  }

  /** Waits for running requests, then closes all connections. */
  close(): Promise<void> {
    this.closing ??= new Promise((resolve) => {
      this.onFinished = resolve;
      for (const connection of [...this.idle.values()].flat()) connection.close();
      if (this.unfinished === 0) resolve();
    });
    return this.closing;
  }

  private async sendDue(): Promise<void> {
    // Responses of this turn free their connections first.
    await nextTurn();
    const posts = this.due;
    this.due = [];
    const connections = posts.map(({ origin }) => this.idle.get(origin)?.pop());
    // One more turn reads what has arrived on them: a receiver may close a connection right after
    // its response, or send bytes that would seem to answer the next request.
    await nextTurn();
    posts.forEach((post, index) => {
      const connection = connections[index];
      if (connection?.isOpen) this.sendOver(connection, post);
      else if (!post.attempt.ended) return void this.open(post);
      this.finished();
    });
  }

  private async open(post: Post): Promise<void> {
    const { origin, attempt } = post;
    const url = new URL(origin);
    let socket;
    try {
      socket = await connectTo(url, this.connect);
    } catch (error) {
      attempt.onResponseError(error as Error);
      return this.finished();
    }
    const connection = new PooledConnection(socket, url.host, this.clock.monotonicMs(), {
      onIdle: (idle) => this.onIdle(origin, idle),
      onClosed: (closed) => this.onClosed(origin, closed),
    });
    this.sendOver(connection, post);
  }

  private sendOver(connection: PooledConnection, post: Post): void {
    if (!connection.isKept && this.kept < this.maxKept) {
      connection.isKept = true;
      this.kept += 1;
    }
    const isOld = this.clock.monotonicMs() - connection.openedAt >= connectionLifetimeMs;
    const isLast = isOld || !connection.isKept;
    if (!post.attempt.ended) connection.send(post, isLast);
    else if (isLast) connection.close();
    else connection.rest();
  }

  private onIdle(origin: string, connection: PooledConnection): void {
    if (this.onFinished !== undefined) return connection.close();
    const idle = this.idle.get(origin);
    if (idle === undefined) this.idle.set(origin, [connection]);
    else idle.push(connection);
  }

  private onClosed(origin: string, connection: PooledConnection): void {
    const idle = this.idle.get(origin) ?? [];
    const index = idle.indexOf(connection);
    if (index >= 0) idle.splice(index, 1);
    if (idle.length === 0) this.idle.delete(origin);
    if (connection.isKept) this.kept -= 1;
    this.finished();
  }

  private finished(): void {
    this.unfinished -= 1;
    if (this.unfinished === 0) this.onFinished?.();
  }
}
