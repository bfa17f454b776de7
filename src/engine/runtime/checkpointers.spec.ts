import { eventually } from '../../../test/support/eventually.js';
import type { PartitionCheckpoint } from '../core/checkpoint.js';
import { LARGE } from './checkpointer.js';
import { Checkpointers, FORGIVE_MS } from './checkpointers.js';
import type { PartitionOwner } from './partition-owner.js';

const WINDOW = { records: 1_600, bytes: 160 };
const ignore = (): void => undefined;

/** A store that refuses each write with the partition `bad`, and the owners of partitions. */
class World {
  now = 0;
  isDown = false;
  bad: string | undefined = 'bad';
  /** A refusal waits for it, like a statement for its timeout. */
  refusing: Promise<void> | undefined;
  onWrite = ignore;
  readonly tried: string[] = [];
  readonly stored = new Map<string, number>();
  readonly givenUp: [topic: string, pauseMs: number][] = [];
  readonly all: Checkpointers = new Checkpointers({
    store: { write: (checkpoints) => this.write(checkpoints), isOutage: async () => this.isDown },
    clock: { monotonicMs: () => this.now },
    log: { log: ignore, warn: ignore },
    onFenced: ignore,
    giveUp: (owner, backoffMs) => {
      this.givenUp.push([owner.name.topic, backoffMs]);
      this.all.remove(owner);
    },
  });

  constructor() {
    // Only `save` writes, so that the order of the writes is certain.
    this.all.stop();
  }

  /** @param rows the size of its checkpoints */
  own(topic: string, rows = 0) {
    const name = { topic, partition: 0 };
    let floor = 0;
    const nextCheckpoint = () =>
      floor === (this.stored.get(topic) ?? 0)
        ? undefined
        : { checkpoint: { ...name, floor, writes: Array.from({ length: rows }) } };
    const owner = {
      name,
      nextCheckpoint,
      stored: ignore,
      notStored: ignore,
    } as unknown as PartitionOwner;
    this.all.acquired(owner);
    const saveFloor = (next: number): Promise<boolean> => {
      floor = next;
      this.all.add(owner);
      return this.all.save(owner);
    };
    return { name, saveFloor };
  }

  /** @returns ends the wait */
  delayRefusals(): () => void {
    let end = ignore;
    this.refusing = new Promise((resolve) => (end = resolve));
    return end;
  }

  hasTried(topics: string): Promise<unknown> {
    return eventually(
      () => this.tried.at(-1),
      (last) => last === topics,
    );
  }

  private async write(checkpoints: readonly PartitionCheckpoint[]): Promise<[]> {
    this.tried.push(checkpoints.map(({ topic }) => topic).join());
    // The caller notes its running write after the first wait.
    queueMicrotask(this.onWrite);
    if (this.isDown || checkpoints.some(({ topic }) => topic === this.bad)) {
      await this.refusing;
      throw new Error('Refused.');
    }
    for (const { topic, floor } of checkpoints) this.stored.set(topic, floor);
    return [];
  }
}

let world: World;
beforeEach(() => void (world = new World()));

describe('a checkpoint that fails for one partition', () => {
  it('is stored for the others, which then share their writes again', async () => {
    const [bad, a, b] = [world.own('bad', 9), world.own('a', 2), world.own('b', 1)];
    const [, ...others] = await Promise.all([bad, a, b].map((each) => each.saveFloor(1)));
    expect([others, world.all.healthy]).toEqual([[true, true], true]);
    await Promise.all([a, b].map((each) => each.saveFloor(2)));
    expect(world.tried.slice(0, -1)).toEqual(['bad,a,b', 'b', 'a', 'bad']);
    expect(world.tried.at(-1)!.split(',').toSorted()).toEqual(['a', 'b']);
    expect(world.givenUp).toEqual([['bad', 1_000]]);
    expect([bad, a].map(({ name }) => world.all.troubleOf(name))).toEqual([
      'its checkpoint has failed: Refused.',
      undefined,
    ]);
  });

  it('confirms no change that came during the failing write, before it is stored', async () => {
    const [bad, good] = [world.own('bad'), world.own('good')];
    const refuse = world.delayRefusals();
    const saves = [bad.saveFloor(1), good.saveFloor(1)];
    await world.hasTried('bad,good');
    const late = good.saveFloor(2).then(() => world.stored.get('good'));
    refuse();
    // The partition `bad` has the first turn, and keeps it for now.
    const refuseAgain = world.delayRefusals();
    await world.hasTried('bad');
    refuseAgain();
    expect(await late).toBe(2);
    await Promise.all(saves);
  });

  it('holds up neither the writes nor the requests of others while its next owner hangs', async () => {
    await world.own('bad').saveFloor(1);
    const [bad, good] = [world.own('bad'), world.own('good')];
    const refuse = world.delayRefusals();
    const hanging = bad.saveFloor(1);
    expect(await good.saveFloor(1)).toBe(true);
    await world.all.between(async (isFree) => {
      expect([isFree(bad.name), isFree(good.name)]).toEqual([false, true]);
    });
    refuse();
    await hanging;
    expect(world.givenUp).toHaveLength(2);
  });

  it('writes nothing of its next owner during a request', async () => {
    await world.own('bad').saveFloor(1);
    world.bad = undefined;
    const next = world.own('bad');
    let saving: Promise<boolean> | undefined;
    await world.all.between(async () => {
      saving = next.saveFloor(1);
      await world.hasTried('bad');
      for (let turn = 0; turn < 3; turn += 1) await new Promise(setImmediate);
      expect(world.stored.size).toBe(0);
    });
    expect(await saving).toBe(true);
  });

  it('lets a request wait for a quick write of its next owner', async () => {
    await world.own('bad').saveFloor(1);
    world.bad = undefined;
    const next = world.own('bad');
    const wasFree = new Promise((resolve) => {
      world.onWrite = () => void world.all.between(async (isFree) => resolve(isFree(next.name)));
    });
    await next.saveFloor(1);
    expect(await wasFree).toBe(true);
  });

  it('is not forgiven for the time in which its write hangs', async () => {
    await world.own('bad').saveFloor(1);
    const next = world.own('bad');
    const refuse = world.delayRefusals();
    const hanging = next.saveFloor(1);
    await eventually(
      () => world.tried.length,
      (count) => count === 3,
    );
    world.now += 3 * FORGIVE_MS;
    expect(world.all.troubleOf(next.name)).toBeDefined();
    refuse();
    await hanging;
    expect(world.givenUp.map(([, backoffMs]) => backoffMs)).toEqual([1_000, 2_000]);
  });

  it('returns later and in smaller steps each time, and recovers step by step', async () => {
    for (let round = 0; round < 2; round += 1) await world.own('bad').saveFloor(1);
    expect(world.givenUp.map(([, backoffMs]) => backoffMs)).toEqual([1_000, 2_000]);
    world.bad = undefined;
    // The time without an owner proves nothing.
    world.now += 9 * FORGIVE_MS;
    const [bad, good] = [world.own('bad'), world.own('good')];
    const window = world.all.windowOf(bad.name, WINDOW);
    const steps = [];
    for (let floor = 1; floor <= 5; floor += 1, world.now += FORGIVE_MS) {
      await Promise.all([bad.saveFloor(floor), good.saveFloor(floor)]);
      const isReported = world.all.troubleOf(bad.name) !== undefined;
      steps.push([window.records, window.bytes, isReported, world.tried.at(-1)!.includes(',')]);
    }
    expect(steps).toEqual([
      [100, 10, true, false],
      [400, 40, false, false],
      [1_600, 160, false, false],
      [1_600, 160, false, false],
      [1_600, 160, false, true],
    ]);
  });
});

describe('a large checkpoint', () => {
  it('is stored beside those of the others, which do not wait for it', async () => {
    const [large, small] = [world.own('bad', LARGE + 1), world.own('small')];
    const refuse = world.delayRefusals();
    const hanging = large.saveFloor(1);
    expect(await small.saveFloor(1)).toBe(true);
    await world.hasTried('bad');
    refuse();
    await hanging;
    expect(await world.own('large', LARGE + 1).saveFloor(1)).toBe(true);
    expect([world.tried, world.stored.get('large')]).toEqual([['small', 'bad', 'large'], 1]);
  });

  it('does not hold up the partitions of a shared write that has failed', async () => {
    const refuse = world.delayRefusals();
    const hanging = world.own('bad', LARGE + 1).saveFloor(1);
    await world.hasTried('bad');
    world.refusing = undefined;
    world.bad = 'worse';
    const saves = ['worse', 'good'].map((topic) => world.own(topic).saveFloor(1));
    expect((await Promise.all(saves))[1]).toBe(true);
    refuse();
    await hanging;
  });
});

describe('an outage of the store', () => {
  it('separates no partition, and gives none up', async () => {
    const owners = [world.own('a'), world.own('b')];
    const saveAll = () => Promise.all(owners.map((each) => each.saveFloor(1)));
    world.isDown = true;
    for (let round = 0; round < 3; round += 1) expect(await saveAll()).toEqual([false, false]);
    expect(world.all.healthy).toBe(false);
    world.isDown = false;
    expect(await saveAll()).toEqual([true, true]);
    expect([new Set(world.tried), world.givenUp]).toEqual([new Set(['a,b']), []]);
  });
});
