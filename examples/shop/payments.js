import { Millrace } from '@millrace/client';
import { inbox } from '@millrace/client/inbox';
import { outbox } from '@millrace/client/outbox';
import { pool, transaction } from './database.js';

const millrace = new Millrace();
const box = outbox(pool, millrace);
const handled = inbox(pool);
await box.setup();
await handled.setup();
await pool.query('CREATE TABLE IF NOT EXISTS payments (order_id text, cents bigint)');

async function pay(message) {
  const order = message.event.data;
  const book = async (client) => {
    await client.query('INSERT INTO payments VALUES ($1, $2)', [order.id, order.cents]);
    await box.add(client, 'orders', {
      type: 'order.paid',
      id: `paid-${order.id}`,
      key: order.id,
      tenant: order.customer,
      data: order,
    });
  };
  const isNew = await transaction((client) => handled.once(client, 'payments', message, book));
  console.log(isNew ? 'paid' : 'skipped', order.id);
}

console.log('ready for orders');
const working = millrace.work('payments', pay, { concurrency: 5, leaseSeconds: 10 });
await Promise.all([working, box.relay()]);
