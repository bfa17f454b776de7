import {
  rematchOffset,
  SubscriptionMatcher,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { inTopic } from '#model/subscriptions/subscription-topics.js';
import { selectTopics, type Selection, type TopicName } from './webhook-topics.js';

const bills = { topic: 'bills', topicUid: 'b1' };
const formerBills = { topic: 'bills', topicUid: 'b0' };
const orders = { topic: 'orders', topicUid: 'o1' };

function select(present: Selection | undefined, wanted: TopicName[], offset: number) {
  const end = { kafkaTopicId: 'k', start: { 0: offset } };
  return selectTopics(
    present,
    wanted,
    null,
    [bills, formerBills, orders].map((each) => ({ ...each, ...end })),
  );
}

const inBills = (selection: Selection) =>
  inTopic({ ...selection, tenant: null } as SubscriptionState, 'bills')!;

function matching(selection: Selection, offsets: number[]) {
  const matcher = new SubscriptionMatcher(inBills(selection));
  const event = { type: 'paid' } as CloudEvent;
  return offsets.filter((offset) => matcher.matches('k', { partition: 0, offset, event }));
}

describe("a webhook's topic", () => {
  it('stays closed for the period of its removal, however many changes follow', () => {
    let selection = select(select(undefined, [bills], 0), [orders], 5);
    for (let offset = 10; offset < 100; offset += 1) selection = select(selection, [bills], offset);
    expect(matching(selection, [4, 5, 9, 10, 99])).toEqual([4, 10, 99]);
    expect(inBills(selection).filters).toHaveLength(34);
  });

  it.each([
    ['known', { ...select(undefined, [orders], 0), deletedTopics: ['bills'] }],
    ['not known yet', select(undefined, [formerBills], 0)],
  ])('moves the lane of a former topic, whose deletion is %s, to its start', (_, present) => {
    const selection = select(present, [bills, orders], 5);
    expect(matching(selection, [4, 5])).toEqual([5]);
    expect(
      rematchOffset(inBills(selection), 0, { topicId: 'k', offset: 9, filterRevision: 1 }),
    ).toBe(5);
  });
});
