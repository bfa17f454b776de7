import type { EventLog, OffsetAt } from '#kafka/client/event-log.js';
import type { Clock } from '#lib/time/clock.js';
import { RangeStart } from './range-start.js';

const to = '2026-03-02T00:00:00Z';

/** The range up to midnight, which has five events. */
function rangeAt(secondsAfter: number, latest: number) {
  const offsets = async (_: string, at: OffsetAt) =>
    new Map([[0, at === 'earliest' ? 0 : at === 'latest' ? latest : 5]]);
  const clock = { now: () => new Date(Date.parse(to) + secondsAfter * 1000) } as Clock;
  const start = new RangeStart(
    { admin: { offsets, describeTopic: async () => undefined } } as unknown as EventLog,
    clock,
  );
  return start.ranges({ name: 'orders', id: 'k' }, { to });
}

describe('a range that ends at a time', () => {
  it('is not fixed while earlier events may still arrive', async () => {
    await expect(rangeAt(2, 5)).rejects.toMatchObject({ retryAfterSeconds: 10 });
  });

  it('is fixed after that, or when a later event is stored', async () => {
    const range = [{ partition: 0, from: 0, to: 5 }];
    expect([await rangeAt(12, 5), await rangeAt(2, 6)]).toEqual([range, range]);
  });
});
