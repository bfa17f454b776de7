import { StateTable } from '#kafka/transport/state/state-table.js';
import type { Principal } from '#kits/auth/principal.js';
import { subscriptionState } from '#kits/subscriptions/testing/subscription-state.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { VisibleSubscriptions } from './visible-subscriptions.js';

describe('the subscriptions that a key sees', () => {
  const table = new StateTable<SubscriptionState>(async () => true);
  const visible = new VisibleSubscriptions(table, new StateTable(async () => true));
  const put = (id: string, more: Partial<SubscriptionState>, version = 1) =>
    table.apply({ uid: id, version, state: subscriptionState({ uid: id, id, ...more }) });
  for (const id of ['a', 'b', 'c']) put(id, { tenant: id });
  put('c', { tenant: 'c', status: 'paused' }, 2);
  put('d', { tenant: 'a', topic: 'other', topicUid: 'other' });
  put('e', { tenant: 'e', topic: 'other', topicUid: 'other', followsPortal: true });
  put('f', { tenant: 'f', topic: 'other', topicUid: 'other', deletedTopics: ['secret'] });
  const keyWith = (limits: object) =>
    ({ tenant: null, subscriptions: null, subscriptionTopics: null, ...limits }) as Principal;

  it.each([
    [{}, ['a,b', 'c', 'd', 'e', 'f']],
    [{ tenant: 'a' }, ['a', 'd']],
    [{ subscriptions: ['b', 'b'] }, ['b']],
    [{ tenant: 'a', subscriptions: ['a', 'b'] }, ['a']],
    [{ subscriptionTopics: ['other'] }, ['d']],
  ])('with the limits %j are the groups %j', (limits, expected) => {
    const groups = visible.groups(keyWith(limits));
    expect(groups.map(({ members }) => [...members.keys()].join())).toEqual(expected);
  });

  it.each([{ tenant: 'b' }, { id: 'b' }])("exclude another tenant's, asked for by %j", (only) => {
    expect(visible.all(keyWith({}), only)).toMatchObject([{ id: 'b' }]);
    expect(visible.all(keyWith({ tenant: 'a' }), only)).toEqual([]);
  });
});
