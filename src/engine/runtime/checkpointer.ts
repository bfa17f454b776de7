import { setImmediate as nextTurn } from 'node:timers/promises';

import { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { nameOf, type CheckpointStore, type PartitionCheckpoint } from '../core/checkpoint.js';
import type { OwnedCheckpoint, PartitionOwner } from './partition-owner.js';
import type { DeliveryLog } from './ports.js';

const EVERY_MS = 50;
const LONGEST_BACKOFF_MS = 1_000;
/**
 * If few deliveries ended and nothing else changed, a checkpoint waits for more, up to this time.
 * A crash then repeats no more deliveries than it would at a high rate.
 */
const FEW_DELIVERIES = 16;
const WAIT_FOR_MORE_MS = 250;
/**
 * A checkpoint with more changes than this takes so long that no other partition should wait for
 * it.
 */
export const LARGE = 2_000;

/** Dependencies and callbacks of a `Checkpointer`. */
export interface CheckpointerOptions {
  readonly log: DeliveryLog;
  readonly awaited?: AwaitedEvents | undefined;
  /** Called when the store rejects a checkpoint, because another process owns the partition. */
  readonly onFenced: (owner: PartitionOwner) => void;
  /**
   * Called when a write fails although the store is available. The callback must remove these
   * partitions from the `Checkpointer`.
   */
  readonly onFailed: (error: unknown, smallestFirst: readonly PartitionOwner[]) => void;
  /**
   * Called instead of writing a partition's checkpoint that exceeds `LARGE`. The callback must
   * remove the partition from the `Checkpointer`.
   */
  readonly onLarge?: (owner: PartitionOwner) => void;
  /** Called after each write that has succeeded, or has found nothing to store. */
  readonly onWritten?: (wasLarge: boolean) => void;
}

const sizeOf = (checkpoint: PartitionCheckpoint | undefined): number =>
  Object.values(checkpoint ?? {}).reduce<number>(
    (sum, part) => sum + (Array.isArray(part) ? part.length : 0),
    0,
  );

/**
 * Writes checkpoints: every 50 ms, it saves the progress of its partitions (their changed floors,
 * lanes and pending records) in one transaction. It only looks at partitions that reported a
 * change, so idle ones cost nothing.
 */
export class Checkpointer {
  private readonly changed = new Set<PartitionOwner>();
  private timer: NodeJS.Timeout | undefined;
  private writtenAt = -Infinity;
  private running: Promise<boolean> | undefined;
  private backoffMs = EVERY_MS;
  private stopped = false;
  /** The next write, which callers of `save` wait for. */
  private next: Promise<boolean> | undefined;
  private readonly awaited: AwaitedEvents;

  constructor(
    private readonly store: Pick<CheckpointStore, 'write' | 'isOutage'>,
    private readonly options: CheckpointerOptions,
  ) {
    this.awaited = options.awaited ?? new AwaitedEvents();
  }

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
    this.timer = setTimeout(() => void this.onTime(), this.backoffMs);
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

  /**
   * Writes a checkpoint without waiting for the timer, for callers that need their changes stored
   * before they go on. All callers that arrive during one write share the next write.
   * @returns whether that succeeded
   */
  save(): Promise<boolean> {
    this.next ??= this.writeNext();
    return this.next;
  }

  private async writeNext(): Promise<boolean> {
    // Requests that arrive together share the write.
    await nextTurn();
    // A running checkpoint may have started before the last change. The next one includes it.
    while (this.running !== undefined) await this.running;
    this.next = undefined;
    return this.run();
  }

  /**
   * Runs `work` while no checkpoint is running. Otherwise a checkpoint that was collected earlier
   * could finish a pending record that `work` has just made active again.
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

  /**
   * The running write, if there is one, for callers whose changes it may already contain. Never
   * rejects.
   */
  get underWay(): Promise<unknown> | undefined {
    return this.running;
  }

  /**
   * How long the running write has lasted, or 0 if there is none. This tells whether a write hangs,
   * and is not worth waiting for.
   */
  get runningMs(): number {
    return this.running === undefined ? 0 : performance.now() - this.writtenAt;
  }

  /** False if the last write failed because the store is unavailable. */
  get healthy(): boolean {
    return this.backoffMs === EVERY_MS;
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
      const hasLarge = this.passOnLarge(taken);
      if (taken.size > 0) {
        this.writtenAt = performance.now();
        const fenced = await this.store.write([...taken.values()].map((each) => each.checkpoint));
        this.settle(taken, new Set(fenced.map(nameOf)));
        for (const end of ends) this.awaited.changed(end, end.offset);
        if (!this.awaited.isEmpty) for (const each of taken.values()) this.hintAtRows(each);
      }
      this.backoffMs = EVERY_MS;
      this.options.onWritten?.(hasLarge);
      return true;
    } catch (error) {
      for (const [owner, each] of taken) owner.notStored(each);
      if (await this.store.isOutage(error)) this.slowDown(error);
      else this.blame(error, taken);
      return false;
    }
  }

  /**
   * Removes large checkpoints from this write, so that they do not delay the other partitions, and
   * passes their partitions to `onLarge`, which writes them separately. During an outage of the
   * store, all partitions stay together.
   * @returns whether any checkpoint is large
   */
  private passOnLarge(taken: Map<PartitionOwner, OwnedCheckpoint>): boolean {
    const { onLarge } = this.options;
    const large = [...taken].filter(([, { checkpoint }]) => sizeOf(checkpoint) > LARGE);
    for (const [owner, each] of onLarge && this.healthy ? large : []) {
      taken.delete(owner);
      owner.notStored(each);
      onLarge!(owner);
    }
    return large.length > 0;
  }

  private slowDown(error: unknown): void {
    if (this.healthy) this.options.log.warn(`Delivery progress cannot be saved: ${String(error)}`);
    this.backoffMs = Math.min(2 * this.backoffMs, LONGEST_BACKOFF_MS);
  }

  /**
   * Reports a failed write to `onFailed`. It names all changed partitions, not only those in the
   * write, because the error may have come from collecting a partition's checkpoint.
   */
  private blame(error: unknown, taken: ReadonlyMap<PartitionOwner, OwnedCheckpoint>): void {
    this.backoffMs = EVERY_MS;
    const sized = [...this.changed].map((owner) => ({
      owner,
      size: sizeOf(taken.get(owner)?.checkpoint),
    }));
    const owners = sized.toSorted((one, other) => one.size - other.size).map(({ owner }) => owner);
    this.options.onFailed(error, owners);
  }

  /**
   * Returns the finished events for whose results an API request is waiting. It makes the next
   * checkpoint store those results, even if a slower, earlier event holds back the floor.
   */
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
      if (fenced.has(nameOf(owner.name))) this.options.onFenced(owner);
      else owner.stored(each);
    }
  }
}
