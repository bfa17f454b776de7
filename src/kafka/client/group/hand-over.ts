import pLimit from 'p-limit';

import { waitAtMost } from '#lib/async/wait.js';
import type { TopicPartition } from '#model/log/log-record.js';
import type { PartitionGroupListener } from '../event-log.js';
import type { MemberState } from './member-state.js';
import { keyOf, partitionSet, without, type PartitionSet } from './partition-set.js';

/** As text, because Node rejects an error object of another realm. */
const warn = (error: unknown): void =>
  process.emitWarning((error as Partial<Error> | null)?.stack ?? String(error));

/** Calls a listener, one call after the other. Logs failures and continues. */
export class ListenerCalls {
  private readonly serially = pLimit(1);

  constructor(
    private readonly listener: PartitionGroupListener,
    private readonly handOverMs: number,
  ) {}

  async assigned(partitions: readonly TopicPartition[]): Promise<void> {
    await this.next(() => this.listener.onAssigned(partitions));
  }

  async lost(partitions: readonly TopicPartition[]): Promise<void> {
    await this.next(() => this.listener.onLost(partitions));
  }

  /** Resolves when the listener has given up the partitions, or when its time is over. */
  async revoked(partitions: readonly TopicPartition[]): Promise<void> {
    await this.next(() =>
      waitAtMost(this.handOverMs, this.listener.onRevoked(partitions).catch(warn)),
    );
  }

  private async next(call: () => void | Promise<void>): Promise<void> {
    await this.serially(call).catch(warn);
  }
}

/** Updates the owned partitions after an assignment or a loss, and informs the listener. */
export class HandOver {
  /** Still owned, but the listener was told to give them up. */
  private revoking: PartitionSet = partitionSet();
  private revocation: Promise<void> | undefined;

  constructor(
    private readonly state: MemberState,
    private readonly calls: ListenerCalls,
  ) {}

  /**
   * Takes new partitions, and begins to give up missing ones. Until they are free it ignores further
   * assignments, but the member joins each round, so the others' partitions need not wait.
   * @param onFreed must start another round
   */
  async apply(assigned: PartitionSet, onFreed: () => void): Promise<void> {
    if (this.revoking.size > 0) return;
    const { owned } = this.state;
    const missing = without(owned, assigned);
    const gained = without(assigned, owned);
    for (const partition of gained) owned.set(keyOf(partition), partition);
    if (gained.length > 0) await this.calls.assigned(gained);
    // The membership may have ended during the call.
    if (missing.length === 0 || this.state.owned !== owned) return;
    this.revocation = this.revoke(missing).then(onFreed);
  }

  /** Waits for a running revocation. The listener learns of a loss only at its end. */
  async settled(): Promise<void> {
    await this.revocation;
  }

  async revokeAll(): Promise<void> {
    await this.settled();
    const { owned } = this.state;
    if (owned.size > 0) await this.revoke([...owned.values()]);
  }

  /** Ends the membership. The listener loses all partitions that it is not giving up already. */
  lose(): void {
    const lost = without(this.state.end(), this.revoking);
    if (lost.length > 0) void this.calls.lost(lost);
  }

  private async revoke(partitions: readonly TopicPartition[]): Promise<void> {
    const { owned } = this.state;
    this.revoking = partitionSet(partitions);
    await this.calls.revoked(partitions);
    for (const key of this.revoking.keys()) owned.delete(key);
    this.revoking = partitionSet();
  }
}
