import { ConcurrencyChecker } from './check-concurrency.js';
import { checkQueue, type Ack, type Message, type Received } from './check-queue.js';
import { RateChecker } from './check-rate.js';

const first: Message = { messageId: 'first', key: 'a', partition: 0, offset: 0 };
const second: Message = { ...first, messageId: 'second', offset: 1 };
const copy: Message = { ...first, offset: 2 };
const foreign: Message = { ...first, messageId: 'foreign', key: 'b', offset: 3 };

type Step = Received | Ack;
const got = (message: Message, askedAt: number, cameAt = askedAt + 1): Step => ({
  ...message,
  askedAt,
  cameAt,
});
const ack = (message: Message, sentAt: number, okAt?: number): Step => ({
  ...message,
  sentAt,
  okAt,
});
const done = (message: Message, at: number) => [got(message, at), ack(message, at + 2, at + 3)];
const both = [...done(first, 10), ...done(second, 20)];

/** The kinds of the faults, if `first` and `second` were published. */
function faultsOf(steps: readonly Step[], ordered = true, debounced = false) {
  const received = steps.filter((step) => 'askedAt' in step);
  const acks = steps.filter((step) => 'sentAt' in step);
  return checkQueue([first, second], { ordered, debounced, received, acks }).map(
    (text) => text.split(':')[0],
  );
}

describe('the checker of queues', () => {
  it('counts the leases of a tenant and of a key until they are settled or expire', () => {
    const checker = new ConcurrencyChecker({ tenant: 2, key: 1 });
    const lease = (key: string, now: number) =>
      checker.received({ receipt: `${now}`, key, tenant: 'a', endsAt: now + 10 }, now);
    lease('k', 0);
    lease('k', 10);
    checker.settling('10');
    lease('k', 11);
    lease('l', 12);
    lease('l', 13);
    expect([...checker.faults]).toEqual(['concurrency: 3 of a', 'concurrency: 2 of l']);
  });

  it.each([
    [{}, 1],
    [{ cameAt: 100 }, 0],
    [{ tenant: 'b' }, 0],
    [{ owner: 'next' }, 0],
  ])('counts a lease with %j after a full burst as %i faults of the rate', (change, faults) => {
    const checker = new RateChecker(10);
    const lease = { tenant: 'a', owner: 'first', askedAt: 0, cameAt: 0 };
    for (let count = 0; count < 10; count += 1) checker.received(lease);
    checker.received({ ...lease, ...change });
    expect(checker.faults.size).toBe(faults);
  });

  it('lets debounce skip only a message that never came and is not the last of its key', () => {
    expect(faultsOf(done(second, 20), true, true)).toEqual([]);
    expect(faultsOf(done(first, 10), true, true)).toEqual(['lost']);
    expect(faultsOf([got(first, 0), ...done(second, 20)], true, true)).toEqual(['lost', 'order']);
  });

  it.each<[string, Step[]]>([
    ['messages that are finished in order', both],
    ['a repeat after an ack without a response', [got(first, 0), ack(first, 2), ...both]],
    ['a repeat that was on its way during the ack', [...both, got(first, 11, 30)]],
    ['a next message that overtakes the ok', [got(first, 0), ack(first, 2, 9), ...done(second, 3)]],
    ['an event that was stored twice', [...both, ...done(copy, 30)]],
  ])('accepts %s', (_, steps) => {
    expect(faultsOf(steps)).toEqual([]);
  });

  it.each<[string, string, Step[]]>([
    ['never came', 'lost', done(first, 0)],
    ['did not return after its lease', 'lost', [...done(first, 0), got(second, 5)]],
    ['never got its ok', 'lost', [...done(first, 0), got(second, 5), ack(second, 7)]],
    ['came after its ok', 'came back', [...both, ...done(second, 30)]],
    ['nobody sent', 'never published', [...both, ...done(foreign, 0)]],
    ['overtook its key', 'order', [got(second, 0), ...both]],
    ['came while its key was leased', 'order', [got(second, 10), ...both]],
    ['followed an unsaved ack', 'order', [got(first, 0), ack(first, 2), got(second, 3), ...both]],
  ])('reports a message that %s as "%s"', (_, fault, steps) => {
    expect(faultsOf(steps)).toEqual([fault]);
  });

  it('lets a message come back only if a failover has lost its ack', () => {
    const steps = [...both, ...done(first, 40), ...done(second, 50)];
    const received = steps.filter((step) => 'askedAt' in step);
    const acks = steps.filter((step) => 'sentAt' in step);
    const after = (from: number) =>
      checkQueue([first, second], { ordered: true, received, acks, lostTimes: [{ from, to: 30 }] });
    expect(after(0)).toEqual([]);
    expect(after(15)).toContain('came back: first at 0/0');
  });

  it('accepts any order if the queue promises none', () => {
    expect(faultsOf([...done(second, 0), ...done(first, 10)], false)).toEqual([]);
  });
});
