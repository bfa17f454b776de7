/** What is measured of an installation. Each function returns figures by name. */
import { cpuDuring, residentMegabytes } from '../support/meters.mjs';
import { cpuSecondsOf } from '../support/cpu-seconds.mjs';
import { monotonicMs } from '../support/monotonic.mjs';
import { arrivalRate } from '../webhooks/bench.mjs';
import { countStored, deliveryRate, latencies, p50, p99 } from '../webhooks/figures.mjs';
import { fill } from '../webhooks/scenarios/drain.mjs';

const SECONDS = 5;
const DEFINITIONS = 10;
const REPLAYS = 10;
const REPLAYED_EVENTS = 10_000;
const SCRAPES = 100;
const SCRAPE_EVERY_SECONDS = 15;

/** Stops Millrace, and starts it on the same data. */
export async function start(installation) {
  const { platform } = installation;
  await platform.stop();
  const begun = monotonicMs();
  await platform.start();
  const ready = monotonicMs();
  await installation.delivers();
  return {
    'start until ready, s': (ready - begun) / 1000,
    'start until every topic delivers, s': (monotonicMs() - begun) / 1000,
  };
}

/** As many events as 32 publishers can store. */
export async function fullSpeed(installation) {
  const { pid } = installation.platform;
  const before = await cpuSecondsOf(pid);
  const ended = new AbortController();
  const [published] = await Promise.all([
    installation.publish({ publishers: 32, seconds: SECONDS }).finally(() => ended.abort()),
    installation.work(ended.signal),
  ]);
  const count = countStored(published);
  const { takenAt } = await installation.arrivals(count);
  return {
    'published, matched and delivered, events/s': arrivalRate(takenAt),
    'CPU for each event, µs': (((await cpuSecondsOf(pid)) - before) * 1e6) / count,
  };
}

/** From before the request that creates a webhook until its first event has arrived. */
export async function newDefinition(installation) {
  const { platform, types: unusedType } = installation;
  let longest = 0;
  for (let index = 0; index < DEFINITIONS; index += 1) {
    const begun = monotonicMs();
    const id = await installation.subscribe('webhook', 0, unusedType + index);
    await installation.publishOne(0, unusedType + index, 0);
    const { takenAt } = await installation.arrivals(1);
    longest = Math.max(longest, takenAt[0] - begun);
    await platform.call('DELETE', `/v1/subscriptions/${id}`);
  }
  return { [`a new webhook delivers, slowest of ${DEFINITIONS}, ms`]: longest };
}

/** Nobody publishes. */
export async function atRest({ platform }) {
  const { application } = await cpuDuring(platform, SECONDS);
  return {
    'CPU at rest, % of a core': (application * 100) / SECONDS,
    'resident memory, MB': await residentMegabytes(platform),
  };
}

/** One scrape after the other. Their processor time includes whatever else the process does. */
export async function scrapes({ platform: { origin, authorization, pid } }) {
  const scrape = async () => {
    const response = await fetch(`${origin}/metrics`, { headers: { authorization } });
    if (!response.ok) throw new Error(`/metrics returns ${response.status}.`);
    return response.text();
  };
  const series = (await scrape()).match(/^\w/gm).length;
  const before = await cpuSecondsOf(pid);
  for (let count = 0; count < SCRAPES; count += 1) await scrape();
  const seconds = ((await cpuSecondsOf(pid)) - before) / SCRAPES;
  return {
    'series in a scrape': series,
    'CPU for a scrape, ms': seconds * 1000,
    [`a scrape every ${SCRAPE_EVERY_SECONDS} s, % of a core`]:
      (seconds * 100) / SCRAPE_EVERY_SECONDS,
  };
}

/** Live events alone, and while ten webhooks of another topic replay it as fast as they can. */
export function replay(installation) {
  const { bench, platform } = installation;
  const live = async () => {
    const published = await installation.publish({
      publishers: 16,
      perSecond: 100,
      seconds: SECONDS,
    });
    return [published, [await installation.arrivals(countStored(published))]];
  };
  return bench.withTopic(async (topic) => {
    await fill(topic, REPLAYED_EVENTS);
    for (let index = 0; index < REPLAYS; index += 1) {
      await topic.subscribe({ webhook: {}, receiving: { capacity: REPLAYED_EVENTS } });
    }
    const alone = latencies(...(await live()));
    const seek = (id) => platform.call('POST', `/v1/subscriptions/${id}/seek`, { to: 'earliest' });
    await Promise.all(topic.endpoints.map(seek));
    await topic.delivered(1);
    const from = monotonicMs();
    const during = await live();
    const reports = await topic.reports();
    // On a fast machine, the replays end before the live events do.
    const window = { from, to: Math.max(...reports.map(({ takenAt }) => Math.max(...takenAt))) };
    const beside = latencies(...during, window);
    return {
      'live events alone, p50, ms': p50(alone),
      'live events alone, p99, ms': p99(alone),
      'beside ten replays, p50, ms': p50(beside),
      'beside ten replays, p99, ms': p99(beside),
      'ten replays together, deliveries/s': deliveryRate(reports, window),
    };
  }, platform);
}
