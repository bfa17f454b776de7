import { Lane } from './lane.js';
import { defaultLaneLimits } from './lane/lane-options.js';
import { PendingBudget } from './lane/pending-budget.js';

describe('a lane whose former owner had settled events beyond its position', () => {
  const settled = { until: 9, except: [4] };
  const row = {
    fromOffset: null,
    reason: null,
    haltedAt: null,
    filterRevision: 1,
    settled,
    seek: 0,
    putAt: 0,
  };

  /** Offsets that the lane delivers when it reads all again. */
  const delivered = (prepare: (lane: Lane) => void): number[] => {
    const lane = new Lane({
      subscriptionUid: 'uid',
      topicId: 'topic',
      ordered: () => false,
      schedule: () => ({ backoffsMs: [], jitter: 0 }),
      budget: new PendingBudget(10).share(),
      limits: defaultLaneLimits,
      summarise: () => ({ messageId: '', eventId: '', source: '', type: '', key: null }),
      row: { subscriptionUid: 'uid', ...row },
      startOffset: 0,
      liveOffset: 2,
      filterRevision: 1,
    });
    prepare(lane);
    const record = { key: null, value: null, headers: [], timestamp: 0 };
    for (let offset = 2; offset < 11; offset += 1)
      lane.offer({ offset, recordKey: null, record }, 0);
    const offsets: number[] = [];
    for (let next = lane.next(0); next !== undefined; next = lane.next(0))
      offsets.push(next.offset);
    return offsets;
  };

  it('delivers only the others', () => {
    expect(delivered(() => undefined)).toEqual([4, 9, 10]);
  });

  it('delivers again what an older filter had matched', () => {
    expect(delivered((lane) => lane.useFilter(2, 7, 0))).toEqual([4, 7, 8, 9, 10]);
  });
});
