import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { escapeIdentifier } from 'pg';
import { keepSecret } from '#lib/config/key-files.js';
import { StartRefused } from '#lib/config/start-refused.js';
import { NEWEST_MARK } from '#lib/database/format-mark.js';
import { describeDatabase, type Session } from '#lib/database/session.js';
import { moduleNames, type ModuleName } from '#model/module-names.js';

/** The content of the file `format` in a data directory with embedded servers. */
export const DIRECTORY_FORMAT = '7';
/** The contents that this build can read. 0.4.0 has written the first, and 0.5.0 the second. */
export const READABLE_FORMATS: readonly string[] = ['5', '6', DIRECTORY_FORMAT];
/** The contents from the releases before 0.4.0. */
const EARLIER_FORMATS: readonly string[] = ['2', '3', '4'];
/** Its content while `millrace restore` fills the directory. */
export const RESTORING = 'restoring';
/** No migration has a lower timestamp, except the marks of formats. */
export const FIRST_MIGRATION = 1_798_588_800_000;
const LAST_FORMAT = 999;
const USE_NEWER = 'start the newer Millrace that wrote it, or restore a backup of this version';
const PASS_THROUGH =
  'start and stop Millrace 0.4.0 on it first, with all modules that have ever run';

/** The mark of 0.4.0, and the first timestamp of a migration that came after it. */
const [MARK_OF_0_4, AFTER_0_4] = [4, 1_798_588_800_200];
/**
 * How many migrations 0.4.0 has for each schema. This build has folded them into the first ones,
 * which it skips by name, so it could not add what a schema lacks.
 */
const MIGRATIONS_OF_0_4: Readonly<Partial<Record<ModuleName, number>>> = {
  access: 5,
  catalog: 4,
  ingest: 4,
  scheduler: 7,
  sources: 4,
  subscriptions: 7,
  streams: 6,
  queues: 29,
  sqs: 3,
  webhooks: 28,
  batches: 7,
  activity: 7,
};

/** Whether 0.4.0 or an earlier release has had the migration or the mark with this timestamp. */
export const isUpTo040 = (timestamp: number): boolean =>
  timestamp <= MARK_OF_0_4 || (timestamp >= FIRST_MIGRATION && timestamp < AFTER_0_4);

const refusal = (where: string, remedy: string): StartRefused =>
  new StartRefused(
    `The data in ${where} has a format that this Millrace cannot read, so it is left unchanged: ${remedy}.`,
  );

/**
 * Marks a new data directory with its format, or checks the mark. Call it before an embedded server
 * starts, because a start changes the server's files.
 * @throws StartRefused if the directory has data without the mark, or with another one
 */
export async function requireDirectoryFormat(dataDir: string): Promise<void> {
  // Data first: another process that starts now writes the mark before any data.
  const hasData = ['postgres', 'kafka'].some((name) => existsSync(join(dataDir, name)));
  const isUnmarked = hasData && !existsSync(join(dataDir, 'format'));
  const mark = isUnmarked ? undefined : await keepSecret(dataDir, 'format', () => DIRECTORY_FORMAT);
  if (mark?.value === RESTORING)
    throw new StartRefused(
      `${dataDir} has an unfinished restore. Unless it still runs, delete the directory and restore again.`,
    );
  if (Number(mark?.value) > Number(DIRECTORY_FORMAT)) throw refusal(dataDir, USE_NEWER);
  if (EARLIER_FORMATS.includes(mark?.value ?? '')) throw refusal(dataDir, PASS_THROUGH);
  if (!READABLE_FORMATS.includes(mark?.value ?? ''))
    throw refusal(dataDir, 'move it away, or set MILLRACE_DATA_DIR to another directory');
}

/** Makes older builds refuse the directory. Call it with its lock, before the first migration. */
export async function raiseDirectoryFormat(dataDir: string): Promise<void> {
  const path = join(dataDir, 'format');
  if ((await readFile(path, 'utf8')).trim() === DIRECTORY_FORMAT) return;
  // In place, so that neither a crash nor a full disk leaves an empty file.
  await writeFile(path, `${DIRECTORY_FORMAT}\n`, { flag: 'r+', flush: true });
}

/** Why this build cannot use a schema whose table `migrations` has these timestamps. */
function remedyFor(schema: ModuleName, timestamps: readonly number[]): string | undefined {
  const unknown = timestamps.find((each) => each > NEWEST_MARK && each < FIRST_MIGRATION);
  if (unknown !== undefined)
    return unknown <= LAST_FORMAT ? USE_NEWER : 'set DATABASE_URL to an empty database';
  const migrations = timestamps.filter((each) => each >= FIRST_MIGRATION);
  const hasLaterMark = timestamps.some((each) => each > MARK_OF_0_4 && each <= NEWEST_MARK);
  if (migrations.length === 0 || hasLaterMark) return undefined;
  // 0.4.0 writes its mark before its migrations, so the mark does not prove that they have run.
  const count = migrations.filter(isUpTo040).length;
  const isComplete = count === (MIGRATIONS_OF_0_4[schema] ?? count);
  return timestamps.includes(MARK_OF_0_4) && isComplete ? undefined : PASS_THROUGH;
}

/**
 * Checks the schemas of all modules, also of those that this process does not run. Only reads.
 * @throws StartRefused if 0.4.0 has not migrated a schema completely, or if it has a later format
 */
export async function requireDatabaseFormat(databaseUrl: string, session: Session): Promise<void> {
  const rows = await session.query<{ schema: ModuleName }[]>(
    `SELECT table_schema AS schema FROM information_schema.columns
     WHERE table_schema = ANY ($1) AND table_name = 'migrations' AND column_name = 'timestamp'`,
    [moduleNames],
  );
  for (const { schema } of rows) {
    const run = await session.query<{ timestamp: string }[]>(
      `SELECT timestamp FROM ${escapeIdentifier(schema)}.migrations`,
    );
    const remedy = remedyFor(
      schema,
      run.map(({ timestamp }) => Number(timestamp)),
    );
    if (remedy !== undefined) throw refusal(describeDatabase(databaseUrl), remedy);
  }
}
