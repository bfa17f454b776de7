import type { Principal } from '#kits/auth/principal.js';
import { ListDeliveries } from './list-deliveries.js';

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
    { execute: async () => [] } as never,
    clock,
  );
  await deliveries.execute({ tenant: 'acme', portal: {} } as Principal, { q, limit: 1 });
  expect(queries).toMatchObject([{ [condition]: q }]);
});
