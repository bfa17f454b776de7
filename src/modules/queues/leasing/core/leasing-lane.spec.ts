import { defaultLaneLimits } from '#engine/core/lane/lane-options.js';
import { PendingBudget } from '#engine/core/lane/pending-budget.js';
import { listLane } from './lane-listing.js';
import { LeasingLane } from './leasing-lane.js';
import '#engine/core/testing/check-transitions.js';

const record = { key: null, value: null, headers: [], timestamp: 0 };
const FAULT = { code: 'TEST.REFUSED', message: 'refused' };
const ignore = (): void => undefined;

/** A lane with one ready message. */
function laneOf(): LeasingLane {
  const options = {
    subscriptionUid: 'u',
    topicId: 't',
    ordered: () => true,
    schedule: () => ({ backoffsMs: [], jitter: 0 }),
    budget: new PendingBudget(100).share(),
    limits: defaultLaneLimits,
    summarise: () => ({ messageId: 'm', eventId: 'e', source: 's', type: 't', key: null }),
    row: undefined,
    startOffset: 0,
    liveOffset: 9,
    filterRevision: 1,
  };
  const lane = new LeasingLane(options, {
    isAsked: () => true,
    wantedReady: () => ({ count: 0, bytes: Infinity }),
    refused: ignore,
    stored: ignore,
  });
  lane.offer({ offset: 0, recordKey: 'k', record }, 0);
  return lane;
}

const collect = ({ checkpoints }: LeasingLane) =>
  checkpoints.collect({ floor: 0, sequence: 1, runningDue: 0 });

describe("a queue's lane", () => {
  it('hands out nothing until the ack of an unread message is stored', () => {
    const lane = laneOf();
    lane.unread.settle(5);
    const changes = collect(lane);
    expect([lane.hasNext(0), lane.take(0, false)]).toEqual([false, undefined]);
    lane.checkpoints.stored(changes);
    expect([lane.hasNext(0), lane.take(0, false)?.offset]).toEqual([true, 0]);
  });

  it('lists finished messages from the last one, also if it has dropped waiting ones', () => {
    const lane = laneOf();
    for (const offset of [1, 2, 3]) lane.offer({ offset, recordKey: null, record }, 0);
    lane.jobs.ack(lane.take(0, false)!);
    lane.checkpoints.stored(collect(lane));
    lane.goBehind('full', 9);
    const question = { state: 'completed', after: [9], count: 1 } as const;
    expect(listLane({ lane, unreadFrom: 1 }, 0, question, 0).edge).toBe(1);
  });

  it.each([
    [false, [{ state: 'dead', attempts: 0, error: FAULT }]],
    [true, []],
  ])('refuses a taken message, unless a late ack has ended it: %s', (isAcked, writes) => {
    const lane = laneOf();
    const delivery = lane.take(0, false)!;
    if (isAcked) lane.jobs.ack(delivery);
    lane.jobs.refuse(delivery, record, FAULT);
    expect(collect(lane).writes).toMatchObject(writes);
  });
});
