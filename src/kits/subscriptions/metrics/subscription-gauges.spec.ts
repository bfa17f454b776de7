import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { readTopics } from '#model/subscriptions/subscription-topics.js';
import type { Wait } from '../domain/assess-health.js';
import { figuresOf, type Figures } from '../domain/figures.js';
import { healthySince } from '../domain/health.js';
import { subscriptionState } from '../testing/subscription-state.js';
import { DeliveryMetrics } from './delivery-metrics.js';
import { SubscriptionGauges } from './subscription-gauges.js';

const START = Date.UTC(2026, 5, 1);
const at = (seconds: number): string => new Date(START + seconds * 1_000).toISOString();

const registry = new MetricsRegistry();
const states = new Map<string, SubscriptionState>();
const directory = {
  kind: 'queue',
  topics: () => new Set([...states.values()].flatMap(readTopics)),
  onChange: () => undefined,
  find: (uid: string) => states.get(uid),
} as never;
const noneQuiet = {
  get total() {
    return states.size;
  },
  get notable() {
    return new Set(states.keys());
  },
} as never;
let ms = 0;
const clock = { now: () => new Date(START + ms), monotonicMs: () => ms };
const gauges = new SubscriptionGauges(clock, directory, noneQuiet, registry);
const deliveries = new DeliveryMetrics(directory, registry);

/** The lines of a scrape that begin with `millrace_` and this text, without both. */
const scrape = async (start: string): Promise<readonly string[]> =>
  (await registry.metrics())
    .split('\n')
    .filter((line) => line.startsWith(`millrace_${start}`))
    .map((line) => line.slice(`millrace_${start}`.length));

function check(id: string, figures: Partial<Figures>, state: Partial<SubscriptionState> = {}) {
  states.set(id, subscriptionState({ uid: id, id, kind: 'queue', ...state } as SubscriptionState));
  gauges.set(id, {
    backlog: 0,
    oldestAgeSeconds: 0,
    deadLetters: 0,
    health: undefined,
    ...figures,
  });
  gauges.checkCompleted();
}

beforeEach(() => {
  states.clear();
  ms = 0;
});

describe('the gauges of subscriptions', () => {
  const labels = 'subscription="mail",kind="queue",topic="orders"';
  const health = {
    ...healthySince(at(0)),
    state: 'stalled',
    reason: 'no-progress',
    losesAt: at(600),
    lastGap: { at: at(0), reasons: ['expired'], events: 7 },
  } satisfies Figures['health'];

  it('keep their figures while checks fail, and show the age of these', async () => {
    check('mail', { backlog: 500, oldestAgeSeconds: 400, deadLetters: 1, health });
    ms = 200_000;
    expect(await scrape('subscription_')).toEqual([
      `health{${labels},health="stalled",reason="no-progress"} 1`,
      `backlog_events{${labels}} 500`,
      `oldest_age_seconds{${labels}} 400`,
      `expires_in_seconds{${labels}} 400`,
      `dead_letters{${labels}} 1`,
      `lost_events{${labels}} 7`,
    ]);
    expect(await scrape('health_check_age_seconds')).toEqual(['{kind="queue"} 200']);
    ms = 3_600_000;
    expect(await scrape('subscription_lost')).toEqual([]);
    expect(await scrape('subscription_expires')).toEqual([`_in_seconds{${labels}} 0`]);
  });

  it('show a pause and a deletion before the next check', async () => {
    check('mail', { health });
    states.set('mail', { ...states.get('mail')!, status: 'paused' });
    expect(await scrape('subscription_health')).toEqual([expect.stringContaining('"paused"')]);
    states.clear();
    expect(await scrape('subscription_')).toEqual([]);
  });

  it("name the worst, count all, and let no tenant hide the operator's", async () => {
    for (let backlog = 100; backlog < 300; backlog += 1)
      check(`t${backlog}`, { backlog, ...(backlog === 200 && { health }) }, { tenant: 'acme' });
    check('mail', { backlog: 1 });
    const backlogs = await scrape('subscription_backlog_events');
    expect(backlogs.map((line) => Number(line.split(' ')[1]))).toEqual([
      1,
      ...Array.from({ length: 50 }, (_, rank) => 299 - rank),
    ]);
    expect((await scrape('subscription_health'))[1]).toMatch(/"t200".*tenant="acme".*"stalled"/);
    expect(await scrape('subscriptions{kind="queue",health="healthy"}')).toEqual([' 200']);
  });
});

describe('the figures of a check', () => {
  const offsets = (offset: number) => ({ topicId: 'T', offsets: new Map([[0, offset]]) });
  const figures = (facts: object, wait: Partial<Wait>, ends?: number) =>
    figuresOf(
      {
        subscription: subscriptionState(),
        facts: { uid: 'uid', ...facts },
        bounds: { starts: offsets(0), ends: ends === undefined ? undefined : offsets(ends) },
        wait: { oldestAt: null, isComplete: true, ...wait } as Wait,
        gaps: undefined,
        now: 9_000,
      },
      undefined,
      3,
    );

  it.each([
    ['have the count, not the lag', figures({ waiting: 2 }, { oldestAt: 1_000 }, 10), 3, 8],
    ['have no age while nothing is due', figures({}, {}, 10), 3, 0],
    ['are unknown without offsets', figures({}, { isComplete: false }), undefined, undefined],
  ])('%s', (_, found, backlog, oldestAgeSeconds) => {
    expect(found).toEqual({ backlog, oldestAgeSeconds });
  });
});

describe('the counters of deliveries', () => {
  const labels = 'kind="queue",topic="orders"';

  it('begin at 0, and end with the last subscription of their topic', async () => {
    check('mail', {});
    expect(await scrape(`dead_letters_total{${labels}}`)).toEqual([' 0']);
    deliveries.of('orders').lost('expired', 3);
    expect(await scrape(`gap_events_total{${labels},reason="expired"}`)).toEqual([' 3']);
    states.clear();
    expect(await scrape('dead_letters_total')).toEqual(['{kind="queue",topic="(other)"} 0']);
  });

  it('put each latency into its bucket, and leave out unknown ones', async () => {
    check('mail', {});
    const counts = deliveries.of('orders');
    counts.delivered(2, 20, 0, 25);
    counts.delivered(1, 10, 50, 0);
    counts.delivered(1, 10, 0, 100_000_000);
    counts.delivered(1, 10, -1, 0);
    const buckets = await scrape(`delivery_latency_seconds_bucket{${labels},`);
    expect([...buckets.slice(0, 2), ...buckets.slice(-2)]).toEqual([
      'le="0.005"} 1',
      'le="0.025"} 3',
      'le="86400"} 3',
      'le="+Inf"} 4',
    ]);
    expect(await scrape(`delivery_latency_seconds_sum{${labels}}`)).toEqual([' 100000.05']);
    expect(await scrape(`delivered_events_total{${labels}}`)).toEqual([' 5']);
    expect(await scrape(`delivered_bytes_total{${labels}}`)).toEqual([' 50']);
  });
});
