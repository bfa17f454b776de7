/**
 * A variant of orders that knows only Kafka. It writes each order as a CloudEvent in binary mode.
 * It has no database, so it needs no outbox, and accepts no order while Kafka is away.
 */
import express from 'express';
import { checkOrder, serve } from '../http.js';
import { connectProducer } from './producer.js';

const producer = await connectProducer(process.env.KAFKA_BROKERS);
console.log(`using ${producer.name}`);

const app = express();
app.put('/orders/:id', express.json(), checkOrder, async (request, response) => {
  const { order } = response.locals;
  await producer.send('orders', {
    key: order.id,
    value: JSON.stringify(order),
    headers: {
      'content-type': 'application/json',
      ce_specversion: '1.0',
      ce_type: 'order.placed',
      // The same source and id as in ../orders.js, so a repeated order has the same message id.
      ce_source: '/topics/orders',
      ce_id: `placed-${order.id}`,
      ce_tenant: order.customer,
    },
  });
  response.status(202).send(`accepted ${order.id}\n`);
});
serve(app);
