/** An order that is paid, cannot be shipped, and is refunded. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Millrace, RejectMessage } from '@millrace/client';

const correlationId = 'order-1042';

/** Runs the saga, and returns its correlation id. */
export async function refundOrder({ url, key }) {
  const client = new Millrace({ url, apiKey: key });
  const event = (type, more) => ({ type, source: '/shop', data: { order: 1042, ...more } });
  for (const topic of ['checkout', 'payments', 'shipments']) await client.topics.put(topic, {});
  const stop = new AbortController();
  const workers = [];
  async function serve(id, topic, type, ms, handle, queue = {}) {
    await client.queue(id, { topic, filter: { prefix: { type } }, ...queue }).ensure();
    workers.push(
      client.work(id, () => sleep(ms).then(handle), { signal: stop.signal, onError() {} }),
    );
  }
  await serve('billing', 'checkout', 'order.placed', 300, () =>
    client.publish('payments', event('payment.charged', { euros: 59 })),
  );
  const reject = () => Promise.reject(new RejectMessage('No carrier delivers to postcode 99999.'));
  await serve('shipping', 'payments', 'payment.charged', 1200, reject, {
    outcomeTopic: 'shipments',
  });
  await serve('refunds', 'shipments', 'millrace', 2500, () =>
    client.publish('payments', event('payment.refunded', { euros: 59 })),
  );
  await serve('mail', 'payments', 'payment.refunded', 3000, () =>
    client.schedule('checkout', event('voucher.due'), { delaySeconds: 1800 }),
  );
  await client.publish('checkout', {
    ...event('order.placed', { postcode: '99999' }),
    correlationId,
  });
  await client.waitForTimeline(correlationId, { reminderSeconds: 0 }).finally(() => stop.abort());
  await Promise.all(workers);
  // The attempt log follows a second later.
  await sleep(2000);
  return correlationId;
}
