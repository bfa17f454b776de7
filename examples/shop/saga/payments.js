import { runService } from './service.js';

const TIMEOUT_SECONDS = Number(process.env.TIMEOUT_SECONDS ?? 10); // a real shop waits for days
const TABLES = 'CREATE TABLE IF NOT EXISTS payments.ledger (order_id text, cents bigint)';

await runService('payments', TABLES, {
  async 'order.placed'(order, { sql, publish, remind }) {
    await sql('INSERT INTO payments.ledger VALUES ($1, $2)', order.id, order.cents);
    await publish('order.paid');
    await remind('order.overdue', TIMEOUT_SECONDS);
  },
  'order.shipped': (order, { forget }) => forget('order.overdue'),
  async 'order.cancelled'(order, { sql, publish }) {
    await sql('INSERT INTO payments.ledger VALUES ($1, $2)', order.id, -order.cents);
    await publish('order.refunded');
  },
});
