import { isDeepStrictEqual } from 'node:util';

import type { ModuleSchema } from '#lib/database/data-source-options.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import { describeDatabase, withSession, type Session } from '#lib/database/session.js';
import { AppModule } from '../../../app.module.js';
import type { Watch } from '../../backup/back-up.js';
import { isUpTo040 } from '../../data-format.js';
import { modulesWithSchema, planPools } from '../../database/pool-sizes.js';
import { allowedConnections, checkDatabase } from '../../database/prepare-database.js';
import { readMarks, storeMarks } from '../../database/stored-marks.js';
import type { PlatformLog } from '../../supervised-process.js';
import { MigrationFailed } from '../migrate.errors.js';
import { copySchema } from './copy-schema.js';
import { CopySession } from './copy-session.js';

/** The URLs of the embedded database and of its successor. */
export interface DatabaseCopy extends Watch {
  readonly source: string;
  readonly target: string;
  readonly log: PlatformLog;
}

/** The reasons why a database cannot take the schemas $1. With $2, it may have their tables. */
const FAULTS = `
  SELECT 'it needs PostgreSQL 15 or newer' AS fault
    WHERE current_setting('server_version_num')::int < 150000
  UNION ALL SELECT 'its encoding must be UTF8' WHERE current_setting('server_encoding') <> 'UTF8'
  UNION ALL SELECT 'it is read-only' WHERE current_setting('transaction_read_only')::boolean
  UNION ALL SELECT fault || string_agg(name, ', ' ORDER BY name) FROM (
    SELECT name, CASE
      WHEN n.oid IS NULL AND NOT has_database_privilege(current_database(), 'CREATE')
        THEN 'the user needs CREATE on the database, for the schemas '
      WHEN NOT pg_has_role(nspowner, 'USAGE') THEN 'the user must own the schemas '
      WHEN NOT $2 AND EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid)
        THEN 'it must have no tables in the schemas '
    END AS fault FROM unnest($1::text[]) name LEFT JOIN pg_namespace n ON nspname = name
  ) schemas WHERE fault IS NOT NULL GROUP BY fault`;

/** The schemas of the modules that have run on a database. */
async function schemasOf(source: Session): Promise<readonly ModuleSchema[]> {
  const rows = await source.query<{ name: string }[]>(
    `SELECT schemaname AS name FROM pg_tables
     WHERE schemaname = ANY ($1) AND tablename = 'migrations' ORDER BY 1`,
    [modulesWithSchema],
  );
  const modules = rows.map(({ name }) => name);
  // This loads their code, and starts nothing.
  await AppModule.compose({ modules });
  return modules.map((module) => DatabaseModule.schemas.get(module)!);
}

async function checkSource(source: Session, log: PlatformLog): Promise<void> {
  for (const { module, migrations } of await schemasOf(source)) {
    const run = await source.query<{ name: string }[]>(`SELECT name FROM ${module}.migrations`);
    // A database from 0.4.0 also lists the migrations that are now folded into others.
    const namesOf = (list: readonly { name: string }[]) =>
      new Set(list.map(({ name }) => name).filter((name) => !isUpTo040(Number(name.slice(-13)))));
    if (!isDeepStrictEqual(namesOf(run), namesOf(migrations)))
      throw new MigrationFailed(
        `Another version of Millrace has last run the module ${module}. Use the command of that version, or start and stop this one first.`,
      );
  }
  const others = await source.query<{ name: string }[]>(
    `SELECT relid::regclass::text AS name FROM pg_stat_user_tables WHERE schemaname <> ALL ($1)`,
    [modulesWithSchema],
  );
  for (const { name } of others)
    log.warn(`The table ${name} is not Millrace's, and does not move.`);
}

/**
 * Checks versions, rights and names. Only reads.
 * @param isResumed whether the target's tables come from an earlier run of this move
 * @throws MigrationFailed, StartRefused
 */
export async function checkDatabaseCopy(
  { source, target, log }: DatabaseCopy,
  isResumed: boolean,
): Promise<void> {
  await withSession(source, (session) => checkSource(session, log));
  await checkDatabase(target, log);
  await withSession(target, async (session) => {
    const modules = modulesWithSchema;
    const faults = await session.query<{ fault: string }[]>(FAULTS, [modules, isResumed]);
    if (faults.length > 0)
      throw new MigrationFailed(
        `Millrace cannot move to ${describeDatabase(target)}: ${faults.map(({ fault }) => fault).join('; ')}.`,
      );
    const limits = await allowedConnections(session);
    planPools({ ...limits, wanted: undefined, modules });
  });
}

/**
 * Creates the schemas with the modules' migrations, replaces their rows, and compares them.
 * @returns the number of rows
 * @throws MigrationFailed, and the errors of `pg`
 */
export async function copyDatabase(copy: DatabaseCopy): Promise<number> {
  await using source = new CopySession(copy.source);
  await using target = new CopySession(copy.target);
  await source.connect();
  await target.connect();
  let rows = 0;
  let doneBytes = 0;
  const onBytes = (bytes: number): void =>
    copy.onProgress({ step: 'Copying the database', doneBytes: (doneBytes += bytes) });
  for (const schema of await schemasOf(source)) {
    copy.signal.throwIfAborted();
    await migrateSchema(copy.target, schema);
    // No migration creates their table.
    await storeMarks(target, await readMarks(source, [schema.module]));
    rows += await copySchema(schema.module, source, target, onBytes);
  }
  return rows;
}
