import type { Subscription } from '../../queries';
import type { SubscriptionStats } from '../use-subscription';
import { findingsOf, heldState } from './findings';

const settings = {
  webhook: { maxPerSecond: 5, ordering: 'none' },
  queue: { concurrency: 10, ordering: 'key' },
  batch: { maxSeconds: 60 },
};
const failingSince = '2026-03-01T10:00:00Z';

const own = (events: number, isExact = true) => ({ undelivered: { events, isExact } });
const webhook = (lag: number, reason?: string, more = {}) => ({
  partitions: [{ lag, behind: reason && { reason } }],
  ...own(lag),
  pending: 0,
  waitingInOrder: 0,
  dead: 0,
  maxPending: 100,
  ...more,
});
const queue = (counts: object) => ({
  ...own(0),
  backlog: 0,
  waiting: 0,
  unread: 0,
  running: 0,
  delayed: 0,
  retrying: 0,
  waitingInOrder: 0,
  dead: 0,
  ...counts,
});
const stream = (readers: number, ...leases: boolean[]) => ({
  readers,
  ...own(leases.length * 2),
  partitions: leases.map((leased) => ({ lag: 2, leased })),
});

const explain = (stats: object, status = 'active', lastGap: object | null = null) =>
  findingsOf(
    {
      ...settings,
      kind: 'backlog' in stats ? 'queue' : 'webhook',
      status,
      health: { state: status === 'active' ? 'healthy' : status, lastGap },
    } as Subscription,
    stats as SubscriptionStats,
  )
    .map(({ title, advice }) => `${title} ${advice}`)
    .join('\n');

describe('findings', () => {
  it.each([
    ['delayed', { delayed: 272 }],
    ['retrying', { delayed: 1, retrying: 2, waitingInOrder: 1 }],
    ['waiting', { delayed: 1, limited: 2 }],
  ])('lead to the list %s for %j', (state, counts) => {
    expect(heldState(queue(counts) as never)).toBe(state);
  });

  it('do not call a subscription up to date that has lost events', () => {
    expect(explain(webhook(0), 'active', { events: 30 })).toMatch(
      /^No events are waiting now.*lost\.$/,
    );
  });

  it.each<[RegExp, object]>([
    [/^It is up to date/, webhook(0)],
    [/^It is up to date/, webhook(1_379, undefined, own(0))],
    [
      /^At least 153 deliveries are unfinished/m,
      webhook(1_379, 'breaker', {
        ...own(153, false),
        failingSince,
        pending: 11,
      }),
    ],
    [/breaker is open/, webhook(9, 'breaker', { failingSince })],
    [/^It is catching up on 9 deliveries/, webhook(9, 'breaker')],
    [/faster than.*5 requests per second/, webhook(9, 'full')],
    [/normal for a webhook that sends batches/, webhook(9, 'batch')],
    [/^It has 100 dead deliveries/, webhook(0, undefined, { dead: 100 })],
    [
      /^3 deliveries are unfinished.*2 deliveries with the same key/,
      webhook(3, undefined, { pending: 3, waitingInOrder: 2 }),
    ],
    [/none is running/, queue({ waiting: 3 })],
    [/limit of 10 running/, queue({ waiting: 3, running: 10 })],
    [/2 jobs are running/, queue({ waiting: 3, running: 2 })],
    [/^It has 1 dead job/, queue({ dead: 1 })],
    [/No reader is connected/, stream(0, false)],
    [/No reader holds 1 partition/, stream(1, true, false)],
    [/4 events.*would share/, stream(1, true, true)],
    [/would not help/, stream(2, true, true)],
    [/Kafka does not have its topic/, stream(0)],
    [/after 1 min/, { ...own(1), written: {}, partitions: [{ lag: 1 }] }],
    [
      /destination has accepted nothing/,
      { ...own(1), written: {}, partitions: [{ lag: 1 }], failingSince },
    ],
  ])('say %s', (words, stats) => {
    expect(explain(stats)).toMatch(words);
  });

  it('do not blame the workers of a paused queue', () => {
    expect(explain(queue({ waiting: 3 }), 'paused')).toBe(
      '3 jobs are unfinished. Delivery continues when it is active again.',
    );
  });
});
