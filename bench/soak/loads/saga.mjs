/** The saga of examples/shop, as it is. Each order is charged once, and shipped or refunded once. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { RETENTION_SECONDS } from '../installation.mjs';

const SAGA = join(import.meta.dirname, '../../../examples/shop/saga');
/** Takes the bookings of finished orders away, so a second charge or refund would come alone. */
const TAKE_BOOKINGS = `
  WITH taken AS (
    DELETE FROM payments.ledger USING shipping.orders
    WHERE id = order_id RETURNING id, state, cents)
  SELECT id, state, cents > 0 AS "isCharge" FROM taken`;

export async function start(run) {
  const { installation, ledger, sending, receiving } = run;
  const { call, client, postgres, origin, apiKey } = installation;
  await call('PUT', '/v1/topics/checkout', { retentionSeconds: RETENTION_SECONDS });
  const env = { DATABASE_URL: `${postgres}/shop`, MILLRACE_URL: origin, MILLRACE_API_KEY: apiKey };
  for (const name of ['payments', 'shipping']) {
    const options = { env, stdio: ['ignore', 'pipe', 'inherit'] };
    const child = spawn(process.execPath, [join(SAGA, `${name}.js`)], options);
    child.on('exit', () => receiving.signal.aborted || run.fail(`${name} has ended`));
    receiving.signal.addEventListener('abort', () => child.kill('SIGKILL'));
    await once(child.stdout, 'data');
  }
  const expiry = { deadLetterRetentionSeconds: RETENTION_SECONDS };
  await call('PATCH', '/v1/subscriptions/checkout-shipping', expiry);

  sending.every(5, async (round) => {
    // The carrier refuses every tenth order.
    const [id, tenant, isRefused] = [`order-${round}`, `shopper-${round % 7}`, round % 10 === 0];
    const data = { id, customer: tenant, cents: isRefused ? 60_000 : 100 };
    ledger.expect('charges', id);
    if (isRefused) ledger.expect('refunds', id);
    const placed = await client.publish('checkout', {
      type: 'order.placed',
      id,
      key: id,
      tenant,
      data,
    });
    // Somebody follows an order in the console.
    if (round % 12 === 0) sending.add(client.timeline(placed));
  });
  const charged = { shipped: 0, cancelled: 0 };
  receiving.every(10, async () => {
    const { rows } = await installation.inDatabase('shop', (shop) => shop.query(TAKE_BOOKINGS));
    for (const { id, state, isCharge } of rows) {
      // During a restart, the timeout may also cancel an order that the carrier would take.
      if (state === 'cancelled') ledger.expect('refunds', id);
      ledger.arrive(isCharge ? 'charges' : 'refunds', id);
      if (isCharge) charged[state] += 1;
    }
    if (charged.cancelled > charged.shipped + 10) run.fail('The saga ships too few orders.');
  });
}
