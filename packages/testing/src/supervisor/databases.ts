/** The databases of the application under test. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from 'pg';

import type { Unfinished } from './unfinished.js';

async function connected<T>(url: string, use: (client: Client) => Promise<T>): Promise<T> {
  // The running query reports a lost connection.
  const client = new Client(url).on('error', () => {});
  await client.connect();
  return use(client).finally(() => client.end());
}

/** Creates an empty database in the embedded Postgres of a data directory, and returns its URL. */
export async function createDatabase(dataDir: string): Promise<string> {
  const linesOf = (file: string) => readFileSync(join(dataDir, file), 'utf8').split('\n');
  const port = linesOf('postgres/postmaster.pid')[3];
  const server = `postgres://millrace:${linesOf('postgres.password')[0]}@127.0.0.1:${port}`;
  const name = `test_${randomBytes(6).toString('hex')}`;
  await connected(`${server}/postgres`, (client) => client.query(`CREATE DATABASE ${name}`));
  return `${server}/${name}`;
}

/** The oldest event of each outbox in a database. */
export const unpublishedIn = (url: string): Promise<Unfinished[]> =>
  connected(url, async (client) => {
    const found: Unfinished[] = [];
    const tables = await client.query(
      "SELECT oid::regclass AS name FROM pg_class WHERE relname IN ('millrace_outbox', 'millrace_outbox_reminders')",
    );
    for (const { name } of tables.rows) {
      const oldest = await client.query(`SELECT * FROM ${name} ORDER BY position LIMIT 1`);
      for (const { topic, error } of oldest.rows)
        found.push({
          text: `${name}: an event for "${topic}" is not published. ${error ?? 'Does a relay run?'}`,
        });
    }
    return found;
  });
