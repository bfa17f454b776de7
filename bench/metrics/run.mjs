/** What the metrics of 10,000 subscriptions cost, without servers: a check, a scrape and an event. */
import 'reflect-metadata';

import { MetricsRegistry } from '../../dist/lib/metrics/metrics-registry.js';
import { systemClock } from '../../dist/lib/time/clock.js';
import { figuresOf } from '../../dist/kits/subscriptions/domain/figures.js';
import { healthySince } from '../../dist/kits/subscriptions/domain/health.js';
import { DeliveryMetrics } from '../../dist/kits/subscriptions/metrics/delivery-metrics.js';
import { SubscriptionGauges } from '../../dist/kits/subscriptions/metrics/subscription-gauges.js';

const SUBSCRIPTIONS = 10_000;
const ROUNDS = 40;
const EVENTS = 1_000_000;

const now = Date.now();
const since = new Date(now).toISOString();
const states = new Map(
  Array.from({ length: SUBSCRIPTIONS }, (_, index) => {
    const [id, topic, tenant] = [`s${index}`, `t${index % 100}`, index % 2 ? `c${index}` : null];
    return [
      id,
      { uid: id, id, topic, tenant, kind: 'webhook', status: 'active', since, start: {} },
    ];
  }),
);
const topics = new Set(Array.from(states.values(), ({ topic }) => topic));
const directory = {
  kind: 'webhook',
  topics: () => topics,
  find: (id) => states.get(id),
  onChange: () => undefined,
};
const noneQuiet = { total: states.size, notable: new Set(states.keys()) };
const registry = new MetricsRegistry();
const gauges = new SubscriptionGauges(systemClock, directory, noneQuiet, registry);
const deliveries = new DeliveryMetrics(directory, registry);

const ends = { topicId: 'T', offsets: new Map([0, 1, 2, 3].map((each) => [each, 500])) };
const trouble = {
  ...healthySince(since),
  state: 'failing',
  reason: 'endpoint',
  losesAt: since,
  lastGap: { at: since, reasons: ['expired'], events: 1 },
};

/** In trouble, each subscription is worse than the one before, so it changes the rankings. */
function check(isInTrouble) {
  let rank = 0;
  for (const subscription of states.values()) {
    rank += Number(isInTrouble);
    const facts = { waiting: rank, deadLetters: rank };
    const seen = { subscription, facts, bounds: { ends }, wait: { oldestAt: now - rank }, now };
    gauges.set(subscription.uid, figuresOf(seen, isInTrouble ? trouble : undefined));
  }
  gauges.checkCompleted();
}

/** Prints the processor time of one round, with compilation and garbage collection. */
async function measure(name, work) {
  const before = process.cpuUsage();
  for (let round = 0; round < ROUNDS; round += 1) await work();
  const { user, system } = process.cpuUsage(before);
  process.stdout.write(`${name}: ${((user + system) / ROUNDS / 1_000).toFixed(1)} ms\n`);
}

for (const isInTrouble of [false, true]) {
  const name = isInTrouble ? 'all in trouble' : 'all healthy';
  await measure(`figures of a check, ${name}`, () => check(isInTrouble));
  const series = (await registry.metrics()).match(/^millrace_/gm).length;
  await measure(`scrape of ${series} series, ${name}`, () => registry.metrics());
}
const counts = deliveries.of('t0');
await measure(`counting ${EVENTS} events, each with another latency`, () => {
  for (let event = 0; event < EVENTS; event += 1)
    counts.delivered(1, 500, now - (event % 300), now);
});
