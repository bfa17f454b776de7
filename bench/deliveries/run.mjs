/**
 * `npm run bench -- deliveries [--tenants 10000] [--attempts 1000] [--per-row 4]`: the time of a
 * customer's last 50 deliveries, and of a search, in a full attempt log.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { percentile } from '../support/statistics.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';

/** So many tenants are asked, each with one webhook. One more tenant has as many webhooks. */
const ASKED = 100;
const PAGE = 50;

const option = (value) => ({ type: 'string', default: value });
const { values } = parseArgs({
  options: { tenants: option('10000'), attempts: option('1000'), 'per-row': option('4') },
});
const say = (text) => process.stdout.write(`${text}\n`);

await getReadyToRun();
const { seedAttempts } = await import('./seed.mjs');
const platform = await Platform.create({
  without: ['KAFKA_BROKERS', 'DATABASE_URL'],
  variables: { MILLRACE_ATTEMPTS_BYTES: String(100e9) },
});

async function subscribe(id, tenant) {
  const webhook = { url: 'http://127.0.0.1:9/' };
  const definition = { id, tenant, topic: 'orders', kind: 'webhook', webhook };
  return (await platform.call('POST', '/v1/subscriptions', definition)).uid;
}

/** Asks once for each index, one at a time. Fails unless each page has the expected length. */
async function measure(request, pathOf, length, requests = ASKED) {
  const durations = [];
  for (let index = 0; index < requests; index += 1) {
    const begun = performance.now();
    const { data } = await platform.call('GET', `/v1/${pathOf(index)}`);
    durations.push(performance.now() - begun);
    if (data.filter(({ eventId }) => eventId !== null).length !== length)
      throw new Error(`${pathOf(index)} has not ${length} named attempts.`);
  }
  const ms = (share) => percentile(durations, share).toFixed(1);
  return { request, 'p50 ms': ms(0.5), 'slowest ms': Math.max(...durations).toFixed(1) };
}

try {
  await platform.call('PUT', '/v1/topics/orders', { partitions: 1 });
  const uids = [];
  for (let index = 0; index < ASKED; index += 1)
    uids.push(
      ...(await Promise.all([
        subscribe(`s${index}`, `t${index}`),
        subscribe(`large${index}`, 'large'),
      ])),
    );
  say('Filling the attempt log');
  const { attempts, rows, bytes } = await seedAttempts(platform, uids, {
    others: Number(values.tenants) - ASKED,
    attempts: Number(values.attempts),
    perRow: Number(values['per-row']),
  });
  say(`${attempts} attempts in ${rows} rows take ${(bytes / 1e9).toFixed(2)} GB.\n`);
  const ofTenant = (index) => `activity/attempts?tenant=t${index}`;
  const large = 'activity/attempts?tenant=large';
  say(
    formatTable([
      await measure('last 50 of a tenant', ofTenant, PAGE),
      await measure(
        'last 50 of a webhook',
        (index) => `subscriptions/large${index}/attempts`,
        PAGE,
      ),
      await measure(`last 50 of a tenant with ${ASKED} webhooks`, () => large, PAGE, 20),
      await measure('search without a match', (index) => `${ofTenant(index)}&eventId=none`, 0),
      await measure(`the same with ${ASKED} webhooks`, () => `${large}&eventId=none`, 0, 20),
    ]),
  );
} finally {
  await platform.remove();
}
