import { RejectMessage } from '@millrace/client';
import { runService } from './service.js';

const TABLES = 'CREATE TABLE IF NOT EXISTS shipping.orders (id text PRIMARY KEY, state text)';

/** A shipment and its timeout can come at the same moment. The primary key lets one of them win. */
async function decide(order, state, { sql, publish }) {
  const insert = 'INSERT INTO shipping.orders VALUES ($1, $2) ON CONFLICT DO NOTHING';
  const { rowCount } = await sql(insert, order.id, state);
  if (rowCount === 1) await publish(`order.${state}`);
}

await runService('shipping', TABLES, {
  'order.paid'(order, tools) {
    if (order.cents > 50_000) throw new RejectMessage('The carrier insures no parcel over 500.00.');
    return decide(order, 'shipped', tools);
  },
  'order.overdue': (order, tools) => decide(order, 'cancelled', tools),
});
