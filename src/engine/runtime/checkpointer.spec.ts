import { jest } from '@jest/globals';

import type { CheckpointStore, PartitionCheckpoint } from '../core/checkpoint.js';
import { Checkpointer } from './checkpointer.js';
import type { OwnedCheckpoint, PartitionOwner } from './partition-owner.js';

/** A partition with a floor that moves. */
class MovingFloor {
  floor = 0;
  saved = 0;
  unsaved = 0;
  hasChanges = false;
  visits = 0;

  constructor(readonly name: { readonly topic: string; readonly partition: number }) {}

  get isIdle(): boolean {
    return this.floor === this.saved;
  }

  nextCheckpoint(): OwnedCheckpoint | undefined {
    this.visits += 1;
    const { floor, name } = this;
    return this.isIdle
      ? undefined
      : { checkpoint: { ...name, floor } as PartitionCheckpoint, parts: [], sleeperGaps: 0 };
  }

  stored({ checkpoint }: OwnedCheckpoint): void {
    this.saved = checkpoint.floor;
  }

  notStored(): void {}
}

const setUp = () => {
  const written: (readonly number[])[] = [];
  const store = {
    write: async (checkpoints: readonly PartitionCheckpoint[]) => {
      written.push(checkpoints.map(({ floor }) => floor));
      return [];
    },
  } as unknown as CheckpointStore;
  const quiet = { log: () => undefined, warn: () => undefined };
  const checkpointer = new Checkpointer(store, {
    log: quiet,
    onFenced: quiet.log,
    onFailed: quiet.log,
  });
  const partitions = [0, 1].map((partition) => new MovingFloor({ topic: 't', partition }));
  const change = (index: number, floor: number, unsaved: number): void => {
    Object.assign(partitions[index]!, { floor, unsaved });
    checkpointer.add(partitions[index] as unknown as PartitionOwner);
  };
  return { written, checkpointer, partitions, change };
};

describe('the checkpointer', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it('saves soon after many deliveries or changes, and otherwise waits for more', async () => {
    const { written, change, partitions } = setUp();
    await jest.advanceTimersByTimeAsync(1_000);
    change(0, 20, 20);
    await jest.advanceTimersByTimeAsync(50);
    expect(written).toEqual([[20]]);
    change(0, 21, 1);
    await jest.advanceTimersByTimeAsync(100);
    expect(written).toHaveLength(1);
    await jest.advanceTimersByTimeAsync(200);
    expect(written).toEqual([[20], [21]]);
    partitions[0]!.hasChanges = true;
    change(0, 22, 1);
    await jest.advanceTimersByTimeAsync(50);
    expect(written).toEqual([[20], [21], [22]]);
  });

  it('adds no checkpoint right after one on request', async () => {
    const { written, checkpointer, change } = setUp();
    change(0, 20, 20);
    await jest.advanceTimersByTimeAsync(40);
    await checkpointer.save();
    change(0, 40, 20);
    await jest.advanceTimersByTimeAsync(10);
    expect(written).toEqual([[20]]);
    await jest.advanceTimersByTimeAsync(50);
    expect(written).toEqual([[20], [40]]);
  });

  it('does not look at idle partitions', async () => {
    const { change, partitions } = setUp();
    change(0, 20, 20);
    await jest.advanceTimersByTimeAsync(1_000);
    const { visits } = partitions[0]!;
    await jest.advanceTimersByTimeAsync(10_000);
    expect(partitions.map((one) => one.visits)).toEqual([visits, 0]);
    expect(jest.getTimerCount()).toBe(0);
  });

  it('saves everything at once on request', async () => {
    const { written, checkpointer, change } = setUp();
    change(0, 1, 1);
    change(1, 2, 1);
    await expect(checkpointer.save()).resolves.toBe(true);
    expect(written).toEqual([[1, 2]]);
  });
});
