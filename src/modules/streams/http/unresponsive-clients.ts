import { Inject, Injectable } from '@nestjs/common';
import type { Socket } from 'node:net';

import { TaskRunner } from '#lib/async/task-runner.js';
import { peerName, type PeerName } from '#lib/net/silent-peers.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';

/** Returns the peers of a local port that do not respond; see readSilentPeers. */
export type SilentPeers = (localPort: number) => Promise<ReadonlySet<PeerName>>;

/** Nest injection token of the process's SilentPeers. */
export const SILENT_PEERS = Symbol('SilentPeers');

const CHECK_EVERY_MS = 10_000;
/** Shorter silences can come from a network that loses packets or changes. */
const SILENT_FOR_MS = 15_000;

/**
 * Closes connections to clients whose machine has disappeared, so that others get its partitions.
 * The kernel alone would take a quarter of an hour: heartbeats fit into its buffer
 * (docs/design/topics.md#a-reader-that-vanishes).
 */
@Injectable()
export class UnresponsiveClients {
  /** When each connection became silent, in monotonic ms; undefined: the client responds. */
  private readonly silentSince = new Map<Socket, number | undefined>();
  private readonly task = this.tasks.add({
    name: 'Checking for unresponsive clients',
    pauseMs: () => CHECK_EVERY_MS,
    run: () => this.check(),
    isNeeded: () => this.silentSince.size > 0,
  });

  constructor(
    @Inject(SILENT_PEERS) private readonly silentPeers: SilentPeers,
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly tasks: TaskRunner,
  ) {}

  /** Watches a connection until it is closed. */
  watch(socket: Socket): void {
    if (socket.destroyed || this.silentSince.has(socket)) return;
    this.silentSince.set(socket, undefined);
    socket.once('close', () => this.silentSince.delete(socket));
    this.task.start();
  }

  /** Closes connections that have been silent for too long. */
  async check(): Promise<void> {
    const ports = new Set([...this.silentSince.keys()].map(({ localPort }) => localPort));
    // A destroyed connection has no port, and stays here until its `close` event.
    ports.delete(undefined);
    for (const port of ports) this.closeIfSilent(port!, await this.silentPeers(port!));
  }

  private closeIfSilent(port: number, silent: ReadonlySet<PeerName>): void {
    const now = this.clock.monotonicMs();
    for (const [socket, since = now] of this.silentSince) {
      if (socket.localPort !== port) continue;
      const isSilent = silent.has(peerName(socket.remoteAddress!, socket.remotePort!));
      this.silentSince.set(socket, isSilent ? since : undefined);
      if (isSilent && now - since >= SILENT_FOR_MS) socket.destroy();
    }
  }
}
