import { setImmediate as nextTurn } from 'node:timers/promises';

import type { EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { LaneRow, PartitionCheckpoint, PartitionName } from '../core/checkpoint.js';
import { Acquisitions, type AcquireServices } from './acquisitions.js';
import type { Ownership } from './partition-owner.js';

const row = (subscriptionUid: string, fromOffset: number | null): LaneRow => ({
  subscriptionUid,
  fromOffset,
  reason: fromOffset === null ? null : 'full',
  haltedAt: null,
  filterRevision: 1,
  settled: null,
  seek: 0,
  putAt: 0,
});

const ROWS = 16;
const lanesFor = (count: number) => Array.from({ length: count }, (_, at) => row(`${at}`, null));
const orders = (count: number): readonly PartitionName[] =>
  Array.from({ length: count }, (_, partition) => ({ topic: 'orders', partition }));

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await nextTurn();
}

/** Kafka and a store in memory. A test makes steps fail by throwing in the `before…` hooks. */
class World {
  lanesOf = (_partition: number): readonly LaneRow[] => [];
  beforePage = (_partition: number, _from: number, _rows: number): void => undefined;
  beforeCommit = (): void => undefined;
  afterWrite = (): void => undefined;
  readonly withoutOffsets = new Set<number>();
  readonly withoutLeader = new Set<number>();
  readonly epochs: number[] = [];
  readonly groups: number[] = [];
  readonly committed: number[] = [];
  readonly written: PartitionCheckpoint[] = [];
  readonly owned: Ownership[] = [];
  loadedLanes = 0;
  covered: Ownership['reconciled']['covered'] = [];

  private readonly admin = {
    describeTopic: async (name: string) => {
      if (name === 'forbidden') throw new LogUnavailable('not allowed');
      return name === 'orders' ? { name, id: 'k', partitions: [] } : undefined;
    },
    knownOffsets: async (_topic: string, at: string, partitions: readonly number[]) => {
      const known = partitions.filter((one) => !this.withoutOffsets.has(one));
      return new Map(known.map((one) => [one, at === 'earliest' ? 0 : 500]));
    },
    epochEnd: async (_topic: string, partition: number) => {
      if (this.withoutLeader.has(partition)) throw new LogUnavailable('no leader');
    },
  };

  private readonly store: AcquireServices['store'] = {
    acquire: async (names, rows) => {
      this.groups.push(names.length);
      return names.map((name) => ({
        ...name,
        ...this.page(name.partition, 0, rows!),
        ownerEpoch: (this.epochs[name.partition] = (this.epochs[name.partition] ?? 0) + 1),
        stored: { topicId: 'k', floor: 200, leaderEpoch: 1 },
      }));
    },
    nextPage: async ({ partition, ownerEpoch, nextCursor }, rows) => {
      const page = this.page(partition, Number(nextCursor), rows);
      return ownerEpoch === this.epochs[partition] ? page : undefined;
    },
    write: async (checkpoints) => {
      const repeats = checkpoints.filter(({ partition, ownerEpoch }) =>
        this.written.some((one) => one.partition === partition && one.ownerEpoch === ownerEpoch),
      );
      this.written.push(...checkpoints);
      this.afterWrite();
      return repeats;
    },
  };

  readonly acquisitions = new Acquisitions(
    {
      eventLog: { admin: this.admin } as unknown as EventLog,
      store: this.store,
      commit: async (offsets) => {
        this.beforeCommit();
        this.committed.push(...offsets.map(({ partition }) => partition));
      },
      knows: (uid) => uid !== 'unheard-of',
      own: async (ownership) => void this.owned.push(ownership),
    },
    { rows: ROWS, retryMs: 0 },
  );

  get started(): readonly number[] {
    return this.owned.map(({ name }) => name.partition);
  }

  private page(partition: number, from: number, rows: number) {
    this.beforePage(partition, from, rows);
    const lanes = this.lanesOf(partition).slice(from, from + rows);
    this.loadedLanes += lanes.length;
    const nextCursor = lanes.length === rows ? `${from + rows}` : undefined;
    return { lanes, covered: this.covered, pending: [], nextCursor };
  }
}

function failOnce(): () => void {
  let calls = 0;
  return () => {
    if ((calls += 1) === 1) throw new Error('timeout');
  };
}

describe('acquiring partitions', () => {
  let world: World;

  beforeEach(() => void (world = new World()));
  afterEach(() => world.acquisitions.stop());

  it('starts the others while Kafka cannot return the state of some, and says why', async () => {
    world.withoutOffsets.add(3);
    world.withoutLeader.add(5);
    const unknown = [
      { topic: 'gone', partition: 8 },
      { topic: 'forbidden', partition: 9 },
    ];
    void world.acquisitions.acquire([...orders(8), ...unknown]);
    await until(() => world.acquisitions.unserved.some(({ reason }) => /not allowed/.test(reason)));
    const sound = [0, 1, 2, 4, 6, 7];
    expect([world.started, world.committed]).toEqual([sound, sound]);
    expect(world.written.map(({ partition }) => partition)).toEqual(sound);
    expect(world.acquisitions.unserved.map(({ partition }) => partition)).toEqual([3, 5, 8, 9]);
    world.withoutLeader.clear();
    await until(() => world.started.includes(5));
  });

  it('stores a row for a covered lane whose subscription it does not know', async () => {
    world.covered = [{ filterRevision: 3, uids: ['known', 'unheard-of'] }];
    await world.acquisitions.acquire(orders(1));
    expect(world.written[0]?.lanes).toMatchObject([
      { subscriptionUid: 'unheard-of', fromOffset: 200, filterRevision: 3 },
    ]);
    expect(world.owned[0]?.reconciled.covered).toEqual([{ filterRevision: 3, uids: ['known'] }]);
  });

  it('acquires small partitions in groups', async () => {
    await world.acquisitions.acquire(orders(40));
    expect([world.started.length, world.groups]).toEqual([40, [16, 16, 8]]);
  });

  it('starts small partitions first, and each large one before it loads the next', async () => {
    world.lanesOf = (partition) => lanesFor(partition === 2 ? 1 : 100);
    const startedBefore: (readonly number[])[] = [];
    world.beforePage = (partition, from) => {
      if (from > 0) startedBefore[partition] ??= world.started;
    };
    await world.acquisitions.acquire(orders(3));
    expect(startedBefore).toEqual([[2], [2, 0]]);
  });

  it('loads each lane once from a store that times out on large pages', async () => {
    const lanes = lanesFor(100);
    world.lanesOf = () => lanes;
    world.beforePage = (_partition, _from, rows) => {
      if (rows > 3) throw new Error('timeout');
    };
    world.beforeCommit = failOnce();
    await world.acquisitions.acquire(orders(1));
    expect(world.owned).toMatchObject([{ ownerEpoch: 1, reconciled: { lanes } }]);
    expect(world.loadedLanes).toBe(100);
  });

  it('starts the others while the store always fails for one', async () => {
    world.beforePage = (partition) => {
      if (partition === 0) throw new Error('timeout');
    };
    void world.acquisitions.acquire(orders(3));
    await until(() => world.started.length === 2);
    expect(world.acquisitions.unserved).toEqual([
      { ...orders(1)[0], reason: 'acquiring, 0 subscriptions loaded: timeout' },
    ]);
  });

  it('drops its pages if another owner has come between', async () => {
    world.lanesOf = () => lanesFor(40);
    const moved = lanesFor(40).map(({ subscriptionUid }) => row(subscriptionUid, 7));
    world.beforePage = (_partition, from) => {
      if (from === 0 || world.epochs[0] !== 1) return;
      world.epochs[0] = 2;
      world.lanesOf = () => moved;
    };
    await world.acquisitions.acquire(orders(1));
    expect(world.owned).toMatchObject([{ ownerEpoch: 3, reconciled: { lanes: moved } }]);
  });

  it('loads again if the response to its first checkpoint was lost', async () => {
    world.afterWrite = failOnce();
    await world.acquisitions.acquire(orders(1));
    expect(world.owned).toMatchObject([{ ownerEpoch: 2 }]);
  });

  it.each(['beforePage', 'beforeCommit', 'afterWrite'] as const)(
    'does not start a partition that is revoked in %s',
    async (step) => {
      world[step] = () => world.acquisitions.cancel(orders(1)[0]!);
      await world.acquisitions.acquire(orders(2));
      expect([world.started, world.acquisitions.unserved]).toEqual([[1], []]);
    },
  );

  it('stores only the position of subscriptions that this process does not know yet', async () => {
    world.lanesOf = () => [row('known', null), row('behind', 20), row('unheard-of', null)];
    await world.acquisitions.acquire(orders(1));
    expect(world.written[0]!.lanes).toEqual([{ ...row('unheard-of', 200), reason: 'start' }]);
  });
});
