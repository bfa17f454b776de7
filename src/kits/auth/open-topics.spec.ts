import { StateTable } from '#kafka/transport/state/state-table.js';
import type { KeyState } from '#model/access/key-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { OpenTopics } from './open-topics.js';
import { requirePublishing, requireTopic } from './permissions.js';
import { principalOf } from './principal.js';

const keyOf = (limits: Partial<KeyState> = {}) =>
  principalOf({
    tenant: 'acme',
    scopes: ['publish'],
    topics: null,
    publishTopics: null,
    subscriptions: null,
    ...limits,
  } as KeyState);

describe('the topics of a key', () => {
  let version = 0;
  let table: StateTable<TopicState>;
  let open: OpenTopics;
  const put = (name: string, settings: Partial<TopicState>) =>
    table.apply({ uid: name, version: (version += 1), state: { name, ...settings } as TopicState });

  beforeEach(() => {
    table = new StateTable(async () => Boolean(put('late', { openToTenants: true })));
    open = new OpenTopics(table);
    put('open', { openToTenants: true });
    put('closed', { portal: true, requireTenant: true });
  });

  it.each([
    [{}, ['open'], ['open'], ['open']],
    [{ topics: ['closed'] }, ['closed'], ['closed'], ['closed']],
    [{ topics: [] }, [], [], []],
    [{ subscriptions: ['jobs'] }, ['open'], [], null],
    [{ subscriptions: ['jobs'], publishTopics: ['closed'] }, [], [], null],
    [{ tenant: null }, null, null, null],
  ])('follow from the limits %j', (limits, publishTopics, topics, subscriptionTopics) => {
    expect(open.grantTo(keyOf(limits))).toMatchObject({
      publishTopics,
      topics,
      subscriptionTopics,
    });
  });

  it('are none until the open ones are granted, and the error says what to do', () => {
    for (const check of [requirePublishing, requireTopic])
      expect(() => check(keyOf(), 'open')).toThrow(/openToTenants/);
  });

  it('lose a topic that is closed', () => {
    const key = keyOf();
    const earlier = open.grantTo(key);
    put('open', { openToTenants: false });
    for (const caller of [key, earlier]) expect(open.grantTo(caller).topics).toEqual([]);
  });

  it('wait for Kafka only if the requested topic seems closed', async () => {
    expect((await open.grantFor(keyOf(), 'open')).topics).toEqual(['open']);
    expect((await open.grantFor(keyOf(), 'late')).topics).toEqual(['late', 'open']);
  });
});
