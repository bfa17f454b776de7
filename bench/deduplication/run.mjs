/**
 * `npm run bench -- deduplication [--rounds 3] [--seconds 3] [--ids 10000000]`: publishing to a
 * topic that deduplicates, against a plain topic of the same Millrace. Every event has a new id.
 */
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { measureLoad } from '../publish/measure-load.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable, showSpread } from '../webhooks/table.mjs';

/** As many as in a full group commit. */
const FLOOR_KEYS = 1_000;

const option = (value) => ({ type: 'string', default: value });
const { values } = parseArgs({
  options: { rounds: option('3'), seconds: option('3'), ids: option('10000000') },
});
const measureMs = Number(values.seconds) * 1000;

await getReadyToRun();
const { connect } = await import('../support/embedded-database.mjs');
const platform = await Platform.create({ without: ['KAFKA_BROKERS', 'DATABASE_URL'] });
const database = await connect(platform, 'ingest');

const publish = (topic, size) =>
  measureLoad(platform, {
    path: `/v1/topics/${topic}/events`,
    authorization: platform.authorization,
    size,
    measureMs,
  });

/** The least that a reservation costs: Postgres alone inserts bare keys. @returns keys a second */
async function floor() {
  await database.query('CREATE TABLE floor (key uuid PRIMARY KEY)');
  const began = performance.now();
  let keys = 0;
  for (; performance.now() - began < measureMs; keys += FLOOR_KEYS) {
    await database.query(
      `INSERT INTO floor SELECT md5(n::text)::uuid FROM generate_series($1::int, $2) AS n
       ORDER BY 1 ON CONFLICT DO NOTHING`,
      [keys, keys + FLOOR_KEYS - 1],
    );
  }
  const seconds = (performance.now() - began) / 1000;
  await database.query('DROP TABLE floor');
  return keys / seconds;
}

/** Builds the indexes afterwards, which is faster, and as full as random inserts leave them. */
async function fill(ids) {
  await database.query(`
    SET maintenance_work_mem = '512MB';
    TRUNCATE reservations, stored_offsets;
    ALTER TABLE reservations DROP CONSTRAINT reservations_pkey;
    DROP INDEX reservations_by_expiry;
    INSERT INTO reservations (key, attempt, expires_at, from_offset, window_seconds, partition, event_index)
    SELECT md5(n::text)::uuid, '00000000-0000-0000-0000-000000000000', now() + interval '1 hour',
      0, 3600, 0, 0
    FROM (SELECT generate_series(1, ${ids}) AS n) AS numbers;
    CREATE INDEX reservations_by_expiry ON reservations (expires_at);
    ALTER TABLE reservations ADD PRIMARY KEY (key) WITH (fillfactor = 70)`);
  await database.query('VACUUM ANALYZE reservations');
  await database.query('CHECKPOINT');
}

async function compare(ids, size) {
  const rounds = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    if (ids === 0) await database.query('TRUNCATE reservations, stored_offsets');
    const results = {};
    for (const topic of round % 2 === 0 ? ['plain', 'once'] : ['once', 'plain'])
      results[topic] = await publish(topic, size);
    rounds.push(results);
  }
  const show = (figure) => showSpread(rounds.map(figure));
  return {
    'ids before': ids.toLocaleString('en'),
    'events a request': String(size),
    'plain, events/s': show(({ plain }) => plain.perSecond),
    deduplicated: show((each) => each.once.perSecond),
    ratio: show((each) => each.once.perSecond / each.plain.perSecond),
    'µs, plain': show(({ plain }) => plain.cpu),
    'µs, deduplicated': show((each) => each.once.cpu),
  };
}

try {
  await platform.call('PUT', '/v1/topics/plain', { partitions: 4 });
  await platform.call('PUT', '/v1/topics/once', { partitions: 4, deduplicationSeconds: 86_400 });
  process.stdout.write(`Floor: Postgres inserts ${showSpread([await floor()])} bare keys/s.\n`);
  await publish('once', 1);
  for (const ids of new Set([0, Number(values.ids)])) {
    if (ids > 0) await fill(ids);
    process.stdout.write(`${formatTable([await compare(ids, 1), await compare(ids, 100)])}\n`);
  }
  const { rows: sizes } = await database.query(
    `SELECT pg_total_relation_size('reservations') / count(*) AS bytes FROM reservations`,
  );
  process.stdout.write(`A reservation takes ${sizes[0].bytes} bytes.\n`);
} finally {
  await database.end();
  await platform.remove();
}
