import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { BacklogFacts } from './backlog.js';
import { backlogOf, progressOf } from './progress.js';

const at = (offset: number) => ({ topicId: 'log', offsets: new Map([[0, offset]]) });

function reading(positions: BacklogFacts['positions'], more: object = {}) {
  const state = { status: 'active', kafkaTopicId: 'log', start: { 0: 4 }, ...more };
  return {
    state: state as unknown as SubscriptionState,
    facts: { uid: 'a', positions, behind: { 0: 'halted' as const } },
    bounds: { starts: at(2), ends: at(10) },
  };
}

const progress = (...given: Parameters<typeof reading>) => progressOf(reading(...given));

describe('the progress in a partition with the offsets 2 to 9', () => {
  it.each([
    ['begins at the start of the subscription', {}, 4, 6],
    ['follows a seek to before that start', { 0: ['log', 3] }, 3, 7],
    ['has no lag for expired events', { 0: ['log', 1] }, 1, 8],
    ['has no negative lag after a truncation', { 0: ['log', 12] }, 12, 0],
    ["ignores a former topic's partitions", { 0: ['old', 9], 1: ['old', 1] }, 0, 8],
  ] as const)('%s', (_, positions, committedOffset, lag) => {
    expect(progress(positions)).toMatchObject([{ committedOffset, lag }]);
  });

  it.each([
    ['webhook', 4],
    ['queue', 4],
    ['stream', 3],
  ])('of a %s at a floor or cursor before its start is %d', (kind, committedOffset) => {
    const given = reading({ 0: ['log', 3] }, { kind });
    expect(progressOf({ ...given, facts: { ...given.facts, behind: null } })).toMatchObject([
      { committedOffset },
    ]);
    expect(progressOf(given)).toMatchObject([{ committedOffset: 3 }]);
  });

  it('ignores the start of a subscription that is older than the topic', () => {
    expect(progress({}, { kafkaTopicId: 'old' })).toMatchObject([{ lag: 8, behind: null }]);
    expect(progress({ 0: ['log', 3] }, { kafkaTopicId: 'old' })).toMatchObject([
      { lag: 7, behind: { fromOffset: 3, reason: 'halted' } },
    ]);
  });
});

describe("a subscription's backlog", () => {
  const own = { undelivered: { events: 0, isExact: true }, byTopic: [0] };

  it('adds the lag of all partitions and topics', () => {
    const ends = { topicId: 'log', offsets: new Map([10, 100].entries()) };
    const wide = { ...reading({}), bounds: { starts: at(2), ends } };
    expect(backlogOf({ uid: 'a' }, [reading({}), wide], own)?.lag).toBe(112);
  });

  it('is absent unless something waits', () => {
    const atEnd = [reading({ 0: ['log', 10] })];
    expect(backlogOf({ uid: 'a' }, atEnd, own)).toBeUndefined();
    expect(backlogOf({ uid: 'a' }, [reading({}, { status: 'broken' })], own)).toBeUndefined();
    expect(backlogOf({ uid: 'a', deadLetters: 2 }, atEnd, own)).toMatchObject({ deadLetters: 2 });
  });
});
