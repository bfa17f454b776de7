/**
 * `npm run bench -- event-deliveries [--events 100000] [--filtered 900] [--requests 200]`: the time
 * to get an event's deliveries with an empty attempt log, and with a full one.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { percentile } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';

const MATCHING = 100;
const BATCH = 1000;
const WARM_UP = 30;

const option = (value) => ({ type: 'string', default: value });
const { values } = parseArgs({
  options: { events: option('100000'), filtered: option('900'), requests: option('200') },
});
const events = Math.ceil(Number(values.events) / BATCH) * BATCH;
const say = (text) => process.stdout.write(`${text}\n`);

await getReadyToRun();
const { seedAttempts } = await import('./seed.mjs');
const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
const post = (path, body, type) => platform.call('POST', `/v1/${path}`, body, type);

/** Runs eight calls at a time. @returns their results */
async function times(count, call) {
  const results = [];
  while (results.length < count) {
    const length = Math.min(8, count - results.length);
    results.push(
      ...(await Promise.all(Array.from({ length }, (_, index) => call(results.length + index)))),
    );
  }
  return results;
}

const subscribe = (id, type) =>
  post('subscriptions', {
    id,
    topic: 'orders',
    kind: 'webhook',
    filter: { exact: { type } },
    webhook: { url: 'http://127.0.0.1:9/' },
  });

function publishBatch(batch) {
  const eventOf = (_, index) => ({
    specversion: '1.0',
    id: `${batch}-${index}`,
    source: '/shop',
    type: 'paid',
    data: { note: 'x'.repeat(200) },
  });
  return post(
    'topics/orders/events',
    Array.from({ length: BATCH }, eventOf),
    'application/cloudevents-batch+json',
  );
}

/** The matching webhooks pass all events without an attempt. @returns their uids */
async function prepare() {
  await platform.call('PUT', '/v1/topics/orders', { partitions: 1 });
  const matching = await times(MATCHING, (index) => subscribe(`matching-${index}`, 'paid'));
  await times(MATCHING, (index) => post(`subscriptions/matching-${index}/pause`));
  // A change takes effect within a second.
  await pause(1000);
  await times(events / BATCH, publishBatch);
  await times(MATCHING, (index) => post(`subscriptions/matching-${index}/seek`, { to: 'latest' }));
  await times(Number(values.filtered), (index) => subscribe(`filtered-${index}`, `type-${index}`));
  return matching.map(({ uid }) => uid);
}

/** Asks for random events, one at a time. Fails unless every subscription has the expected state. */
async function measure(log, state) {
  const durations = [];
  for (let request = -WARM_UP; request < Number(values.requests); request += 1) {
    const offset = Math.floor(Math.random() * events);
    const begun = performance.now();
    const { data } = await platform.call(
      'GET',
      `/v1/topics/orders/events/0/${offset}/deliveries?limit=${MATCHING}`,
    );
    if (request < 0) continue;
    durations.push(performance.now() - begun);
    if (data.filter((each) => each.state === state).length !== MATCHING)
      throw new Error(`Offset ${offset} is not ${state} in all matching subscriptions.`);
  }
  const ms = (share) => percentile(durations, share).toFixed(1);
  return { 'attempt log': log, 'p50 ms': ms(0.5), 'p99 ms': ms(0.99) };
}

try {
  say(`Creating ${events} events, ${MATCHING} matching webhooks and ${values.filtered} others`);
  const uids = await prepare();
  const empty = await measure('empty', 'skipped');
  say('Filling the attempt log');
  const { attempts, rows } = await seedAttempts(platform, uids, events);
  const full = await measure(`${attempts} attempts in ${rows} rows`, 'completed');
  say(`\n${formatTable([empty, full])}`);
} finally {
  await platform.remove();
}
