import { unfinishedOf } from './unfinished.js';

describe('a backlog behind the failed messages of a limited queue', () => {
  it.each([
    [{}, 'time'],
    [{ waiting: 2 }, undefined],
    [{ running: 1 }, undefined],
    [{ unread: 1 }, undefined],
    [{ waitingInOrder: 0 }, undefined],
  ])('with the counts %j needs %s', async (counts, needs) => {
    const undelivered = { events: 2, isExact: true };
    const stats = {
      backlog: 0,
      waiting: 1,
      waitingInOrder: 1,
      running: 0,
      unread: 0,
      undelivered,
      ...counts,
    };
    const jobs = [
      { state: 'retrying', nextAttemptAt: '2999-01-01T00:00:00Z' },
      { state: 'waiting' },
    ];
    const request = async (_: string, path: string, { query }: { query?: { state: string } }) =>
      path.endsWith('stats')
        ? stats
        : { data: jobs.filter(({ state }) => state === query!.state), nextCursor: null };
    const queue = { id: 'jobs', kind: 'queue', status: 'active', queue: { perTenant: {} } };
    const found = await unfinishedOf({ request } as never, queue as never);
    expect(found.map((each) => each.needs)).toEqual(['time', needs]);
  });
});
