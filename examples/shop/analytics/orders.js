import { Millrace } from '@millrace/client';
import { pool } from '../database.js';

const COLUMNS = 'id text, customer text, cents bigint';
await pool.query(`CREATE TABLE IF NOT EXISTS orders (${COLUMNS}, PRIMARY KEY (id))`);
// A batch can come again, so the primary key drops the orders that are stored already.
const INSERT = `INSERT INTO orders
  SELECT * FROM json_to_recordset($1) AS placed (${COLUMNS}) ON CONFLICT DO NOTHING`;

// If one order fails the insert, the batch comes again in halves, and only that order is retried.
const insert = (jobs) => pool.query(INSERT, [JSON.stringify(jobs.map((job) => job.data))]);

console.log('ready for orders');
await new Millrace()
  .queue('analytics')
  .workBatches(insert, { maxWaitSeconds: 1, leaseSeconds: 10 });
