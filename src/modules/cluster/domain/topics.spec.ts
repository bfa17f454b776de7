import { topicOf, type Topic } from './topics.js';
import { replicationWarnings } from './warnings.js';

function topic(
  replicas: number[],
  inSync: number[],
  minimum: number | null,
  owner: Topic['owner'] = 'catalog',
) {
  const partitions = [replicas, inSync].map((inSyncReplicas, partition) => ({
    topic: 'orders',
    partition,
    leader: inSyncReplicas[0] ?? null,
    leaderEpoch: 0,
    replicas,
    inSyncReplicas,
    offlineReplicas: [],
  }));
  return topicOf(
    { name: 'orders', isInternal: false, minInSyncReplicas: minimum, partitions },
    owner,
  );
}

describe('a topic of three replicas', () => {
  it.each([
    [[1, 2, 3], 2, 'healthy'],
    [[2, 3], 2, 'under-replicated'],
    [[3], 2, 'below-minimum'],
    [[3], null, 'under-replicated'],
    [[], 2, 'offline'],
  ])('with %j in sync in one partition and the minimum %j is %s', (inSync, minimum, state) => {
    expect(topic([1, 2, 3], inSync, minimum).state).toBe(state);
  });
});

describe('the warnings about replication', () => {
  const weak = [topic([1], [1], 1), topic([1], [1], 2, 'millrace'), topic([1, 2], [1, 2], 1)];

  it('count each weak topic once', () => {
    expect(replicationWarnings(3, weak)).toEqual([
      expect.stringContaining("2 of Millrace's topics have replication factor 1"),
      expect.stringContaining("1 of Millrace's topics has min.insync.replicas 1"),
    ]);
  });

  it('ignore a single broker, foreign topics and unknown settings', () => {
    expect(replicationWarnings(1, weak)).toEqual([]);
    expect(replicationWarnings(3, [topic([1], [1], 1, 'other'), topic([1, 2], [1], null)])).toEqual(
      [],
    );
  });
});
