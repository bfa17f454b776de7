import { unfinishedOf } from './unfinished.js';

describe('a backlog behind the failed messages of a limited queue', () => {
  it.each([
    [{}, 'time'],
    [{ ready: 1 }, undefined],
    [{ leased: 1 }, undefined],
    [{ unread: 1 }, undefined],
    [{ blocked: 0 }, undefined],
  ])('with the counts %j needs %s', async (counts, needs) => {
    const stats = { ready: 0, leased: 0, unread: 0, blocked: 9, ...counts };
    const partitions = [{ partition: 0, committedOffset: 1, behind: { reason: 'full' } }];
    const data = [{ nextAttemptAt: '2999-01-01T00:00:00Z' }];
    const request = async (_: string, path: string) =>
      path.endsWith('stats') ? stats : { data, partitions, nextCursor: null };
    const queue = { id: 'jobs', kind: 'queue', status: 'active', queue: { perTenant: {} } };
    const found = await unfinishedOf({ request } as never, queue as never);
    expect(found.map((each) => each.needs)).toEqual(['time', needs]);
  });
});
