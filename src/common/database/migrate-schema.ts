import { setTimeout as pause } from 'node:timers/promises';
import { Logger } from '@nestjs/common';
import { escapeIdentifier } from 'pg';
import { DataSource, MigrationExecutor } from 'typeorm';
import { StartRefused } from '#common/config/start-refused.js';
import { errorCode } from '#common/errors/error-code.js';
import { messageOf } from '#common/errors/message-of.js';
import { migrationOptions, type ModuleSchema } from './data-source-options.js';
import { markNewTables, MixedSchema } from './mixed-schema.js';
import type { Session } from './session.js';

const LOCK = `hashtext('millrace.schema'), hashtext($1)`;
const LOCK_POLL_MS = 100;
const REPORT_EVERY_MS = 5_000;
/** Postgres's code for a missing right. */
export const NO_PRIVILEGE = '42501';
/** Another process has created the schema, before or during the statement. */
const createdMeanwhile: ReadonlySet<string | undefined> = new Set(['42P06', '23505']);
/** A table, a column or another object exists already. */
const duplicateStates: ReadonlySet<string | undefined> = new Set(['42P07', '42701', '42710']);
const logger = new Logger('Database');

/** A schema or its tables belong to another user, as after a restore by an administrator. */
export class ForeignSchema extends StartRefused {
  constructor(schema: string) {
    super(
      `The user of DATABASE_URL does not own the schema ${schema} or its tables. Make it the owner of both, or use another database.`,
    );
  }
}

async function reportLockHolder(session: Session, schema: string): Promise<void> {
  const [holder] = await session.query<{ pid: number }[]>(
    `SELECT pid FROM pg_locks
     WHERE locktype = 'advisory' AND granted AND (classid::int, objid::int) = (${LOCK})
       AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`,
    [schema],
  );
  if (holder === undefined) return;
  logger.warn(
    `Waiting for the Postgres session ${holder.pid}, which has locked the schema ${schema}. If no other Millrace is migrating it, run SELECT pg_terminate_backend(${holder.pid}).`,
  );
}

/** Takes a lock, so that only one process migrates the schema. It ends with the session. */
async function lockSchema(session: Session, schema: string): Promise<void> {
  for (let reportAt = performance.now() + REPORT_EVERY_MS; ; await pause(LOCK_POLL_MS)) {
    const [row] = await session.query<{ locked: boolean }[]>(
      `SELECT pg_try_advisory_lock(${LOCK}) AS locked`,
      [schema],
    );
    if (row?.locked) return;
    if (performance.now() < reportAt) continue;
    await reportLockHolder(session, schema);
    reportAt = performance.now() + REPORT_EVERY_MS;
  }
}

/**
 * Creates a schema if it is missing. `IF NOT EXISTS` would need the right to create one in any case.
 * @throws StartRefused if the user does not own the schema, or may not create it
 */
export async function requireSchema(session: Session, schema: string): Promise<void> {
  const [found] = await session.query<{ owned: boolean }[]>(
    `SELECT pg_has_role(nspowner, 'USAGE') AS owned FROM pg_namespace WHERE nspname = $1`,
    [schema],
  );
  if (found?.owned) return;
  if (found !== undefined) throw new ForeignSchema(schema);
  await session.query(`CREATE SCHEMA ${escapeIdentifier(schema)}`).catch((cause: unknown) => {
    if (createdMeanwhile.has(errorCode(cause))) return;
    if (errorCode(cause) !== NO_PRIVILEGE) throw cause;
    throw new StartRefused(
      `The user of DATABASE_URL may not create the schema ${schema}. Grant it CREATE on the database, or create the schemas for it: see docs/configuration.md.`,
      { cause },
    );
  });
}

async function migrate(session: Session, schema: string, executor: MigrationExecutor) {
  await requireSchema(session, schema);
  executor.transaction = 'each';
  await executor.executePendingMigrations().catch((cause: unknown) => {
    // `refuseMixedSchema` sees only tables with a mark.
    if (duplicateStates.has(errorCode(cause)))
      throw new MixedSchema(schema, messageOf(cause), { cause });
    throw cause;
  });
  await markNewTables(session, schema);
}

/**
 * Creates the module's schema and runs its pending migrations, each in a transaction. Lock and
 * migrations use the same connection, so a process that loses the lock also stops migrating.
 * @throws StartRefused if the schema mixes two versions, or is not the user's
 */
export async function migrateSchema(databaseUrl: string, schema: ModuleSchema): Promise<void> {
  const dataSource = new DataSource(migrationOptions(databaseUrl, schema));
  await dataSource.initialize();
  const runner = dataSource.createQueryRunner();
  try {
    await lockSchema(runner, schema.module);
    await migrate(runner, schema.module, new MigrationExecutor(dataSource, runner));
  } finally {
    // A pooler keeps the session, and may not reset it. A lost session has no lock any more.
    await runner.query('SELECT pg_advisory_unlock_all()').catch(() => undefined);
    await dataSource.destroy();
  }
}
