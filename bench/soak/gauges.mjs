/** The sizes of a Millrace with embedded servers: memory, tables and topics. Linux only. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { connect } from '../support/embedded-database.mjs';
import { brokerPid, residentMegabytes } from '../support/meters.mjs';

/** A partitioned table counts as one. */
const TABLES = `
  SELECT coalesce(pg_partition_root(oid), oid::regclass)::text AS name,
    sum(pg_total_relation_size(oid)) AS bytes
  FROM pg_class
  WHERE relkind = 'r' AND relnamespace::regnamespace::text !~ '^(pg_|information_schema)'
  GROUP BY 1 ORDER BY 1`;

async function processes(platform) {
  const { origin, authorization, pid } = platform;
  const metrics = await (await fetch(`${origin}/metrics`, { headers: { authorization } })).text();
  return {
    'application, MB': await residentMegabytes(platform),
    'heap in use, MB': /^nodejs_heap_size_used_bytes\S* (\d+)/m.exec(metrics)[1] / 2 ** 20,
    'broker, MB': await residentMegabytes({ pid: await brokerPid(platform) }),
    'application, files': readdirSync(`/proc/${pid}/fd`).length,
  };
}

async function tables(platform) {
  const database = await connect(platform, 'public');
  const sizes = {};
  try {
    for (const { name, bytes } of (await database.query(TABLES)).rows) {
      const { rows } = await database.query(`SELECT count(*) FROM ${name}`);
      sizes[`table ${name}, rows`] = Number(rows[0].count);
      sizes[`table ${name}, kB`] = bytes / 1024;
    }
  } finally {
    await database.end();
  }
  return sizes;
}

function topics({ dataDir }) {
  const root = join(dataDir, 'kafka');
  const paths = readdirSync(root, { recursive: true }).map((path) => join(root, path));
  // Retention may delete a segment meanwhile.
  const sizeOf = (path) => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  const sizes = paths
    .filter((path) => path.endsWith('topic.json'))
    .map((file) => [
      `topic ${JSON.parse(readFileSync(file, 'utf8')).name}, kB`,
      paths
        .filter((path) => path.startsWith(dirname(file) + sep) && path.endsWith('.log'))
        .reduce((sum, path) => sum + sizeOf(path) / 1024, 0),
    ]);
  return Object.fromEntries(sizes.sort(([one], [other]) => one.localeCompare(other)));
}

/** @returns each gauge's value, by a name that ends with its unit */
export async function sample(platform) {
  return { ...(await processes(platform)), ...(await tables(platform)), ...topics(platform) };
}
