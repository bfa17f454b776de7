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

/** After this time without a failure, a partition's last failure no longer counts. */
export const FORGIVE_MS = 30_000;
const MOST_FAILURES = 6;
const BACKOFF = { firstMs: 1_000, longestMs: 30_000 };
/** Each failure divides the live reader's window by this. */
const SHRINK = 4;
/** Seeks and redrives wait so long for a lone write, and then go on without its partition. */
const HANGS_MS = 1_000;

/** The failed checkpoints of one partition. It outlasts the partition's owners. */
interface Trouble {
  readonly failures: number;
  readonly error: string;
  /** When the partition was acquired again, monotonic; undefined: not yet. */
  ownedAt?: number;
  /** Since when a write has not succeeded, monotonic. Waiting proves nothing, so it forgives nothing. */
  writingSince?: number | undefined;
}

/** Why a partition writes alone: its shared write has failed, is large, or has failed alone. */
type Reason = 'suspect' | 'large' | 'troubled';

/** Dependencies of `Checkpointers`. */
export interface CheckpointServices {
  readonly store: Pick<CheckpointStore, 'write' | 'isOutage'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly log: DeliveryLog;
  readonly awaited?: AwaitedEvents | undefined;
  /** Called when the store rejects a checkpoint, because another process owns the partition. */
  readonly onFenced: (owner: PartitionOwner) => void;
  /** Must drop the owner at once, and acquire its partition again after the pause. */
  readonly giveUp: (owner: PartitionOwner, backoffMs: number) => void;
}

/**
 * Keeps a partition whose checkpoints fail from holding up the others (ADR 289). All partitions share
 * one `Checkpointer`. If its write fails although the store works, each of them writes alone once. A
 * partition that fails again is given up. Its next owner writes alone for a while, and in smaller steps.
 * A partition also writes alone while its checkpoints are large.
 */
export class Checkpointers {
  private readonly shared: Checkpointer;
  private readonly alone = new Map<PartitionOwner, Checkpointer>();
  private readonly troubles = new Map<string, Trouble>();
  /**
   * Lone writes take turns, to spare connections. Each reason has its own turns, so that a small
   * checkpoint waits for none that is likely to reach the timeout.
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

  /** The running write of a partition, if there is one. Never rejects. */
  underWay(owner: PartitionOwner | undefined): Promise<unknown> | undefined {
    return this.writerOf(owner).underWay;
  }

  /** Describes a partition's recent failure for operators; undefined: it has had none. */
  troubleOf(name: PartitionName): string | undefined {
    const trouble = this.troubles.get(nameOf(name));
    if (trouble === undefined || this.failuresOf(name) < trouble.failures) return undefined;
    return `its checkpoint has failed: ${trouble.error}`;
  }

  /** The window of a partition's live reader, which bounds its checkpoints. It follows the failures. */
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

  /** Call it for a new owner, before `add`. */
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

  /** The partition is no longer assigned to this process. */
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
      // The write may have left out a partition that has moved meanwhile.
      if (this.writerOf(owner) === writer) return isSaved;
    }
  }

  /**
   * See `Checkpointer.between`. It does not wait for a lone write that hangs.
   * @param work must leave out the partitions that are not free
   */
  async between(work: (isFree: (name: PartitionName) => boolean) => Promise<void>): Promise<void> {
    let release!: () => void;
    const released = new Promise<void>((resolve) => (release = resolve));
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
      // A busy partition's writes follow each other without a break, so we must ask for one.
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

  /** The failures that still count. Below 0, the partition has also proved itself with full steps. */
  private failuresOf(name: PartitionName): number {
    const trouble = this.troubles.get(nameOf(name));
    if (trouble === undefined) return -1;
    const now = trouble.writingSince ?? this.services.clock.monotonicMs();
    return trouble.failures - Math.floor((now - (trouble.ownedAt ?? now)) / FORGIVE_MS);
  }

  /** The smallest checkpoints go first, because the cause is probably a large one. */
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
