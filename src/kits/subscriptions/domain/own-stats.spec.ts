import { ownStats, type OffsetStats } from './own-stats.js';

describe('the stats for a tenant', () => {
  it.each<[OffsetStats, object]>([
    [{ partitions: [{ lag: 0 }] }, { isCaughtUp: true }],
    [{ partitions: [{ lag: 0 }, { lag: 493 }] }, { isCaughtUp: false }],
    [{ partitions: [{ lag: 0 }], offlinePartitions: [1] }, { isCaughtUp: false }],
    [{ unread: 0 }, { unread: 0, isCaughtUp: true }],
    [{ unread: 493 }, { unread: 0, isCaughtUp: false }],
  ])('turn %j into %j', (stats, shown) => {
    expect(ownStats(stats)).toEqual(shown);
  });
});
