/** Runs the saga of examples/shop as it is. */
import { Millrace } from '@millrace/client';
import { spawn, type ChildProcess } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { DataSource } from 'typeorm';

import { eventually } from '../support/eventually.js';
import { freshDatabase } from '../support/fresh-database.js';
import { RealMillrace } from './support/real-millrace.js';

const SAGA = join(import.meta.dirname, '../../examples/shop/saga');
const VICTIMS = [
  ...[1, 2].flatMap(() =>
    ['payments', 'shipping', 'payments', 'shipping', 'millrace'].map((name) => () => crash(name)),
  ),
  ...[1, 2, 3, 4, 5].flatMap(() => ['payments', 'shipping'].map((name) => () => restart(name))),
];
/** The carrier refuses every tenth order. */
const ORDERS = Array.from({ length: 1_000 }, (_, index) => ({
  id: String(index),
  customer: `customer${index % 7}`,
  cents: index % 10 === 0 ? 60_000 : 100 + index,
}));

const cleanUps: (() => unknown)[] = [];
const services = new Map<string, ChildProcess>();
let millrace: RealMillrace;
let client: Millrace;
let shop: DataSource;
let env: NodeJS.ProcessEnv;

async function start(name: string): Promise<void> {
  const child = spawn(process.execPath, [join(SAGA, `${name}.js`)], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  services.set(name, child);
  cleanUps.unshift(() => child.kill('SIGKILL'));
  await once(child.stdout, 'data');
}

async function crash(name: string): Promise<void> {
  if (name === 'millrace') await millrace.kill('everything').then(() => millrace.start());
  else {
    expect(services.get(name)!.kill('SIGKILL')).toBe(true);
    await start(name);
  }
}

async function restart(name: string): Promise<void> {
  const child = services.get(name)!;
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([0, null]);
  await start(name);
}

beforeAll(async () => {
  const database = await freshDatabase();
  shop = await new DataSource({ type: 'postgres', url: database.url }).initialize();
  cleanUps.unshift(() => shop.destroy().then(() => database.drop()));
  const settings: Record<string, string> = {};
  millrace = await RealMillrace.create(undefined, settings);
  cleanUps.unshift(() => millrace.remove());
  const { url, adminKey } = millrace;
  settings['MILLRACE_HTTP_PORT'] = new URL(url!).port;
  client = new Millrace({ url, apiKey: adminKey, onRetry() {} });
  await client.tenants.put('customer3', { limits: { eventsPerSecond: 5 } });
  // The timeout is shorter than a lease, so after each kill, timeouts and shipments compete.
  env = {
    DATABASE_URL: database.url,
    MILLRACE_URL: url,
    MILLRACE_API_KEY: adminKey,
    TIMEOUT_SECONDS: '3',
  };
  await Promise.all(['payments', 'shipping'].map(start));
});
afterAll(async () => {
  for (const cleanUp of cleanUps) await cleanUp();
});

const place = (data: (typeof ORDERS)[number]) =>
  client.publish('checkout', {
    type: 'order.placed',
    id: data.id,
    key: data.id,
    tenant: data.customer,
    data,
  });
const rowsIn = async (table: string) => (await shop.query(`SELECT FROM ${table}`)).length as number;

it('charges 1,000 orders once, and ships or refunds each once, through kills, restarts and a rate limit', async () => {
  const [victims, waiting] = [[...VICTIMS], [...ORDERS]];
  while (victims.length > 0) {
    const chargesAtKill = ORDERS.length - waiting.length + randomInt(-15, 30);
    const placing = Promise.all(waiting.splice(0, ORDERS.length / VICTIMS.length).map(place));
    await eventually(
      () => rowsIn('payments.ledger WHERE cents > 0'),
      (rows) => rows >= chargesAtKill,
      120,
    );
    await Promise.all([placing, victims.splice(randomInt(victims.length), 1)[0]!()]);
  }
  await eventually(
    () => rowsIn('shipping.orders'),
    (rows) => rows === ORDERS.length,
    180,
  );
  // Only now, because a repeat would hide a lost order.
  const [refused] = await Promise.all(ORDERS.slice(0, 20).map(place));
  await eventually(
    () => rowsIn('shipping.millrace_outbox'),
    (rows) => rows === 0,
    120,
  );
  await client.waitUntilEmpty(['checkout-payments', 'checkout-shipping']);

  const books: { state: string }[] = await shop.query(`
    SELECT id, state, array_agg(cents::int ORDER BY cents DESC) AS bookings
    FROM shipping.orders LEFT JOIN payments.ledger ON order_id = id GROUP BY id ORDER BY id::int`);
  expect(books).toEqual(
    ORDERS.map(({ id, cents }, index) =>
      cents < 60_000 && books[index]!.state === 'shipped'
        ? { id, state: 'shipped', bookings: [cents] }
        : { id, state: 'cancelled', bookings: [cents, -cents] },
    ),
  );
  expect(books).toContainEqual(expect.objectContaining({ state: 'shipped' }));
  await client.waitForTimeline(refused!, { until: 'order.refunded', timeoutSeconds: 120 });
}, 900_000);
