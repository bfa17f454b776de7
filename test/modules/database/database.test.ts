import { jest } from '@jest/globals';
import { ConsoleLogger } from '@nestjs/common';
import { getDataSourceToken, getRepositoryToken } from '@nestjs/typeorm';
import { Test, type TestingModule } from '@nestjs/testing';
import type { DataSource, QueryRunner, Repository } from 'typeorm';
import { ConfigurationModule } from '#lib/config/configuration.module.js';
import { poolOf } from '#lib/database/connection-pool.js';
import { DatabaseUnavailable, translateDatabaseError } from '#lib/database/database.errors.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { createScratchDatabase, type ScratchDatabase } from './scratch-database.js';
import { NoteEntity, toySchema } from './toy-schema.js';

const quiet = new ConsoleLogger({ logLevels: [] });

const health = {
  module: class Health {},
  global: true,
  providers: [HealthRegistry],
  exports: [HealthRegistry],
};

const settingsFor = (url: string) => ({
  database: { url },
  keys: { adminKey: '', encryptionKey: Buffer.alloc(32) },
  kafka: { brokers: [] },
});

describe('the database of a module', () => {
  let database: ScratchDatabase;
  let app: TestingModule;
  const notes = (module: string) =>
    app.get<Repository<NoteEntity>>(getRepositoryToken(NoteEntity, module));
  const source = (module: string) => app.get<DataSource>(getDataSourceToken(module));

  beforeAll(async () => {
    database = await createScratchDatabase();
    const tester = Test.createTestingModule({
      imports: [
        ConfigurationModule.forRoot(settingsFor(database.url)),
        health,
        DatabaseModule.forModule({ ...toySchema('red'), hostsProbe: true }),
        DatabaseModule.forModule(toySchema('blue')),
      ],
    });
    app = await tester.setLogger(quiet).compile();
    await app.init();
  });

  afterAll(async () => {
    await app.close();
    await database.drop();
  });

  it('marks the format before any other migration, so that older builds refuse the schema', async () => {
    const [first] = await database.query('SELECT timestamp FROM red.migrations ORDER BY id');
    expect(first).toEqual({ timestamp: '5' });
  });

  it('starts although Postgres drops a connection during the start', async () => {
    let runs = 0;
    class Interrupted1700000000002 {
      async up(runner: QueryRunner): Promise<void> {
        runs += 1;
        if (runs === 1) await runner.query('SELECT pg_terminate_backend(pg_backend_pid())');
      }

      async down(): Promise<void> {}
    }
    const schema = toySchema('green');
    const migrations = [...schema.migrations, Interrupted1700000000002];
    const tester = Test.createTestingModule({
      imports: [
        ConfigurationModule.forRoot(settingsFor(database.url)),
        DatabaseModule.forModule({ ...schema, migrations }),
      ],
    });
    await (await tester.setLogger(quiet).compile()).close();
    expect(runs).toBe(2);
    expect(await database.query('SELECT FROM green.migrations')).toHaveLength(6);
  });

  it('has its own tables in its own schema', async () => {
    await notes('red').insert({ id: 'only-red', text: 'r' });
    expect(await notes('red').countBy({ id: 'only-red' })).toBe(1);
    expect(await notes('blue').countBy({ id: 'only-red' })).toBe(0);
  });

  it('finds its own tables without naming the schema, but no tables of other modules', async () => {
    const rows = await source('blue').query<unknown[]>(`SELECT id FROM notes WHERE id = 'first'`);
    expect(rows).toHaveLength(1);
    await database.query('CREATE TABLE red.secret (id int)');
    await expect(source('blue').query('SELECT * FROM secret')).rejects.toThrow('does not exist');
  });

  describe('a probe for rows', () => {
    const having = async (id: string) => {
      const modules = ['red', 'blue'];
      const found = await Promise.all(
        modules.map((each) => mayHaveRows(source(each), `notes WHERE id = '${id}'`)),
      );
      return modules.filter((_, index) => found[index]);
    };

    async function withFullPool(module: string, check: () => Promise<void>): Promise<void> {
      const runners = Array.from({ length: 5 }, () => source(module).createQueryRunner());
      await Promise.all(runners.map((runner) => runner.connect()));
      await check().finally(() => Promise.all(runners.map((runner) => runner.release())));
    }

    it('finds the rows of a module without a connection of that module', async () => {
      await notes('blue').insert({ id: 'only-blue', text: 'b' });
      await withFullPool('blue', async () => {
        expect(await Promise.all(['only-blue', 'none'].map(having))).toEqual([['blue'], []]);
      });
    });

    it('sends one statement for all waiting polls', async () => {
      const statements = jest.spyOn(poolOf(source('red'))!, 'ifFree');
      await Promise.all(['none', 'none', 'other'].map(having));
      expect(statements).toHaveBeenCalledTimes(1);
    });

    it('answers the readiness check of an idle module', async () => {
      const connect = jest.spyOn(poolOf(source('blue'))!, 'connect');
      const { checks } = await app.get(HealthRegistry).readiness();
      expect(checks).toContainEqual({ name: 'database.blue', ok: true });
      expect(connect).not.toHaveBeenCalled();
    });

    it('leaves the check to the modules while its host is busy', async () => {
      await withFullPool('red', async () => expect(await having('none')).toEqual(['red', 'blue']));
    });

    it('does not wait for a locked table, and leaves its connection as it was', async () => {
      await source('blue').transaction(async (manager) => {
        await manager.query('LOCK TABLE notes');
        expect(await having('none')).toEqual(['red', 'blue']);
        expect(await mayHaveRows(source('red'), 'notes WHERE false')).toBe(false);
      });
      expect(await source('red').query('SHOW lock_timeout')).toEqual([{ lock_timeout: '0' }]);
    });
  });

  it('replaces connections that the server has ended', async () => {
    await Promise.all([1, 2, 3].map(() => source('red').query('SELECT pg_sleep(0.05)')));
    const ended = await database.query(
      `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
       WHERE datname = current_database() AND application_name = 'millrace-red/6'`,
    );
    expect(ended.length).toBeGreaterThan(1);
    const outcomes = await Promise.allSettled(
      [1, 2, 3, 4, 5, 6].map(() => notes('red').countBy({ id: 'first' })),
    );
    for (const outcome of outcomes) {
      if (outcome.status === 'fulfilled') expect(outcome.value).toBe(1);
      else expect(translateDatabaseError(outcome.reason)).toBeInstanceOf(DatabaseUnavailable);
    }
    expect(await notes('red').countBy({ id: 'first' })).toBe(1);
  });

  it('reports an unavailable database if the server ends a session, and recovers', async () => {
    const interrupted = source('red').transaction(async (manager) => {
      const [row] = await manager.query<{ pid: number }[]>('SELECT pg_backend_pid() AS pid');
      await database.query(`SELECT pg_terminate_backend(${row?.pid ?? 0})`);
      await manager.query('SELECT 1');
    });
    const error = await interrupted.then(
      () => undefined,
      (reason: unknown) => translateDatabaseError(reason),
    );
    expect(error).toBeInstanceOf(DatabaseUnavailable);
    expect(await notes('red').countBy({ id: 'first' })).toBe(1);
  });

  it('does not translate errors in the data', async () => {
    const duplicate = await notes('red')
      .insert({ id: 'first', text: 'again' })
      .then(
        () => undefined,
        (error: unknown) => error,
      );
    expect(duplicate).toMatchObject({ driverError: { code: '23505' } });
    expect(translateDatabaseError(duplicate)).toBe(duplicate);
  });

  it('lets a query wait for more than 2 s while all connections are busy', async () => {
    const busy = Array.from({ length: 5 }, () => source('blue').query('SELECT pg_sleep(2.2)'));
    const outcomes = await Promise.allSettled([source('blue').query('SELECT 1 AS one'), ...busy]);
    expect(outcomes[0]).toEqual({ status: 'fulfilled', value: [{ one: 1 }] });
  });
});
