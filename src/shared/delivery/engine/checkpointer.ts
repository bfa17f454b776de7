import { setImmediate as nextTurn } from 'node:timers/promises';

import { AwaitedEvents } from '#shared/subscriptions/waits/awaited-events.js';
import { nameOf, type CheckpointStore } from '../core/checkpoint.js';
import type { OwnedCheckpoint, PartitionOwner } from './partition-owner.js';
import type { DeliveryLog } from './ports.js';

const EVERY_MS = 50;
const LONGEST_PAUSE_MS = 1_000;
/**
 * If few deliveries ended and nothing else changed, a checkpoint waits for more, up to this time.
 * A crash then repeats no more deliveries than it would at a high rate.
 */
const FEW_DELIVERIES = 16;
const WAIT_FOR_MORE_MS = 250;

/**
 * Saves changed floors, lanes and pending records every 50 ms, in one transaction. It only looks at
 * partitions that reported a change, so idle ones cost nothing.
 */
export class Checkpointer {
  private readonly changed = new Set<PartitionOwner>();
  private timer: NodeJS.Timeout | undefined;
  private writtenAt = -Infinity;
  private running: Promise<boolean> | undefined;
  private pauseMs = EVERY_MS;
  private stopped = false;
  /** The next write, which callers of `save` wait for. */
  private next: Promise<boolean> | undefined;

  constructor(
    private readonly store: CheckpointStore,
    /** Called when the store rejects a checkpoint, because another process owns the partition. */
    private readonly onFenced: (owner: PartitionOwner) => void,
    private readonly log: DeliveryLog,
    private readonly awaited = new AwaitedEvents(),
  ) {}

  /** Includes a partition in the next checkpoints, until the partition is idle. */
  add(owner: PartitionOwner): void {
    this.changed.add(owner);
    this.plan();
  }

  remove(owner: PartitionOwner): void {
    this.changed.delete(owner);
  }

  private plan(): void {
    if (this.timer !== undefined || this.stopped || this.changed.size === 0) return;
    this.timer = setTimeout(() => void this.onTime(), this.pauseMs);
    this.timer.unref();
  }

  private async onTime(): Promise<void> {
    if (!this.mayWaitForMore()) await this.run();
    this.timer = undefined;
    this.plan();
  }

  private mayWaitForMore(): boolean {
    const sinceMs = performance.now() - this.writtenAt;
    // A checkpoint has just begun. Another one now would only delay the next callers of `save`.
    if (sinceMs < EVERY_MS / 2) return true;
    if (sinceMs >= WAIT_FOR_MORE_MS) return false;
    let unsaved = 0;
    for (const owner of this.changed) {
      unsaved += owner.unsaved;
      if (unsaved >= FEW_DELIVERIES || owner.hasChanges) return false;
    }
    return this.includeAwaitedEnds().length === 0;
  }

  /** Saves the present state. @returns whether that succeeded */
  async flush(): Promise<boolean> {
    // A running checkpoint may have started before the last change. The next one includes it.
    while (this.running !== undefined) await this.running;
    return this.run();
  }

  /** Saves like `flush`, but all callers that arrive during one write share the next write. */
  save(): Promise<boolean> {
    this.next ??= this.writeNext();
    return this.next;
  }

  private async writeNext(): Promise<boolean> {
    // Requests that arrive together share the write.
    await nextTurn();
    while (this.running !== undefined) await this.running;
    this.next = undefined;
    return this.run();
  }

  /**
   * Runs `work` while no checkpoint is under way. Otherwise a checkpoint that was collected earlier
   * could end a row that `work` revives.
   */
  async between(work: () => Promise<void>): Promise<void> {
    while (this.running !== undefined) await this.running;
    const done = work();
    this.running = done
      .then(
        () => true,
        () => false,
      )
      .finally(() => {
        this.running = undefined;
      });
    await done;
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.timer);
  }

  /** The running write, if there is one. Never rejects. */
  get underWay(): Promise<unknown> | undefined {
    return this.running;
  }

  /** Whether the last write succeeded. */
  get healthy(): boolean {
    return this.pauseMs === EVERY_MS;
  }

  private run(): Promise<boolean> {
    this.running ??= this.write().finally(() => {
      this.running = undefined;
    });
    return this.running;
  }

  private async write(): Promise<boolean> {
    const taken = new Map<PartitionOwner, OwnedCheckpoint>();
    try {
      const ends = this.includeAwaitedEnds();
      for (const owner of this.changed) {
        const next = owner.nextCheckpoint();
        if (next !== undefined) taken.set(owner, next);
        else if (owner.isIdle) this.changed.delete(owner);
      }
      if (taken.size > 0) {
        this.writtenAt = performance.now();
        const fenced = await this.store.write([...taken.values()].map((each) => each.checkpoint));
        this.settle(taken, new Set(fenced.map(nameOf)));
        for (const end of ends) this.awaited.changed(end, end.offset);
        if (!this.awaited.isEmpty) for (const each of taken.values()) this.hintAtRows(each);
      }
      this.pauseMs = EVERY_MS;
      return true;
    } catch (error) {
      for (const [owner, each] of taken) owner.notStored(each);
      if (this.healthy) this.log.warn(`Delivery progress cannot be saved: ${String(error)}`);
      this.pauseMs = Math.min(2 * this.pauseMs, LONGEST_PAUSE_MS);
      return false;
    }
  }

  /** Makes the next checkpoint store the awaited ends, even behind a slow event, and lists them. */
  private includeAwaitedEnds() {
    if (this.awaited.isEmpty) return [];
    return [...this.changed].flatMap(({ name: { partition }, lanes }) =>
      [...lanes.active].flatMap(({ lane: { subscriptionUid, checkpoints } }) => {
        const offsets = this.awaited.among({ subscriptionUid, partition }, checkpoints.unsavedEnds);
        if (offsets.length > 0) checkpoints.saveRow();
        return offsets.map((offset) => ({ subscriptionUid, partition, offset }));
      }),
    );
  }

  private hintAtRows({ checkpoint }: OwnedCheckpoint): void {
    const { partition, writes, ends, earlyEnds = [] } = checkpoint;
    for (const { subscriptionUid, offset, state } of writes)
      this.awaited.changed(
        { subscriptionUid, partition },
        offset,
        state === 'dead' || state === 'done',
      );
    for (const { subscriptionUid, offset } of [...ends, ...earlyEnds])
      this.awaited.changed({ subscriptionUid, partition }, offset);
  }

  private settle(
    taken: ReadonlyMap<PartitionOwner, OwnedCheckpoint>,
    fenced: ReadonlySet<string>,
  ): void {
    for (const [owner, each] of taken) {
      if (fenced.has(nameOf(owner.name))) this.onFenced(owner);
      else owner.stored(each);
    }
  }
}
