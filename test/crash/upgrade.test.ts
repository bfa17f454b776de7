/**
 * Each build starts on the backup of each release (docs/design/tests.md#upgrades). `npm run
 * release:backup` adds one.
 */
import { existsSync, readdirSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import {
  brotliCompressSync,
  brotliDecompressSync,
  constants,
  gunzipSync,
  gzipSync,
} from 'node:zlib';

import { moduleNames } from '#model/module-names.js';
import { DIRECTORY_FORMAT } from '#platform/data-format.js';
import { startCommand } from '../support/command-line.js';
import type { Address } from '../support/work-under-way/site.js';
import { whileRunning } from '../support/work-under-way/while-running.js';
import { checkWork, leaveWorkUnderWay } from '../support/work-under-way/work-under-way.js';
import { withDataDir } from './millrace-process.js';
import { askPostgres } from './support/embedded-postgres.js';
import { withClockAt } from './support/shifted-clock.js';

const ROOT = join(import.meta.dirname, '../..');
const RELEASES = join(import.meta.dirname, 'releases');
const TIME_LIMIT_MS = 600_000;
/** After one hour, all leases, delays and windows of deduplication in a backup still run. */
const AGE_MS = Number(process.env['BACKUP_AGE_HOURS'] ?? 1) * 3_600_000;
/** The window spans Postgres's template databases, which are almost the same. */
const BROTLI = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };

const readJson = async (path: string) => JSON.parse(await readFile(path, 'utf8'));
const archiveOf = (version: string) => join(RELEASES, `${version}.tar.br`);
const factsOf = (version: string) => join(RELEASES, `${version}.json`);
const { version: present } = await readJson(join(ROOT, 'package.json'));

/**
 * A line for each table, column, constraint, index, trigger and function. It leaves out what differs
 * between installations: the partitions of the attempt log, and the epochs that a restore raises.
 */
const SCHEMA = String.raw`
  WITH tables AS (
    SELECT c.* FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE nspname = ANY ('{${moduleNames}}') AND relkind IN ('r', 'p') AND NOT relispartition)
  SELECT regexp_replace(line, '\s+', ' ', 'g') AS line FROM (
    SELECT concat_ws(' ', oid::regclass, relpersistence, reloptions, pg_get_partkeydef(oid),
      (SELECT reloptions FROM pg_class toast WHERE toast.oid = tables.reltoastrelid)) FROM tables
    UNION ALL SELECT concat_ws(' ', attrelid::regclass, attname, format_type(atttypid, atttypmod),
      attnum, attnotnull, attstorage, attidentity, attgenerated, attcollation::regcollation,
      CASE WHEN attname !~ 'epoch$' THEN pg_get_expr(adbin, adrelid) END)
      FROM tables t JOIN pg_attribute ON attrelid = t.oid AND attnum > 0 AND NOT attisdropped
      LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
    UNION ALL SELECT concat_ws(' ', conrelid::regclass, conname, pg_get_constraintdef(c.oid))
      FROM tables t JOIN pg_constraint c ON conrelid = t.oid AND contype <> 'n'
    UNION ALL SELECT concat_ws(' ', pg_get_indexdef(indexrelid),
      ARRAY(SELECT attstattarget FROM pg_attribute WHERE attrelid = indexrelid ORDER BY attnum))
      FROM tables t JOIN pg_index ON indrelid = t.oid
    UNION ALL SELECT pg_get_triggerdef(g.oid)
      FROM tables t JOIN pg_trigger g ON tgrelid = t.oid AND NOT tgisinternal
    UNION ALL SELECT pg_get_functiondef(oid) FROM pg_proc
      WHERE pronamespace IN (SELECT relnamespace FROM tables)
  ) lines (line) ORDER BY 1`;

const schemaOf = async (dataDir: string): Promise<string[]> =>
  (await askPostgres<{ line: string }>(dataDir, SCHEMA)).map(({ line }) => line);

let newSchema: Promise<string[]> | undefined;

async function schemaOfNewInstallation() {
  let schema: string[] = [];
  await withDataDir(async (fresh) => {
    schema = await whileRunning(fresh, () => schemaOf(fresh));
  });
  return schema;
}

async function addBackup(dataDir: string): Promise<void> {
  const work = await whileRunning(dataDir, leaveWorkUnderWay);
  await withDataDir(async (folder) => {
    const file = join(folder, 'backup.tar.gz');
    const { ended } = startCommand(['backup', file, '--data-dir', dataDir]);
    expect(await ended).toMatchObject({ code: 0 });
    const tar = gunzipSync(await readFile(file));
    await writeFile(factsOf(present), `${JSON.stringify({ work }, null, 2)}\n`);
    await writeFile(archiveOf(present), brotliCompressSync(tar, { params: BROTLI }));
  });
}

beforeAll(async () => {
  if (process.env['UPDATE_SNAPSHOT'] && !existsSync(archiveOf(present)))
    await withDataDir(addBackup);
}, TIME_LIMIT_MS);

const released = readdirSync(RELEASES).flatMap((name) => name.match(/.*(?=\.tar\.br$)/) ?? []);

describe.each([...new Set<string>([...released, present])])('an upgrade from %s', (version) => {
  it(
    'finishes the work in its backup, and has the schema of a new installation',
    () =>
      withDataDir(async (dataDir) => {
        const tar = brotliDecompressSync(await readFile(archiveOf(version)));
        const stdin = Readable.from([gzipSync(tar, { level: 0 })]);
        const { ended } = startCommand(['restore', '-', '--data-dir', dataDir], { stdin });
        expect(await ended).toMatchObject({ code: 0 });
        const { work } = await readJson(factsOf(version));
        let upgraded: string[] = [];
        const finish = async (address: Address) => {
          await checkWork(address, work);
          upgraded = await schemaOf(dataDir);
        };
        await withClockAt(Date.parse(work.beganAt) + AGE_MS, (env) =>
          whileRunning(dataDir, finish, env),
        );
        expect(await readFile(join(dataDir, 'format'), 'utf8')).toBe(`${DIRECTORY_FORMAT}\n`);
        expect(upgraded).toContainEqual(expect.stringContaining('queues.count_pending()'));
        expect(upgraded).toEqual(await (newSchema ??= schemaOfNewInstallation()));
      }),
    TIME_LIMIT_MS,
  );
});
