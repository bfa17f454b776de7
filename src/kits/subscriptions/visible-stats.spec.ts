import { visibleStats } from './visible-stats.js';

it('names the cause of one owner only to a key without limits', () => {
  const oneOwner = { subscription: 'other', setting: 'perTenant' };
  const key = { tenant: null, topics: null, subscriptions: null };
  const seen = [{}, { tenant: 'a' }, { topics: ['a'] }, { subscriptions: ['a'] }].map(
    (limit) => visibleStats({ ...key, ...limit } as never, { oneOwner }).oneOwner,
  );
  expect(seen).toEqual([oneOwner, undefined, undefined, undefined]);
});
