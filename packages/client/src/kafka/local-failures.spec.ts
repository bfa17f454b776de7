import type { Settlement } from '../work/settler.js';
import { LocalFailures, type Circumstances } from './local-failures.js';

const NACK: Settlement = { verb: 'nack', reason: 'It is bad.' };
const rules = { ordering: 'key', maxAttempts: 6, firstBackoffSeconds: 1 } as const;
const usual: Circumstances = { rules, mayBeQuick: true, lacksQueue: false };

describe('a failure on Kafka', () => {
  it.each<[string, boolean, Settlement, object]>([
    ['an error', true, NACK, {}],
    ['a long first backoff', false, NACK, { firstBackoffSeconds: 3 }],
    ['one attempt', false, NACK, { maxAttempts: 1 }],
    ['a retry that would be the last attempt', false, NACK, { maxAttempts: 2 }],
    ['a delay of its own', false, { ...NACK, delaySeconds: 0 }, {}],
    ['a rejection', false, { verb: 'reject', reason: 'Never.' }, {}],
  ])('is retried in memory with %s: %s', (_, isQuick, settlement, own) => {
    const given = { ...usual, rules: { ...rules, ...own } };
    expect(new LocalFailures().add(7, settlement, given).isQuick).toBe(isQuick);
  });

  it('waits for the backoff once, and the queue then gets both attempts', () => {
    const failures = new LocalFailures();
    expect(failures.add(7, NACK, usual).waitMs).toBeGreaterThanOrEqual(1_000);
    expect(failures.add(7, NACK, usual).isQuick).toBe(false);
    const taken = [1, 2, 3].map((attempt) => failures.take(7, attempt, false));
    expect(taken).toEqual([{ ...NACK, delaySeconds: 0 }, NACK, undefined]);
  });

  it('does not count in an outage of Millrace, but a rejection waits for its end', () => {
    const [failures, away] = [new LocalFailures(), { ...usual, lacksQueue: true }];
    const rejection: Settlement = { verb: 'reject', reason: 'Never.' };
    failures.add(7, NACK, away);
    failures.add(8, rejection, away);
    expect([failures.isFinal(7), failures.isFinal(8)]).toEqual([false, true]);
    expect([failures.take(7, 1, false), failures.take(8, 3, false)]).toEqual([
      undefined,
      rejection,
    ]);
  });
});
