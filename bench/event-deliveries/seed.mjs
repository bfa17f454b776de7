/** Fills the attempt log with SQL, in the rows that `activity` writes. */
import { packRanges } from '../../dist/kits/telemetry/attempt-log/attempt-ranges.js';
import { connect } from '../support/embedded-database.mjs';

const SUCCESSES_PER_ROW = 20;
const FAILS_EVERY = 50;
const PERIODS = 7;
const EVENT_MS = 50;
const ERROR = { code: 'WEBHOOKS.STATUS', message: 'The endpoint failed.', answer: 'x'.repeat(200) };

/** The rows of one subscription. */
function rowsOf(events) {
  const start = Date.now() - events * EVENT_MS;
  const rangeAt = (offset) => ({ offset, count: 1, at: start + offset * EVENT_MS, durationMs: 40 });
  const rowOf = (offset, length, status, facts) => ({
    period: 1 + Math.floor((offset / events) * PERIODS),
    first_offset: offset,
    last_offset: offset + length - 1,
    first_at: rangeAt(offset).at,
    last_at: rangeAt(offset + length - 1).at,
    width: length === 1 ? 1 : 256,
    status,
    facts: JSON.stringify({ trigger: 'schedule', number: 1, ...facts }),
    ranges: `\\x${Buffer.from(packRanges(Array.from({ length }, (_, index) => rangeAt(offset + index)))[0].ranges, 'base64').toString('hex')}`,
  });
  const rows = [];
  for (let offset = 0; offset < events; offset += 1) {
    if (offset % FAILS_EVERY === 0)
      rows.push(rowOf(offset, 1, 'failed', { responseStatus: 500, error: ERROR }));
    if (offset % SUCCESSES_PER_ROW === 0)
      rows.push(rowOf(offset, SUCCESSES_PER_ROW, 'delivered', { responseStatus: 200 }));
  }
  return rows;
}

/** Gives each subscription a success for each event of partition 0. @returns the log's size */
export async function seedAttempts(platform, uids, events) {
  const database = await connect(platform, 'activity');
  try {
    for (let period = 2; period <= PERIODS; period += 1)
      await database.query(`
        CREATE TABLE attempts_${period} PARTITION OF attempts FOR VALUES IN (${period});
        INSERT INTO attempt_periods (number, written_at) VALUES (${period}, now())`);
    await database.query('UPDATE attempt_periods SET written_at = now()');
    const rows = rowsOf(events);
    const columns = Object.keys(rows[0]).join();
    await database.query(
      `INSERT INTO attempts (subscription_uid, topic_id, partition, ${columns})
       SELECT unnest($1::uuid[]), (SELECT topic_id FROM webhooks.partition_floors), 0, ${columns}
       FROM json_populate_recordset(NULL::attempts, $2)`,
      [uids, JSON.stringify(rows)],
    );
    await database.query('VACUUM ANALYZE attempts');
    const size = await database.query(
      'SELECT count(*) AS rows, sum(last_offset - first_offset + 1) AS attempts FROM attempts',
    );
    return size.rows[0];
  } finally {
    await database.end();
  }
}
