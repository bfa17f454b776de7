import { ChangeSubscription } from './change-subscription.js';

const queueWith = (outcomeTopic: string | null) => ({
  id: 'q',
  kind: 'queue',
  topic: 'jobs',
  tenant: null,
  filters: [{ filter: null }],
  options: {},
  recordHeaders: [],
  settings: { outcomeTopic, retry: { backoffSeconds: [] } },
});

/** Sets a compacted outcome topic. Under the lock, the queue has none. */
function setTopic(seen: string | null, scopes: readonly string[]) {
  const unused = {} as never;
  const change = (_: unknown, __: string, work: (...all: object[]) => unknown) =>
    work({}, queueWith(null));
  return new ChangeSubscription(
    { findById: () => queueWith(seen) } as never,
    unused,
    { change } as never,
    { design: () => queueWith('ends'), requirePermitted() {} } as never,
    { show() {} } as never,
    unused,
    { reselect() {} } as never,
    { lockExisting() {} } as never,
    unused,
    { admin: { topicConfigs: async () => ({ 'cleanup.policy': 'compact' }) } } as never,
    { get() {}, indexBy: () => ({ get() {}, lookup: (name: string) => ({ name }) }) } as never,
    unused,
  ).replace(
    {
      scopes: new Set(scopes),
      tenant: null,
      subscriptionTopics: null,
      publishTopics: null,
      subscriptions: null,
    } as never,
    'q',
    () => ({ kind: 'queue', topic: 'jobs', tenant: null }),
  );
}

describe('a change of `outcomeTopic`', () => {
  it('needs the right to publish if another request has just removed that topic', async () => {
    await expect(setTopic('ends', ['manage'])).rejects.toMatchObject({
      code: 'AUTH.SCOPE_MISSING',
    });
  });

  it('refuses a compacted topic', async () => {
    await expect(setTopic(null, ['manage', 'publish'])).rejects.toThrow('is compacted');
  });
});
