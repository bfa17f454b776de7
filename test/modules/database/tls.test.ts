import { chown, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Logger } from '@nestjs/common';
import { DataSource } from 'typeorm';
import { requestedDatabase } from '#lib/config/database.config.js';
import { dataSourceOptions } from '#lib/database/data-source-options.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import { withSession } from '#lib/database/session.js';
import { checkDatabase } from '#platform/database/prepare-database.js';
import { CopySession } from '#platform/migrate/postgres/copy-session.js';
import * as pem from '../../support/certificate.js';
import { startTestPostgres } from '../../support/servers.mjs';
import { untilPasses } from '../../support/until-passes.js';
import { keptLog } from '../platform/scratch-directory.js';
import { toySchema } from './toy-schema.js';

const IS_ENCRYPTED = 'SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()';

describe('a Postgres that requires TLS, with a private authority', () => {
  let server: Awaited<ReturnType<typeof startTestPostgres>>;
  let folder: string;

  /** The URL after the checks of a start. `~` in the query stands for the server's folder. */
  async function checked(hostname: string, query: string): Promise<string> {
    const search = query.replaceAll('~', folder);
    const DATABASE_URL = Object.assign(new URL(server.url), { hostname, search }).href;
    const url = requestedDatabase({ DATABASE_URL }).url!;
    await checkDatabase(url, keptLog());
    return url;
  }

  beforeAll(async () => {
    Logger.overrideLogger(false);
    server = await startTestPostgres();
    await withSession(server.url, async (session) => {
      [{ data_directory: folder }] =
        await session.query<[{ data_directory: string }]>('SHOW data_directory');
      const { uid, gid } = await stat(folder);
      for (const [name, text] of Object.entries({
        'server.crt': pem.issuedCertificate,
        'server.key': pem.privateKey,
        'ca.pem': pem.localCertificate,
        'other.pem': pem.strangersCertificate,
        'postgresql.auto.conf': 'ssl = on',
        'pg_hba.conf': 'hostssl all all 127.0.0.1/32 password',
      })) {
        await writeFile(join(folder, name), `${text}\n`, { mode: 0o600 });
        await chown(join(folder, name), uid, gid);
      }
      await session.query('SELECT pg_reload_conf()');
    });
    await untilPasses(() => checked('localhost', 'sslmode=no-verify'));
  });
  afterAll(() => server.stop());

  it.each([
    ['localhost', 'sslmode=verify-full&sslrootcert=~/ca.pem'],
    ['127.0.0.1', 'uselibpqcompat=true&sslmode=verify-ca&sslrootcert=~/ca.pem'],
  ])('serves the migrations, the pools and a move at %s with %s', async (host, query) => {
    const url = await checked(host, query);
    const schema = toySchema('catalog');
    await migrateSchema(url, schema);
    const pool = await new DataSource(dataSourceOptions(url, schema, () => {})).initialize();
    expect(await pool.query(IS_ENCRYPTED).finally(() => pool.destroy())).toEqual([{ ssl: true }]);
    await using copy = new CopySession(url);
    await copy.connect();
    expect(await copy.query(IS_ENCRYPTED)).toEqual([{ ssl: true }]);
    await withSession(url, (session) => session.query('DROP SCHEMA catalog CASCADE'));
  });

  // pg has announced that its next major version verifies less with `require`. Millrace must not.
  it.each([
    ['localhost', '', 'Add sslmode=verify-full'],
    ['localhost', 'sslmode=require', 'set sslrootcert=/path/to/ca.pem in DATABASE_URL'],
    ['localhost', 'sslmode=verify-full&sslrootcert=~/other.pem', 'lacks its authority'],
    ['127.0.0.1', 'sslmode=require&sslrootcert=~/ca.pem', 'Use a host name of the certificate'],
    ['localhost', 'sslrootcert=~/missing.pem', /sslrootcert.*ENOENT.*missing\.pem/],
    ['localhost', 'sslrootcert=~/ca.pem&sslkey=~', /sslkey.*EISDIR/],
    ['localhost', 'sslrootcert=system', 'Remove it'],
  ])('is refused at %s with "%s", and the cure is named', (host, query, cure) =>
    expect(checked(host, query)).rejects.toThrow(cure),
  );
});
