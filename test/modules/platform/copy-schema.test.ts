import { withSession } from '#lib/database/session.js';
import { copySchema } from '#platform/migrate/postgres/copy-schema.js';
import { CopySession } from '#platform/migrate/postgres/copy-session.js';
import { TcpProxy } from '../../crash/support/tcp-proxy.js';
import {
  freshDatabase,
  newDatabaseName,
  privateDatabase,
  type TestDatabase,
} from '../../support/fresh-database.js';

const MIGRATION = `CREATE SCHEMA shop; SET search_path = shop;
  CREATE TABLE orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, "order" text, body bytea,
    at timestamptz, price float8, epoch int DEFAULT 1, twice int GENERATED ALWAYS AS (epoch * 2) STORED);
  CREATE TABLE lines (id bigint REFERENCES orders ON DELETE CASCADE);
  CREATE TABLE log (period int) PARTITION BY LIST (period);
  CREATE TABLE log_1 PARTITION OF log FOR VALUES IN (1);
  CREATE FUNCTION add_line() RETURNS trigger LANGUAGE plpgsql
    AS 'BEGIN INSERT INTO shop.lines VALUES (NULL); RETURN NULL; END';
  CREATE TRIGGER add_line AFTER INSERT ON orders EXECUTE FUNCTION add_line();
  INSERT INTO log VALUES (1)`;

/** The rows exceed the sockets' buffers. The newest id is gone, so only the sequence knows it. */
const LIFE = String.raw`
  INSERT INTO orders ("order", body, at, price) SELECT E'\\.\n\t"é😀',
    decode(repeat('00ff', 50000), 'hex'), now(), 1 / 3::float8 FROM generate_series(1, 100);
  DELETE FROM orders WHERE id = 100; INSERT INTO lines VALUES (1);
  DROP TABLE log_1; CREATE TABLE log_7 PARTITION OF log FOR VALUES IN (7); INSERT INTO log VALUES (7);
  ALTER TABLE orders ALTER epoch SET DEFAULT 40; COMMENT ON SCHEMA shop IS 'key'`;

let from: TestDatabase;
let to: TestDatabase;

const ask = ({ url }: TestDatabase, sql: string) =>
  withSession(url, (session) => session.query<unknown[]>(sql));

beforeEach(async () => {
  [from, to] = [await freshDatabase(), await privateDatabase(newDatabaseName())];
  await ask(from, `${MIGRATION}; ${LIFE}`);
  await ask(to, MIGRATION);
});
afterEach(() => Promise.all([from.drop(), to.drop()]));

async function copy(
  urls: { source?: string; target?: string } = {},
  onBytes: (bytes: number) => void = () => {},
): Promise<number> {
  await using source = new CopySession(urls.source ?? from.url);
  await using target = new CopySession(urls.target ?? to.url);
  await Promise.all([source.connect(), target.connect()]);
  return await copySchema('shop', source, target, onBytes);
}

describe('the copy of a schema, by a user without special rights', () => {
  it('has all that changed at run time, also when repeated on a server with other defaults', async () => {
    for (const setting of [`TimeZone = 'Asia/Tokyo'`, 'extra_float_digits = 0'])
      await ask(to, `ALTER DATABASE ${to.name} SET ${setting}`);

    expect([await copy(), await copy()]).toEqual([102, 102]);

    for (const sql of [
      'SELECT id, "order", md5(body), at, price = 1 / 3::float8, twice FROM shop.orders ORDER BY id',
      'INSERT INTO shop.orders DEFAULT VALUES RETURNING id, twice',
      `SELECT tableoid::regclass, period, to_regclass('shop.log_1') FROM shop.log`,
      `SELECT obj_description('shop'::regnamespace, 'pg_namespace')`,
      'DELETE FROM shop.orders',
      'SELECT * FROM shop.lines',
    ])
      expect(await ask(to, sql)).toEqual(await ask(from, sql));
  });

  it.each([
    ['changes a value', 'ALTER price TYPE float4', 'table shop.orders differs'],
    ['rejects a row', 'ADD CHECK (id <> 2)', 'violates check constraint'],
    [
      'ends the session',
      'ADD CHECK (id <> 2 OR pg_terminate_backend(pg_backend_pid()))',
      /terminat|ECONNRESET|EPIPE/,
    ],
  ])('fails and leaves nothing if the target %s', async (_, change, message) => {
    await ask(to, `ALTER TABLE shop.orders ${change}`);

    await expect(copy()).rejects.toThrow(message);

    expect(await ask(to, 'SELECT FROM shop.lines')).toEqual([]);
  });

  it.each(['source', 'target'])(
    'fails and leaves nothing if the connection to the %s breaks within a table',
    async (side) => {
      const url = new URL((side === 'source' ? from : to).url);
      const proxy = await TcpProxy.start(url.hostname, Number(url.port));
      url.port = String(proxy.ownPort);
      let left = 1_000_000;
      let stopped: Promise<void> | undefined;
      const stop = () => (stopped ??= proxy.stop());

      const copying = copy({ [side]: url.href }, (bytes) => {
        if ((left -= bytes) < 0) void stop();
      });

      await expect(copying.finally(stop)).rejects.toThrow(
        /terminat|ECONNRESET|EPIPE|not queryable/,
      );
      expect(await ask(to, 'SELECT FROM shop.lines')).toEqual([]);
      expect(await copy()).toBe(102);
    },
  );
});
