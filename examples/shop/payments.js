import { Millrace } from '@millrace/client';
import { outbox } from '@millrace/client/outbox';
import { pool, transaction } from './database.js';

const millrace = new Millrace();
const box = outbox(pool, millrace);
await box.setup();
await pool.query('CREATE TABLE IF NOT EXISTS handled (message_id text PRIMARY KEY)');
await pool.query('CREATE TABLE IF NOT EXISTS payments (order_id text, cents bigint)');

async function pay({ messageId, event: { data: order } }) {
  let isNew;
  await transaction(async (client) => {
    const sql = 'INSERT INTO handled VALUES ($1) ON CONFLICT DO NOTHING';
    isNew = (await client.query(sql, [messageId])).rowCount === 1;
    if (!isNew) return;
    await client.query('INSERT INTO payments VALUES ($1, $2)', [order.id, order.cents]);
    await box.add(client, 'orders', {
      type: 'order.paid',
      id: `paid-${order.id}`,
      key: order.id,
      tenant: order.customer,
      data: order,
    });
  });
  console.log(isNew ? 'paid' : 'skipped', order.id);
}

console.log('ready for orders');
const working = millrace.work('payments', pay, { concurrency: 5, leaseSeconds: 10 });
await Promise.all([working, box.relay()]);
