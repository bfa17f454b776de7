import pLimit from 'p-limit';

import type { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { backOffMs } from '#lib/async/back-off.js';
import { waitAtMost } from '#lib/async/wait.js';
import { messageOf } from '#lib/errors/message-of.js';
import type { Clock } from '#lib/time/clock.js';
import { nameOf, type CheckpointStore, type PartitionName } from '../core/checkpoint.js';
import type { WindowLimits } from '../core/read-window.js';
import { Checkpointer } from './checkpointer.js';
import type { PartitionOwner } from './partition-owner.js';
import type { DeliveryLog } from './ports.js';

/**
 * Each time a partition runs this long without a failed checkpoint, one of its failures stops
 * counting.
 */
export const FORGIVE_MS = 30_000;
const MOST_FAILURES = 6;
const BACKOFF = { firstMs: 1_000, longestMs: 30_000 };
/**
 * Each failure divides the live reader's window (how far it may read beyond the stored floor) by
 * this factor.
 */
const SHRINK = 4;
/**
 * Seeks and manual retries wait this long for a partition that writes alone, and then proceed
 * without that partition.
 */
const HANGS_MS = 1_000;

/**
 * The history of one partition's failed checkpoints. It is kept when the partition is acquired
 * again.
 */
interface Trouble {
  readonly failures: number;
  readonly error: string;
  /**
   * The monotonic time at which the partition was acquired again, or undefined if it has not been
   * yet.
   */
  ownedAt?: number;
  /**
   * The monotonic start time of a write that has not succeeded yet. Time spent waiting for it does
   * not show that the partition works, so it does not count towards `FORGIVE_MS`.
   */
  writingSince?: number | undefined;
}

/**
 * Why a partition writes alone. `suspect`: a shared write that included it has failed. `large`: its
 * checkpoint is too large to share a write. `troubled`: it has also failed when writing alone.
 */
type Reason = 'suspect' | 'large' | 'troubled';

/** Dependencies of `Checkpointers`. */
export interface CheckpointServices {
  readonly store: Pick<CheckpointStore, 'write' | 'isOutage'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly log: DeliveryLog;
  readonly awaited?: AwaitedEvents | undefined;
  /** Called when the store rejects a checkpoint, because another process owns the partition. */
  readonly onFenced: (owner: PartitionOwner) => void;
  /** Must drop the owner at once, and acquire its partition again after the backoff. */
  readonly giveUp: (owner: PartitionOwner, backoffMs: number) => void;
}

/**
 * Keeps a partition whose checkpoints fail from holding up the others
 * (docs/design/engine.md#a-checkpoint-that-fails). Normally all partitions share one
 * `Checkpointer`, and so one transaction. If that write fails although the store is available, each
 * of its partitions tries once alone, with a `Checkpointer` of its own. A partition that fails
 * again is dropped, and acquired again from its stored state. It then writes alone for a while,
 * with smaller checkpoints. A partition also writes alone while its checkpoints are large.
 */
export class Checkpointers {
  private readonly shared: Checkpointer;
  private readonly alone = new Map<PartitionOwner, Checkpointer>();
  private readonly troubles = new Map<string, Trouble>();
  /**
   * Partitions that write alone do so one at a time, to save database connections. Each reason has
   * its own queue, so that a small checkpoint does not wait for one that is likely to time out.
   */
  private readonly turns = { suspect: pLimit(1), large: pLimit(1), troubled: pLimit(1) };
  private stopped = false;

  constructor(private readonly services: CheckpointServices) {
    this.shared = new Checkpointer(services.store, {
      ...services,
      onFailed: this.separate,
      onLarge: (owner) => this.sendAlone(owner, 'large'),
    });
  }

  /** False during an outage of the store. */
  get healthy(): boolean {
    if (this.alone.size === 0) return this.shared.healthy;
    return [this.shared, ...this.alone.values()].every(({ healthy }) => healthy);
  }

  /**
   * The running write of a partition, if there is one, for callers whose changes it may already
   * contain. Never rejects.
   */
  underWay(owner: PartitionOwner | undefined): Promise<unknown> | undefined {
    return this.writerOf(owner).underWay;
  }

  /**
   * Describes a partition's recent checkpoint failure for operators. Returns undefined if there is
   * none.
   */
  troubleOf(name: PartitionName): string | undefined {
    const trouble = this.troubles.get(nameOf(name));
    if (trouble === undefined || this.failuresOf(name) < trouble.failures) return undefined;
    return `its checkpoint has failed: ${trouble.error}`;
  }

  /**
   * Returns how far a partition's live reader may read beyond the stored floor, which bounds the
   * size of its checkpoints. The window shrinks with each failure, and grows back as failures stop
   * counting.
   */
  windowOf(name: PartitionName, full: WindowLimits): WindowLimits {
    if (!this.troubles.has(nameOf(name))) return full;
    const part = (limit: number) => Math.ceil(limit / SHRINK ** Math.max(0, this.failuresOf(name)));
    return {
      get records() {
        return part(full.records);
      },
      get bytes() {
        return part(full.bytes);
      },
    };
  }

  /**
   * Call this for each new owner, before `add`. If its partition's checkpoints have failed before,
   * it gets a transaction of its own, so that another failure does not affect the other partitions.
   */
  acquired(owner: PartitionOwner): void {
    const trouble = this.troubles.get(nameOf(owner.name));
    if (trouble === undefined) return;
    trouble.ownedAt ??= this.services.clock.monotonicMs();
    trouble.writingSince = undefined;
    this.setApart(owner, 'troubled');
  }

  /** Includes a partition in the next checkpoints, until the partition is idle. */
  add(owner: PartitionOwner): void {
    this.writerOf(owner).add(owner);
  }

  remove(owner: PartitionOwner): void {
    this.writerOf(owner).remove(owner);
    this.alone.delete(owner);
  }

  /**
   * Forgets a partition's failures, for example because it is no longer assigned to this process.
   */
  forget(name: PartitionName): void {
    this.troubles.delete(nameOf(name));
  }

  /**
   * Saves the present state of a partition. Callers that arrive during one write share the next.
   * @returns whether that succeeded. It says nothing about an owner that was dropped meanwhile.
   */
  async save(owner: PartitionOwner | undefined): Promise<boolean> {
    for (;;) {
      const writer = this.writerOf(owner);
      const isSaved = await writer.save();
      // If the partition has moved to another `Checkpointer` meanwhile, the write may have left it
      // out.
      if (this.writerOf(owner) === writer) return isSaved;
    }
  }

  /**
   * Runs `work` while no checkpoint is being written, so that seeks and manual retries can change
   * rows without an older checkpoint undoing that. It does not wait for a partition that has a
   * `Checkpointer` of its own and whose write hangs.
   * @param work must skip the partitions for which `isFree` is false, because they may be writing
   */
  async between(work: (isFree: (name: PartitionName) => boolean) => Promise<void>): Promise<void> {
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    const held = new Set<Checkpointer>();
    const hold = (writer: Checkpointer) =>
      new Promise<void>((onHeld) => {
        void writer.between(() => {
          held.add(writer);
          onHeld();
          return released;
        });
      });
    try {
      // A busy partition's writes follow each other without a break, so we must ask it to hold off.
      const quick = [...this.alone.values()].filter(({ runningMs }) => runningMs < HANGS_MS);
      if (quick.length > 0) await waitAtMost(HANGS_MS, Promise.all(quick.map(hold)));
      await this.shared.between(() => {
        const busy = [...this.alone].filter(([, writer]) => !held.has(writer));
        const names = new Set(busy.map(([{ name }]) => nameOf(name)));
        return work((name) => !names.has(nameOf(name)));
      });
    } finally {
      release();
    }
  }

  stop(): void {
    this.stopped = true;
    for (const writer of [this.shared, ...this.alone.values()]) writer.stop();
  }

  private writerOf(owner: PartitionOwner | undefined): Checkpointer {
    return (owner && this.alone.get(owner)) ?? this.shared;
  }

  /**
   * How many of the partition's checkpoint failures still count. Each of them shrinks how far it
   * may read ahead, and one stops counting every `FORGIVE_MS`. The result is negative if the
   * partition never failed, or has run for another `FORGIVE_MS` after reaching 0. Only then may it
   * share a transaction with other partitions.
   */
  private failuresOf(name: PartitionName): number {
    const trouble = this.troubles.get(nameOf(name));
    if (trouble === undefined) return -1;
    const now = trouble.writingSince ?? this.services.clock.monotonicMs();
    return trouble.failures - Math.floor((now - (trouble.ownedAt ?? now)) / FORGIVE_MS);
  }

  /**
   * Makes each partition of a failed write try again in a transaction of its own, to find out which
   * partition causes the failure. The smallest checkpoints go first, because the cause is probably
   * a large one.
   */
  private readonly separate = (error: unknown, smallestFirst: readonly PartitionOwner[]): void => {
    this.services.log.warn(
      `A checkpoint has failed, so each of its partitions tries alone: ${messageOf(error)}`,
    );
    for (const owner of smallestFirst) this.sendAlone(owner, 'suspect');
  };

  private sendAlone(owner: PartitionOwner, as: Reason): void {
    this.shared.remove(owner);
    const writer = this.setApart(owner, as);
    writer.add(owner);
    void writer.save();
  }

  private setApart(owner: PartitionOwner, as: Reason): Checkpointer {
    const { store, clock } = this.services;
    const trouble = this.troubles.get(nameOf(owner.name));
    const writer = new Checkpointer(
      {
        write: async (checkpoints) => {
          if (trouble) trouble.writingSince ??= clock.monotonicMs();
          const fenced = await this.turns[as](() => store.write(checkpoints));
          if (trouble) trouble.writingSince = undefined;
          return fenced;
        },
        isOutage: (error) => store.isOutage(error),
      },
      {
        ...this.services,
        onFailed: (error) => this.giveUp(owner, error),
        onWritten: (wasLarge) => {
          if (!wasLarge) this.rejoin(owner, writer);
        },
      },
    );
    if (this.stopped) writer.stop();
    this.alone.set(owner, writer);
    return writer;
  }

  private rejoin(owner: PartitionOwner, writer: Checkpointer): void {
    if (this.alone.get(owner) !== writer || this.failuresOf(owner.name) >= 0) return;
    this.remove(owner);
    this.forget(owner.name);
    this.add(owner);
  }

  private giveUp(owner: PartitionOwner, cause: unknown): void {
    if (!this.alone.has(owner)) return;
    const name = nameOf(owner.name);
    const failures = Math.min(Math.max(0, this.failuresOf(owner.name)) + 1, MOST_FAILURES);
    const error = messageOf(cause);
    this.troubles.set(name, { failures, error });
    this.services.log.warn(
      `The checkpoint of ${name} fails, so the partition starts again from its stored state, in smaller steps: ${error}`,
    );
    this.services.giveUp(owner, backOffMs(failures, BACKOFF));
  }
}
