import { ConsoleLogger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource, QueryRunner } from 'typeorm';
import { ConfigurationModule } from '#lib/config/configuration.module.js';
import { whileWaitingForKafka } from '#lib/database/connection-pool.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { prepared } from '#lib/database/session.js';
import { createScratchDatabase, type ScratchDatabase } from './scratch-database.js';
import { CreateNotes1700000000000 } from './toy-schema.js';

const MODULES = ['red', 'blue', 'green'];

describe('three modules that share two connections', () => {
  let database: ScratchDatabase;
  let app: TestingModule;
  let mostAtMigration = 0;
  const source = (module: string) => app.get<DataSource>(getDataSourceToken(module));
  const ask = async (module: string, sql: string) =>
    (await source(module).query<[{ value: unknown }]>(sql))[0].value;
  const backendOf = (module: string) => ask(module, 'SELECT pg_backend_pid() AS value');

  async function hold(module: string): Promise<QueryRunner> {
    const runner = source(module).createQueryRunner();
    await runner.connect();
    return runner;
  }

  /** Leaves `work` one connection. */
  async function onOneConnection(work: () => Promise<void>): Promise<void> {
    const held = await hold('green');
    await work().finally(() => held.release());
  }

  class NameNote1700000000001 {
    async up(runner: QueryRunner): Promise<void> {
      await runner.query(`INSERT INTO notes VALUES ('own', current_schema())`);
      const migrating = await database.query(
        `SELECT FROM pg_locks JOIN pg_database d ON d.oid = database
         WHERE locktype = 'advisory' AND datname = current_database()`,
      );
      mostAtMigration = Math.max(mostAtMigration, migrating.length);
    }

    async down(): Promise<void> {}
  }

  beforeAll(async () => {
    database = await createScratchDatabase();
    const pools = {
      sizes: { red: 2, blue: 2, green: 2 },
      shared: { connections: 2, migrations: 1 },
    };
    const modules = MODULES.map((module) =>
      DatabaseModule.forModule({
        module,
        entities: [],
        migrations: [CreateNotes1700000000000, NameNote1700000000001],
        sessionSettings: module === 'red' ? { enable_seqscan: 'off' } : undefined,
      }),
    );
    const configuration = ConfigurationModule.forRoot({
      database: { url: database.url, pools },
      keys: { adminKey: '', encryptionKey: Buffer.alloc(32) },
      kafka: { brokers: [] },
    });
    const tester = Test.createTestingModule({ imports: [configuration, ...modules] });
    app = await tester.setLogger(new ConsoleLogger({ logLevels: [] })).compile();
  });

  afterAll(async () => {
    await app.close();
    await database.drop();
  });

  it('migrate one after the other', () => expect(mostAtMigration).toBe(1));

  it('read their own tables on them, also with prepared statements of the same name', async () => {
    const callers = Array.from({ length: 30 }, (_, index) => MODULES[index % 3]!);
    const read = (module: string) =>
      ask(module, prepared('note', `SELECT text AS value, '${module}' FROM notes`));
    expect(await Promise.all(callers.map(read))).toEqual(callers);
    expect(new Set(await Promise.all(callers.map(backendOf))).size).toBe(2);
  });

  it('keep the connection that they have used last, and its settings', async () => {
    const backends = [await backendOf('red'), await backendOf('blue')];
    expect([await backendOf('blue'), await backendOf('red')]).toEqual(backends.toReversed());
  });

  it("get none of each other's settings", () =>
    onOneConnection(async () => {
      const sql = `SELECT current_setting('enable_seqscan') || ' ' || current_setting('application_name') AS value`;
      expect(await ask('red', sql)).toBe('off millrace-red/6');
      expect(await ask('blue', sql)).toBe('on millrace-blue/6');
      expect(await ask('red', sql)).toBe('off millrace-red/6');
    }));

  it('get no transaction that another one has left open', () =>
    onOneConnection(async () => {
      await source('red').query('BEGIN');
      await source('blue').query('ROLLBACK');
      expect(await ask('blue', 'SELECT text AS value FROM notes')).toBe('blue');
    }));

  it('get no connection that Postgres is ending', () =>
    onOneConnection(async () => {
      const ending = source('red').query('SELECT pg_terminate_backend(pg_backend_pid())');
      const next = ask('blue', 'SELECT text AS value FROM notes');
      await expect(ending).rejects.toMatchObject({ code: '57P01' });
      expect(await next).toBe('blue');
    }));

  it("do not wait behind another one's backlog", async () => {
    const served: string[] = [];
    const callers = [...Array.from({ length: 20 }, () => 'red'), 'blue'];
    await onOneConnection(async () => {
      await Promise.all(callers.map((each) => backendOf(each).then(() => served.push(each))));
    });
    expect(served.indexOf('blue')).toBe(2);
  });

  it('have one left while all of them wait for Kafka', async () => {
    let endOutage!: () => void;
    const outage = new Promise<void>((resolve) => (endOutage = resolve));
    const relays: Promise<void>[] = [];
    await new Promise<void>((onWaiting) => {
      const relay = () => (onWaiting(), outage);
      for (const each of MODULES.map(source))
        relays.push(whileWaitingForKafka(each, () => each.transaction(relay)));
    });
    expect(await ask('red', 'SELECT 1 AS value').finally(endOutage)).toBe(1);
    await Promise.all(relays);
  });
});
