import type { EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import type {
  CheckpointStore,
  AcquiredPartition,
  LaneRow,
  PartitionCheckpoint,
  PartitionName,
} from '../core/checkpoint.js';
import { acquirePartitions, type AcquireServices } from './acquire-partitions.js';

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

/** A topic of 40 partitions. Partition 3 returns no offsets, and 5 has no leader. */
function setUp(lanes: readonly LaneRow[] = []) {
  const written: PartitionCheckpoint[] = [];
  const groups: number[] = [];
  const committed: number[] = [];
  const known = (partitions: readonly number[], offset: number) =>
    new Map(partitions.filter((one) => one !== 3).map((one) => [one, offset]));
  const admin = {
    describeTopic: async (name: string) => {
      if (name === 'forbidden') throw new LogUnavailable('not allowed');
      return name === 'orders' ? { name, id: 'k', partitions: [] } : undefined;
    },
    knownOffsets: async (_topic: string, at: string, partitions: readonly number[]) =>
      known(partitions, at === 'earliest' ? 0 : 500),
    epochEnd: async (_topic: string, partition: number) => {
      if (partition === 5) throw new LogUnavailable('no leader');
      return undefined;
    },
  };
  const store = {
    acquire: async (names: readonly PartitionName[]): Promise<readonly AcquiredPartition[]> => {
      groups.push(names.length);
      const stored = { topicId: 'k', floor: 200, leaderEpoch: 1 };
      return names.map((name) => ({
        ...name,
        ownerEpoch: 7,
        stored,
        lanes,
        pending: [],
        counts: new Map(),
      }));
    },
    write: async (checkpoints: readonly PartitionCheckpoint[]) => {
      written.push(...checkpoints);
      return [];
    },
  };
  const services: AcquireServices = {
    eventLog: { admin } as unknown as EventLog,
    store: store as unknown as CheckpointStore,
    commit: async (offsets) => {
      committed.push(...offsets.map(({ partition }) => partition));
    },
    knows: (uid) => uid === 'known',
  };
  const acquire = async (names: readonly PartitionName[]): Promise<readonly number[]> => {
    const acquired: number[] = [];
    await acquirePartitions(services, names, ({ name }) => acquired.push(name.partition));
    return acquired;
  };
  return { acquire, written, groups, committed };
}

const orders = (count: number): readonly PartitionName[] =>
  Array.from({ length: count }, (_, partition) => ({ topic: 'orders', partition }));

describe('acquiring partitions', () => {
  it('skips partitions whose state Kafka cannot return now, and acquires the others', async () => {
    const { acquire, written, committed } = setUp();
    const names = [...orders(8), { topic: 'gone', partition: 0 }];
    const sound = [0, 1, 2, 4, 6, 7];
    expect(await acquire([...names, { topic: 'forbidden', partition: 0 }])).toEqual(sound);
    expect(committed).toEqual(sound);
    expect(written.map(({ partition }) => partition)).toEqual(sound);
  });

  it('fails if Kafka describes no topic at all', async () => {
    await expect(setUp().acquire([{ topic: 'forbidden', partition: 0 }])).rejects.toThrow(
      'not allowed',
    );
  });

  it('acquires partitions in groups', async () => {
    const { acquire, groups } = setUp();
    expect(await acquire(orders(40))).toHaveLength(38);
    expect(groups).toEqual([16, 16, 8]);
  });

  it('stores the position of subscriptions that this process does not know yet', async () => {
    const lanes = [row('known', null), row('behind', 20), row('unheard-of', null)];
    const { acquire, written } = setUp(lanes);
    await acquire(orders(1));
    expect(written[0]!.lanes).toEqual([
      row('known', null),
      row('behind', 20),
      { ...row('unheard-of', 200), reason: 'start' },
    ]);
  });
});
