import { Millrace } from '@millrace/client';
import { pool } from '../database.js';

await pool.query('CREATE TABLE IF NOT EXISTS sales (id text PRIMARY KEY, day date, cents bigint)');
// The primary key makes an order count once, also if its event was published twice.
const INSERT = `INSERT INTO sales SELECT id, $1, cents
  FROM json_to_recordset($2) AS paid (id text, cents bigint) ON CONFLICT DO NOTHING`;
const SUM = 'SELECT count(*), coalesce(sum(cents), 0) AS cents FROM sales WHERE day = $1';

const sales = new Millrace().nightly('sales', {
  topic: 'orders',
  filter: { exact: { type: 'order.paid' } },
});

await sales.work(async ({ day, run }) => {
  await run(async (messages) => {
    await pool.query(INSERT, [day, JSON.stringify(messages.map(({ event }) => event.data))]);
  });
  const [{ count, cents }] = (await pool.query(SUM, [day])).rows;
  console.log(`sold on ${day}: ${count} orders, ${cents} cents`);
});
