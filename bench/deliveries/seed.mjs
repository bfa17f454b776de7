/** Fills the attempt log with SQL, in the rows that `activity` writes for webhooks. */
import { randomUUID } from 'node:crypto';
import { messageId } from '../../dist/model/events/message-id.js';
import { packRanges } from '../../dist/kits/telemetry/attempt-log/attempt-ranges.js';
import { connect } from '../support/embedded-database.mjs';

const PERIODS = 14;
const WEEK_MS = 7 * 86_400_000;
const FAILS_EVERY = 50;
const ERROR = { code: 'WEBHOOKS.STATUS', message: 'The endpoint failed.', answer: 'x'.repeat(200) };

/** The rows of one subscription, spread over a week. */
function rowsOf(attempts, perRow) {
  const start = Date.now() - WEEK_MS;
  return Array.from({ length: Math.ceil(attempts / perRow) }, (_, row) => {
    const first = row * perRow;
    const at = start + Math.floor((first / attempts) * WEEK_MS);
    const ranges = Array.from({ length: perRow }, (__, index) => {
      const id = randomUUID();
      const names = {
        type: 'order.paid',
        eventId: id,
        messageId: messageId('orders', { id, source: '/shop' }),
      };
      return { offset: first + index, count: 1, at, durationMs: 40, names };
    });
    const [pack] = packRanges(ranges);
    const fails = row % FAILS_EVERY === 0;
    const result = fails ? { responseStatus: 500, error: ERROR } : { responseStatus: 200 };
    return {
      period: 2 + Math.floor((first / attempts) * PERIODS),
      first_offset: first,
      last_offset: first + perRow - 1,
      first_at: at,
      last_at: at,
      width: perRow === 1 ? 1 : 256,
      status: fails ? 'failed' : 'delivered',
      facts: JSON.stringify({ trigger: 'schedule', number: 1, ...result }),
      ranges: `\\x${Buffer.from(pack.ranges, 'base64').toString('hex')}`,
      names: JSON.stringify(pack.names),
    };
  });
}

/** Inserts by time, so that the rows of one subscription lie far apart, as in a real log. */
async function insert(database, groups) {
  const rows = groups
    .flatMap(({ uids, rows: own }) => own.map((row) => ({ uids, row })))
    .sort((one, other) => one.row.last_at - other.row.last_at);
  const columns = Object.keys(rows[0].row).join();
  for (const { uids, row } of rows)
    await database.query(
      `INSERT INTO attempts (subscription_uid, topic_id, partition, ${columns})
       SELECT unnest($1::uuid[]), '${'t'.repeat(22)}', 0, ${columns}
       FROM json_populate_record(NULL::attempts, $2)`,
      [`{${uids.join()}}`, JSON.stringify(row)],
    );
}

/**
 * Gives each subscription the same number of attempts. Those of `uids` take a row each, which is the
 * slowest case for a list. @returns the log's size
 */
export async function seedAttempts(platform, uids, { others, attempts, perRow }) {
  const database = await connect(platform, 'activity');
  try {
    // Without a write-ahead log and with indexes at the end, because that is several times as fast.
    const { rows: indexes } = await database.query(
      `SELECT indexname, indexdef FROM pg_indexes WHERE schemaname = 'activity' AND tablename = 'attempts'`,
    );
    for (const { indexname } of indexes) await database.query(`DROP INDEX ${indexname}`);
    for (let period = 2; period < 2 + PERIODS; period += 1)
      await database.query(`
        CREATE UNLOGGED TABLE attempts_${period} PARTITION OF attempts FOR VALUES IN (${period});
        INSERT INTO attempt_periods (number, written_at) VALUES (${period}, now())`);
    await insert(database, [
      { uids, rows: rowsOf(attempts, 1) },
      { uids: Array.from({ length: others }, () => randomUUID()), rows: rowsOf(attempts, perRow) },
    ]);
    await database.query(`SET maintenance_work_mem = '128MB'`);
    for (const { indexdef } of indexes) await database.query(indexdef.replace(' ONLY ', ' '));
    await database.query('ANALYZE attempts');
    const size = await database.query(`
      SELECT count(*) AS rows, sum(last_offset - first_offset + 1) AS attempts,
        (SELECT sum(pg_total_relation_size(relid)) FROM pg_partition_tree('attempts')) AS bytes
      FROM attempts`);
    return size.rows[0];
  } finally {
    await database.end();
  }
}
