import { setImmediate as nextTurn } from 'node:timers/promises';

import type { Principal } from '#shared/auth/principal.js';
import { subscriptionState } from '#shared/subscriptions/testing/subscription-state.js';
import { ListDeliveries } from './list-deliveries.js';

it('asks for four statuses of a tenant at once, and stops asking a module that is slow', async () => {
  const rows = Array.from({ length: 25 }, (_, offset) => ({ partition: 0, offset }));
  const requests: ((statuses: object) => void)[] = [];
  let now = 1;
  const deliveries = new ListDeliveries(
    { webhooksOf: () => [subscriptionState({})], topicIdOf: () => 'id' } as never,
    {} as never,
    { find: async () => undefined } as never,
    {
      failedEvents: async () => ({ rows, next: null }),
      statuses: () => new Promise((resolve) => requests.push(resolve)),
    } as never,
    { ofEvents: async () => () => [] } as never,
    { now: () => new Date(now), monotonicMs: () => now },
  );
  const lists = ['acme', 'acme', 'acme', 'globex'].map((tenant) =>
    deliveries.execute({ tenant } as Principal, { status: 'given-up', limit: 25 }),
  );
  await nextTurn();
  expect(requests).toHaveLength(8);

  now += 10_000;
  for (const reply of requests) reply({});
  expect(await Promise.all(lists)).toMatchObject(lists.map(() => ({ isPartial: true })));
  expect(requests).toHaveLength(8);
});

it.each([
  ['messageId', `msg_${'a'.repeat(26)}`],
  ['exact', 'order-7'],
])('searches by %s for %s', async (condition, q) => {
  const queries: object[] = [];
  const execute = async (_viewer: unknown, _topics: unknown, query: object) => {
    queries.push(query);
    return { data: [], nextCursor: null, searched: { skippedTopics: [] } };
  };
  const unused = {} as never;
  const clock = { now: () => new Date(1), monotonicMs: () => 1 };
  const deliveries = new ListDeliveries(
    { webhooksOf: () => [] } as never,
    { execute } as never,
    unused,
    unused,
    unused,
    clock,
  );
  await deliveries.execute({ tenant: 'acme' } as Principal, { q, limit: 1 });
  expect(queries).toMatchObject([{ [condition]: q }]);
});
