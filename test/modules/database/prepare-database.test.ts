import { randomUUID } from 'node:crypto';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Logger } from '@nestjs/common';
import { Client } from 'pg';
import { DataSource, type QueryRunner } from 'typeorm';
import type { KeySettings } from '#lib/config/keys.config.js';
import { loadSettings } from '#lib/config/load-settings.js';
import { dataSourceOptions } from '#lib/database/data-source-options.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import { configureSession } from '#lib/database/session.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { fingerprintOf } from '#lib/encryption/key-ring.js';
import { moduleNames } from '#model/module-names.js';
import { checkDatabase, prepareDatabase } from '#platform/database/prepare-database.js';
import { startPlatform } from '#platform/platform.js';
import { keptLog, withScratchDirectory } from '../platform/scratch-directory.js';
import { createScratchDatabase, type ScratchDatabase } from './scratch-database.js';
import { READ_ONLY, startToyPooler } from './toy-pooler.js';
import { toySchema } from './toy-schema.js';

const [KEY, OTHER_KEY] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
const schema = { ...toySchema('catalog'), migrations: toySchema('').migrations.slice(0, 1) };

let database: ScratchDatabase;
const afterwards: (() => unknown)[] = [];

beforeAll(() => Logger.overrideLogger(false));
beforeEach(async () => {
  database = await createScratchDatabase();
});
afterEach(async () => {
  for (const undo of afterwards.splice(0).toReversed()) await undo();
  await database.drop();
});

type Differences = Partial<KeySettings> & {
  databaseUrl?: string;
  modules?: string[];
  retired?: string[];
};

function prepare(differences: Differences = {}, log = keptLog()) {
  const { databaseUrl: url = database.url, modules = ['catalog'], retired, ...more } = differences;
  const keys = { adminKey: '', encryptionKey: KEY, ...more };
  return prepareDatabase({ modules, database: { url }, keys }, log, retired);
}

/** The database's part of a start. */
async function start(databaseUrl: string): Promise<DataSource> {
  await checkDatabase(databaseUrl, keptLog());
  const { sizes } = await prepare({ databaseUrl });
  await migrateSchema(databaseUrl, schema);
  const options = dataSourceOptions(databaseUrl, schema, () => undefined, sizes['catalog']);
  const dataSource = await new DataSource(options).initialize();
  afterwards.push(() => dataSource.destroy());
  return dataSource;
}

const tables = async () =>
  (await database.query(`SELECT schemaname || '.' || relname AS name FROM pg_stat_user_tables`))
    .map(({ name }) => String(name))
    .toSorted();

describe('a pooler', () => {
  it('works in session mode, and keeps no lock', async () => {
    const pooler = await startToyPooler(database.url, 'session');
    afterwards.push(pooler.stop);
    const dataSource = await start(pooler.url);
    expect(dataSource.options.poolSize).toBe(1);
    expect(await dataSource.query('SHOW statement_timeout')).toEqual([
      { statement_timeout: '10s' },
    ]);
    expect(await tables()).toEqual(['catalog.migrations', 'catalog.notes']);
    expect(
      await database.query(
        `SELECT FROM pg_locks JOIN pg_database d ON d.oid = database
         WHERE locktype = 'advisory' AND datname = current_database()`,
      ),
    ).toEqual([]);
  });

  it('may pass on a session with the prepared statements of its last client', async () => {
    const client = new Client(database.url);
    afterwards.push(() => client.end());
    await client.connect();
    await client.query('PREPARE answer AS SELECT 1 AS value');
    await configureSession(client, 0);
    const { rows } = await client.query({ name: 'answer', text: 'SELECT 2 AS value' });
    expect(rows).toEqual([{ value: 2 }]);
  });

  it.each(['last-used', 'in-turns'] as const)(
    'is refused before the first table if it lends sessions for a transaction: %s',
    async (mode) => {
      const pooler = await startToyPooler(database.url, mode);
      afterwards.push(pooler.stop);
      await expect(start(pooler.url)).rejects.toThrow('is in transaction mode');
      expect(await tables()).toEqual([]);
    },
  );

  it('is refused if it sends reads to a replica, unlike an address that awaits a promotion', async () => {
    const pooler = await startToyPooler(database.url, 'reads-apart');
    afterwards.push(pooler.stop);
    await expect(start(pooler.url)).rejects.toThrow('sends reads to a replica');
    await checkDatabase(database.url + READ_ONLY, keptLog());
  });
});

describe('a restricted user', () => {
  /** Creates a user without any right in the database. @returns its URL */
  async function createUser(): Promise<string> {
    const { name } = database;
    await database.query(`CREATE ROLE ${name} LOGIN PASSWORD 'secret' CONNECTION LIMIT 24`);
    afterwards.push(() => database.query(`DROP OWNED BY ${name} CASCADE; DROP ROLE ${name}`));
    return Object.assign(new URL(database.url), { username: name, password: 'secret' }).href;
  }

  it('is told which right it lacks', async () => {
    const url = await createUser();
    await expect(start(url)).rejects.toThrow('may not create the schema catalog');
    await database.query('CREATE SCHEMA catalog');
    await expect(start(url)).rejects.toThrow('does not own the schema catalog');
  });

  it('waits for the connection that it has while Postgres allows no other', async () => {
    const url = await createUser();
    await database.query(`CREATE SCHEMA catalog AUTHORIZATION ${database.name}`);
    const dataSource = await start(url);
    await database.query(`ALTER ROLE ${database.name} CONNECTION LIMIT 1`);
    const answers = await Promise.all([1, 2].map((n) => dataSource.query(`SELECT ${n} AS n`)));
    expect(answers).toEqual([[{ n: 1 }], [{ n: 2 }]]);
  });

  it('is warned if a second instance does not fit', async () => {
    const databaseUrl = await createUser();
    await database.query(`GRANT CREATE ON DATABASE ${database.name} TO ${database.name}`);
    const log = keptLog();
    await prepare({ databaseUrl, modules: [...moduleNames] }, log);
    expect(log.lines).toEqual([]);
    await database.query(`ALTER ROLE ${database.name} CONNECTION LIMIT 19`);
    await prepare({ databaseUrl, modules: [...moduleNames] }, log);
    expect(log.lines).toEqual([
      expect.stringContaining('up to 10. A second instance does not fit'),
    ]);
  });

  it('works if it owns the schema, within its connections, and if the default is serializable', async () => {
    const url = await createUser();
    await database.query(
      `CREATE SCHEMA catalog AUTHORIZATION ${database.name};
       ALTER ROLE ${database.name} SET default_transaction_isolation = 'serializable'`,
    );
    const dataSource = await start(url);
    expect(dataSource.options.poolSize).toBe(2);
    await dataSource.query(`INSERT INTO notes VALUES ('shared', '')`);
    const append = () =>
      dataSource.transaction((manager) => manager.query(`UPDATE notes SET text = text || 'x'`));
    await Promise.all(Array.from({ length: 30 }, append));
    expect(await dataSource.query('SELECT text FROM notes')).toEqual([{ text: 'x'.repeat(30) }]);
  });
});

describe('a dump that was restored over a newer database', () => {
  class CreateTags1700000000002 {
    async up(runner: QueryRunner): Promise<void> {
      await runner.query('CREATE TABLE tags (id text)');
    }

    async down(): Promise<void> {}
  }
  const newer = { ...schema, migrations: [...schema.migrations, CreateTags1700000000002] };

  beforeEach(async () => {
    await migrateSchema(database.url, schema);
    await migrateSchema(database.url, newer);
    await database.query('CREATE TABLE catalog.operators_own ()');
    await prepare();
    await database.query(`DELETE FROM catalog.migrations WHERE name LIKE 'CreateTags%'`);
  });

  it('is refused by every version and every module', async () => {
    await expect(prepare({ modules: ['cluster'] })).rejects.toThrow(
      /catalog mixes two versions .* table tags .* new, empty database/,
    );
  });

  it('is refused at the next upgrade if the table has no mark', async () => {
    await database.query('COMMENT ON TABLE catalog.tags IS NULL');
    await expect(migrateSchema(database.url, newer)).rejects.toThrow('mixes two versions');
  });
});

describe('the encryption key', () => {
  const refusal = 'The encryption key is not the one of this database';

  it.each(['catalog', 'webhooks', 'cluster'])('is checked by a process of %s', async (module) => {
    await prepare();
    await expect(prepare({ modules: [module], encryptionKey: OTHER_KEY })).rejects.toThrow(refusal);
    await prepare({ modules: [module], adminKey: 'another' });
  });

  it('is stored by several processes that start at once', async () => {
    await Promise.all([1, 2, 3].map(() => prepare({ modules: ['catalog', 'webhooks'] })));
    await expect(prepare({ encryptionKey: OTHER_KEY })).rejects.toThrow(refusal);
  });

  it('is one, if processes with two keys start at once', async () => {
    const outcomes = await Promise.allSettled([
      prepare(),
      prepare({ modules: ['webhooks'], encryptionKey: OTHER_KEY }),
    ]);
    expect(outcomes.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  });

  it('can be replaced by naming the lost one, which then allows no third', async () => {
    await prepare({ modules: ['catalog', 'webhooks'] });
    const message = await prepare({ encryptionKey: OTHER_KEY }).then(() => '', String);
    const [, abandonedEncryptionKey] = /MILLRACE_ABANDON_ENCRYPTION_KEY=(\w+)/.exec(message)!;
    const log = keptLog();
    await prepare({ encryptionKey: OTHER_KEY, abandonedEncryptionKey }, log);
    expect(log.lines).toContainEqual(expect.stringContaining('is abandoned'));
    await prepare({ encryptionKey: OTHER_KEY });
    for (const encryptionKey of [KEY, Buffer.alloc(32, 3)])
      await expect(prepare({ encryptionKey, abandonedEncryptionKey })).rejects.toThrow(refusal);
  });

  it('stays needed beside a new one until it is retired, and for secrets until their module says so', async () => {
    const withSecrets = ['access', 'subscriptions', 'batches', 'sources'];
    await prepare({ modules: ['catalog', ...withSecrets] });
    await prepare({ encryptionKey: OTHER_KEY, acceptedKeys: [KEY] });
    const needs = (key: Buffer) =>
      `may need the encryption key with the fingerprint ${fingerprintOf(key)}`;
    await expect(prepare()).rejects.toThrow(needs(OTHER_KEY));
    await expect(prepare({ encryptionKey: OTHER_KEY })).rejects.toThrow(needs(KEY));
    const after = { encryptionKey: OTHER_KEY, retired: [fingerprintOf(KEY)] };
    await prepare(after);
    // As after the restore of an older dump.
    for (const module of withSecrets)
      await expect(prepare({ ...after, modules: [module] })).rejects.toThrow(needs(KEY));
  });

  it('is not left behind by the refused start that generated it', () =>
    withScratchDirectory(async (dataDir) => {
      const env = {
        MILLRACE_DATA_DIR: dataDir,
        DATABASE_URL: database.url,
        KAFKA_BROKERS: process.env['MILLRACE_TEST_KAFKA'],
        MILLRACE_KAFKA_PREFIX: `millrace.${database.name}.`,
      };
      const { settings } = loadSettings(env, ['catalog']);
      const startWith = (keys = {}) =>
        startPlatform({ ...settings, keys }, keptLog(), new AbortController().signal);
      await prepare();
      const message = await startWith().then(() => '', String);
      expect(await readdir(dataDir)).toEqual(['admin.key']);
      const [, abandonedEncryptionKey] = /MILLRACE_ABANDON_ENCRYPTION_KEY=(\w+)/.exec(message)!;
      await startWith({ abandonedEncryptionKey });
      await startWith();
      await writeFile(join(dataDir, 'encryption.key'), OTHER_KEY.toString('base64'));
      await expect(startWith()).rejects.toThrow(refusal);
      expect(await readdir(dataDir)).toContain('encryption.key');
    }));

  it.each([
    ['a webhook', (encrypted: string) => ({ secrets: [{ encrypted }] })],
    ['S3', (encryptedCredentials: string) => ({ files: { s3: { encryptedCredentials } } })],
  ])('is checked against the secret of %s if no schema has a fingerprint', async (_, around) => {
    const uid = randomUUID();
    const settings = around(new Cipher(KEY).encrypt('secret', uid));
    await database.query(
      `CREATE SCHEMA subscriptions;
       CREATE TABLE subscriptions.subscriptions AS
       SELECT '${uid}'::uuid AS uid, '${JSON.stringify(settings)}'::jsonb AS settings, now() AS created_at`,
    );
    await expect(prepare({ encryptionKey: OTHER_KEY })).rejects.toThrow(refusal);
    await prepare();
  });
});
