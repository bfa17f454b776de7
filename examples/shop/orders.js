import { Millrace } from '@millrace/client';
import { outbox } from '@millrace/client/outbox';
import express from 'express';
import { pool, transaction } from './database.js';
import { checkOrder, serve } from './http.js';

const box = outbox(pool, new Millrace());
await box.setup();
await pool.query('CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, data jsonb)');

const app = express();
app.put('/orders/:id', express.json(), checkOrder, async (request, response) => {
  const { order } = response.locals;
  await transaction(async (client) => {
    const sql = 'INSERT INTO orders VALUES ($1, $2) ON CONFLICT DO NOTHING';
    const { rowCount } = await client.query(sql, [order.id, order]);
    if (rowCount === 0) return; // the customer sent this order before
    await box.add(client, 'orders', {
      type: 'order.placed',
      id: `placed-${order.id}`,
      key: order.id,
      tenant: order.customer,
      data: order,
    });
  });
  response.status(202).send(`accepted ${order.id}\n`);
});
serve(app);

await box.relay();
