import { Millrace } from '@millrace/client';
import { inbox } from '@millrace/client/inbox';
import { outbox } from '@millrace/client/outbox';
import { pool, transaction } from '../database.js';

/**
 * Runs a service with its own schema and queue. Each step writes and publishes exactly once.
 * @param steps a function of `(order, { sql, publish, remind, forget })` for each event type
 */
export async function runService(name, tables, steps) {
  const millrace = new Millrace();
  const incoming = inbox(pool, { schema: name });
  const outgoing = outbox(pool, millrace, { schema: name });
  await pool.query(`CREATE SCHEMA IF NOT EXISTS ${name}; ${tables}`);
  await Promise.all([incoming.setup(), outgoing.setup()]);

  function toolsFor(tx, order) {
    const tenant = order.customer;
    const event = (type) => ({
      type,
      id: `${type}-${order.id}`,
      key: order.id,
      tenant,
      data: order,
    });
    return {
      sql: (text, ...values) => tx.query(text, values),
      publish: (type) => outgoing.add(tx, 'checkout', event(type)),
      remind: (type, delaySeconds) =>
        outgoing.schedule(tx, 'checkout', event(type), { delaySeconds }),
      forget: (type) => outgoing.cancel(tx, 'checkout', event(type).id, { tenant }),
    };
  }

  function handle(message) {
    const { type, data: order } = message.event;
    return transaction((tx) =>
      incoming.once(tx, name, message, () => steps[type](order, toolsFor(tx, order))),
    );
  }

  const queue = `checkout-${name}`;
  const filter = { any: Object.keys(steps).map((type) => ({ exact: { type } })) };
  await millrace.queue(queue, { topic: 'checkout', filter }).ensure();
  const stop = new AbortController();
  const { signal } = stop;
  for (const each of ['SIGINT', 'SIGTERM']) process.once(each, () => stop.abort());
  console.log(`ready: ${name}`);
  const onError = (error, { key }) => console.log(`order ${key}: ${error.message}`);
  await Promise.all([
    millrace.work(queue, handle, { concurrency: 5, leaseSeconds: 10, onError, signal }),
    outgoing.relay({ signal }),
  ]);
  await pool.end();
}
