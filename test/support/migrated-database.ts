import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';

import { buildId } from './build-id.js';
import { freshDatabase, newDatabaseName } from './fresh-database.js';

/** Migrates all modules once for each Postgres and build. @returns the database's name */
async function template() {
  const name = `template_${buildId('application')}`;
  const client = new Client(process.env['MILLRACE_TEST_DATABASE_URL']);
  await client.connect();
  try {
    // Other workers wait here. The lock ends with the session.
    await client.query('SELECT pg_advisory_lock(hashtext($1))', [name]);
    const { rowCount } = await client.query('SELECT FROM pg_database WHERE datname = $1', [name]);
    if (rowCount === 1) return name;
    const draft = await freshDatabase();
    // In another process, because a test may have given a module's name to a schema of its own.
    const program = join(import.meta.dirname, 'migrate-all.mjs');
    await promisify(execFile)(process.execPath, [program, draft.url]);
    await client.query(`ALTER DATABASE ${draft.name} RENAME TO ${name}`);
    return name;
  } finally {
    await client.end();
  }
}

/** Makes a database that has the empty tables of all modules. A copy costs less than migrations. */
export const migratedDatabase = async (name = newDatabaseName()) =>
  freshDatabase(name, await template());
