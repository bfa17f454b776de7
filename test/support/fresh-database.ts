import { randomBytes } from 'node:crypto';

import { Client } from 'pg';

/** A database of one test's own. */
export interface TestDatabase {
  readonly name: string;
  readonly url: string;
  drop(): Promise<void>;
}

async function administer(...statements: readonly string[]): Promise<void> {
  const client = new Client({ connectionString: process.env['MILLRACE_TEST_DATABASE_URL']! });
  await client.connect();
  try {
    for (const sql of statements) await client.query(sql);
  } finally {
    await client.end();
  }
}

/** A name that no other test uses for a database. */
export const newDatabaseName = (): string => `t${randomBytes(6).toString('hex')}`;

/** Makes an empty database on the test server (MILLRACE_TEST_DATABASE_URL). */
export async function freshDatabase(
  name = newDatabaseName(),
  template = 'template1',
): Promise<TestDatabase> {
  await administer(`CREATE DATABASE ${name} TEMPLATE ${template}`);
  const url = new URL(process.env['MILLRACE_TEST_DATABASE_URL']!);
  url.pathname = `/${name}`;
  return {
    name,
    url: url.href,
    drop: () => administer(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`),
  };
}

/**
 * Makes an empty database that only its owner may connect to: a new role without other rights.
 * @param name of both
 */
export async function privateDatabase(name: string): Promise<TestDatabase> {
  const password = randomBytes(12).toString('hex');
  await administer(
    `CREATE ROLE ${name} LOGIN PASSWORD '${password}'`,
    `CREATE DATABASE ${name} OWNER ${name}`,
    `REVOKE ALL ON DATABASE ${name} FROM PUBLIC`,
  );
  const server = new URL(process.env['MILLRACE_TEST_DATABASE_URL']!);
  return {
    name,
    url: Object.assign(server, { username: name, password, pathname: `/${name}` }).href,
    drop: () => administer(`DROP DATABASE ${name} WITH (FORCE)`, `DROP ROLE ${name}`),
  };
}
