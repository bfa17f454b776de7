/**
 * The services of a shop. Some take jobs from queues, one uses `withMillrace`, and two are plain Kafka
 * consumers. One order is a bad record: it blocks a consumer, and is a queue's dead letter.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Millrace, RejectMessage } from '@millrace/client';
import { Kafka, logLevel } from 'kafkajs';
import { INVOICE_REQUESTS, showOneLine } from './one-line.mjs';

/** The correlation id of an order that is paid, cannot be shipped, and is refunded. */
export const REFUNDED_ORDER = 'order-1042';
const BAD_ORDER = 1045;

export const ORDERS = 'shop.checkout.orders.v1';
const PAYMENTS = 'shop.billing.payments.v1';
const SHIPMENTS = 'shop.fulfillment.shipment-outcomes.v1';

const eventOf = (type, data) => ({ type, source: '/shop', key: String(data.order), data });

/** Each takes a moment for a job, and most publish the next event. */
const queuesOf = (client) => ({
  'payment-service': {
    topic: ORDERS,
    type: 'order.placed',
    retry: { maxAttempts: 3, backoffSeconds: [1] },
    async handle({ order, total, postcode }) {
      const data = { order, euros: total.euros, postcode };
      await client.publish(PAYMENTS, eventOf('payment.charged', data));
      await client.publish(INVOICE_REQUESTS, eventOf('invoice.requested', data));
    },
  },
  'shipping-service': {
    topic: PAYMENTS,
    type: 'payment.charged',
    outcomeTopic: SHIPMENTS,
    handle({ postcode }) {
      if (postcode === '99999') throw new RejectMessage('No carrier delivers to postcode 99999.');
    },
  },
  'refund-service': {
    topic: SHIPMENTS,
    type: 'millrace.message.dead',
    async handle(_, { key }) {
      const data = { order: Number(key) };
      await client.publish(PAYMENTS, eventOf('payment.refunded', data));
      await client.schedule(ORDERS, eventOf('voucher.due', data), { delaySeconds: 1800 });
    },
  },
});

/** As under Nest's Kafka transport, kafkajs tries a record again until the handler succeeds. */
async function consume(kafka, groupId, topic, handle) {
  const consumer = kafka.consumer({ groupId });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => handle(message) });
  return consumer;
}

function countRevenue({ headers, value }) {
  if (String(headers.ce_type) === 'order.placed' && !JSON.parse(value).total)
    throw new Error('The order has no total.');
}

/**
 * Starts the services, which run until the signal aborts.
 * @returns `placeOrder`, and `ended`, which rejects if a worker fails
 */
export async function startServices({ url, key, call }, signal) {
  const client = new Millrace({ url, apiKey: key, onRetry() {} });
  const { brokers } = await call('GET', '/v1/cluster');
  const config = { brokers: [brokers[0].address], logLevel: logLevel.NOTHING };
  const invoicing = await showOneLine(config, { url, key }, client);
  console.log('\nStarting the rest of the shop, and 200 customers with webhooks.');
  for (const topic of [ORDERS, PAYMENTS, SHIPMENTS])
    await client.topics.put(topic, { partitions: 1 });
  const workers = [];
  for (const [id, { type, handle, ...settings }] of Object.entries(queuesOf(client))) {
    await client.queue(id, { ...settings, filter: { exact: { type } } }).ensure();
    const work = (job) => sleep(300 + Math.random() * 600).then(() => handle(job.data, job));
    workers.push(client.work(id, work, { signal, onError() {} }));
  }
  const kafka = new Kafka(config);
  const consumers = await Promise.all([
    invoicing,
    consume(kafka, 'customer-notifications-server', PAYMENTS, () => {}),
    consume(kafka, 'revenue-analytics-server', ORDERS, countRevenue),
  ]);

  let order = 1040;
  async function placeOrder() {
    order += 1;
    const correlationId = `order-${order}`;
    const postcode = correlationId === REFUNDED_ORDER ? '99999' : '10115';
    const total = order === BAD_ORDER ? null : { euros: 20 + (order % 70) };
    const event = eventOf('order.placed', { order, total, postcode });
    await client.publish(ORDERS, { ...event, correlationId });
  }
  const disconnect = () => Promise.all(consumers.map((consumer) => consumer.disconnect()));
  while (order < BAD_ORDER) await placeOrder();
  return { placeOrder, ended: Promise.all(workers).then(disconnect) };
}
