/**
 * `npm run bench -- rest [--minutes 15] [--against COMMIT] [--explain]`: what Postgres does for a
 * Millrace at rest, with one queue and one webhook. See ../README.md.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getReadyToRun } from '../../scripts/ready-to-run.mjs';
import { checkOut } from '../support/former-build.mjs';
import { usageOfAll } from '../support/meters.mjs';
import { Platform } from '../webhooks/platform.mjs';
import { formatTable } from '../webhooks/table.mjs';

/** Unused connections have closed by then, and have reported their changes to autovacuum. */
const SETTLE_MS = 45_000;
const SECONDS_PER_DAY = 86_400;

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '15' },
    against: { type: 'string' },
    explain: { type: 'boolean', default: false },
  },
});
const seconds = Number(values.minutes) * 60;
if (!(seconds > 0)) throw new Error('--minutes must be a positive number.');

await getReadyToRun();
const { connect } = await import('../support/embedded-database.mjs');

/** Both subscriptions finish one event, so that their rows and counters exist. */
async function useOnce(platform) {
  const receiver = createServer((_request, response) => response.end()).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
  const webhook = { url: `http://127.0.0.1:${receiver.address().port}/` };
  const subscribe = (body) =>
    platform.call('POST', '/v1/subscriptions', { topic: 'jobs', ...body });
  try {
    await platform.call('PUT', '/v1/topics/jobs', {});
    await subscribe({ id: 'queue', kind: 'queue' });
    await subscribe({ id: 'hook', kind: 'webhook', webhook });
    await Promise.all([
      once(receiver, 'request'),
      platform.call('POST', '/v1/topics/jobs/events?type=job', {}),
    ]);
    const path = '/v1/queues/queue';
    const { messages } = await platform.call('POST', `${path}/receive`, { waitSeconds: 20 });
    await platform.call('POST', `${path}/ack`, { receipts: [messages[0].receipt] });
  } finally {
    receiver.close();
  }
}

/** Postgres counts a transaction for each new connection too, and those of autovacuum. */
async function countersOf(platform, database) {
  const { rows } = await database.query(`
    SELECT (xact_commit + xact_rollback)::float8 AS transactions, sessions::float8,
      pg_current_wal_lsn()::text AS lsn, (pg_current_wal_lsn() - '0/0')::float8 AS bytes,
      pg_snapshot_xmax(pg_current_snapshot())::text::float8 AS writes
    FROM pg_stat_database WHERE datname = current_database()`);
  return { ...rows[0], ...(await usageOfAll(platform)) };
}

/** The WAL between two positions, by table or index, and otherwise by the kind of record. */
async function explainWal(database, from, to) {
  await database.query('CREATE EXTENSION pg_walinspect');
  const { rows } = await database.query(
    `SELECT coalesce(pg_filenode_relation(0, substring(block_ref FROM 'rel \\d+/\\d+/(\\d+)')::oid)::text,
         resource_manager || ' ' || record_type) AS "WAL of",
       count(*)::text AS records, sum(record_length)::text AS bytes, sum(fpi_length)::text AS "in page images"
     FROM pg_get_wal_records_info($1, $2) GROUP BY 1 ORDER BY sum(record_length) DESC LIMIT 20`,
    [from, to],
  );
  return rows;
}

async function measure(build, platform) {
  const database = await connect(platform, 'public');
  try {
    await pause(SETTLE_MS);
    // Autovacuum would do this once, at some time in the first minutes. That is no cost of rest.
    await database.query('ANALYZE; SELECT pg_stat_force_next_flush()');
    await database.query('VACUUM');
    // Checkpoints would remove the WAL that is to be explained.
    await database.query(`SELECT pg_create_physical_replication_slot('bench', true, true)`);
    await pause(SETTLE_MS);
    const before = await countersOf(platform, database);
    await pause(seconds * 1000);
    const after = await countersOf(platform, database);
    const rate = (name, factor, digits) =>
      (((after[name] - before[name]) / seconds) * factor).toFixed(digits);
    const row = {
      build,
      'transactions/s': rate('transactions', 1, 2),
      'WAL, MB a day': rate('bytes', SECONDS_PER_DAY / 1e6, 1),
      'writing transactions/s': rate('writes', 1, 2),
      'new connections/min': rate('sessions', 60, 1),
      'of a core, %': rate('cpuSeconds', 100, 1),
    };
    return { row, wal: values.explain && (await explainWal(database, before.lsn, after.lsn)) };
  } finally {
    await database.end();
  }
}

const former = values.against ? await checkOut(values.against) : undefined;
const builds = [['this'], ...(former ? [[values.against, former.folder]] : [])];
const platforms = [];
try {
  for (const [, root] of builds) {
    platforms.push(await Platform.create({ root, without: ['DATABASE_URL'] }));
    await useOnce(platforms.at(-1));
  }
  const results = await Promise.all(builds.map(([name], at) => measure(name, platforms[at])));
  process.stdout.write(`${formatTable(results.map(({ row }) => row))}\n`);
  for (const { row, wal } of results)
    if (wal) process.stdout.write(`\n${row.build}\n${formatTable(wal)}\n`);
} finally {
  await Promise.all(platforms.map((platform) => platform.remove()));
  await former?.remove();
}
