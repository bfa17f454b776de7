/** A kafkajs service with `withMillrace`, which meets a bad record and then an outage of its database. */
import { setTimeout as sleep } from 'node:timers/promises';
import { withMillrace } from '@millrace/client/kafka';
import { Kafka } from 'kafkajs';

export const INVOICE_REQUESTS = 'shop.billing.invoice-requests.v1';
const GROUP = 'invoicing-service';
const BAD_ORDER = 903;
const OUTAGE_SECONDS = 6;
/** Without the circuit breaker, the outage would use these up in two seconds. */
const retry = { maxAttempts: 3, backoffSeconds: [1] };

const ordersFrom = (first) => Array.from({ length: 20 }, (_, at) => first + at);
const say = (text) => console.log(`   ${text}`);

async function startInvoicing(config, { url, key }, database) {
  const options = { url, apiKey: key, queue: { retry } };
  const consumer = withMillrace(new Kafka(config), options).consumer({ groupId: GROUP });
  await consumer.connect();
  await consumer.subscribe({ topics: [INVOICE_REQUESTS], fromBeginning: true });
  await consumer.run({
    async eachMessage({ message }) {
      const { order, euros } = JSON.parse(message.value);
      if (database.isDown) throw new Error('The database refuses connections.');
      if (euros < 0) throw new Error('The total is negative.');
      database.invoices.add(order);
    },
  });
  return consumer;
}

/**
 * Starts the service, and prints what becomes of its records.
 * @returns its consumer, which keeps running
 * @throws Error if a good record has become a dead letter
 */
export async function showOneLine(config, server, client) {
  await client.topics.put(INVOICE_REQUESTS, { partitions: 1 });
  const database = { isDown: false, invoices: new Set() };
  const consumer = await startInvoicing(config, server, database);
  const queue = client.queue(`${GROUP}.${INVOICE_REQUESTS}`);
  const request = (order) => {
    const data = { order, euros: order === BAD_ORDER ? -1 : 25 };
    return client.publish(INVOICE_REQUESTS, { key: String(order), data });
  };
  const untilEnded = (events) =>
    Promise.all(events.map((event) => client.waitFor(event, { timeoutSeconds: 300 })));
  async function report(invoices) {
    const { dead } = await queue.counts();
    say(`${database.invoices.size} invoices in all, and ${dead} dead letter: order ${BAD_ORDER}`);
    if (database.invoices.size !== invoices || dead !== 1) throw new Error('Invoices are missing');
  }

  console.log(`\n${GROUP} is a kafkajs consumer with withMillrace, on one partition.`);
  console.log('It gets 20 orders, and the third has a negative total:');
  await untilEnded(await Promise.all(ordersFrom(901).map(request)));
  say('the bad record has stepped aside, and failed three times');
  await report(19);

  console.log(`Its database goes down for ${OUTAGE_SECONDS} s, and 20 more orders come:`);
  database.isDown = true;
  const waiting = await Promise.all(ordersFrom(921).map(request));
  await sleep(OUTAGE_SECONDS * 1000);
  database.isDown = false;
  await untilEnded(waiting);
  say('the circuit breaker has held them, and the outage has made no dead letter');
  await report(39);
  return consumer;
}
