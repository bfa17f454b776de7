import { nextRequestOf } from './next-attempt.js';

it.each([
  [false, null, 300_000],
  [true, null, 60_000],
  [true, 90_000, 90_000],
])('plans a probe (early retries: %s, Retry-After: %s) at %i', (retriesEarly, notBefore, at) => {
  const policy = { schedule: { pausesMs: [300_000], jitter: 0 } };
  const pause = { since: 0, notBefore };
  const records = [{ state: 'retry', attempts: 1, due: 300_000, pause }] as const;
  const next = nextRequestOf(policy, { heldUntil: 60_000, records, retriesEarly }, false, 0);
  expect(next).toBe(new Date(at).toISOString());
});
