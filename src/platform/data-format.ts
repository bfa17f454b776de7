import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { escapeIdentifier } from 'pg';
import { keepSecret } from '#common/config/key-files.js';
import { StartRefused } from '#common/config/start-refused.js';
import { describeDatabase, type Session } from '#common/database/session.js';
import { moduleNames } from '#kafka/contracts/module-names.js';

/** The content of the file `format` in a data directory with embedded servers. */
export const DIRECTORY_FORMAT = '2';
/** Its content while `millrace restore` fills the directory. */
export const RESTORING = 'restoring';
/** No migration has a lower timestamp. */
export const FIRST_MIGRATION = 1_798_588_800_000;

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
  if (mark?.value !== DIRECTORY_FORMAT)
    throw refusal(dataDir, 'move it away, or set MILLRACE_DATA_DIR to another directory');
}

/**
 * Checks the schemas of all modules, also of those that this process does not run. Only reads.
 * @throws StartRefused if a schema was made by migrations before the first one of this Millrace
 */
export async function requireDatabaseFormat(databaseUrl: string, session: Session): Promise<void> {
  const rows = await session.query<{ schema: string }[]>(
    `SELECT table_schema AS schema FROM information_schema.columns
     WHERE table_schema = ANY ($1) AND table_name = 'migrations' AND column_name = 'timestamp'`,
    [moduleNames],
  );
  for (const { schema } of rows) {
    const unknown = await session.query<unknown[]>(
      `SELECT FROM ${escapeIdentifier(schema)}.migrations WHERE timestamp < $1`,
      [FIRST_MIGRATION],
    );
    if (unknown.length > 0)
      throw refusal(describeDatabase(databaseUrl), 'set DATABASE_URL to an empty database');
  }
}
