import { jest } from '@jest/globals';
import { ConsoleLogger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { ConfigurationModule } from '#lib/config/configuration.module.js';
import type { PoolPlan } from '#lib/config/database.config.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import {
  acceptRestore,
  markCompared,
  raiseEpochsIn,
} from '#lib/database/failover/heartbeat-table.js';
import { expendable } from '#lib/database/failover/writes.js';
import { withSession } from '#lib/database/session.js';
import { eventually } from '../../support/eventually.js';
import { createScratchDatabase, type ScratchDatabase } from './scratch-database.js';

class CreateOwners1700000000000 {
  async up(runner: { query(sql: string): Promise<unknown> }): Promise<void> {
    await runner.query(`CREATE TABLE owners (id bigserial, epoch bigint NOT NULL DEFAULT 1)`);
  }

  async down(): Promise<void> {}
}

const MODULES = ['busy', 'idle'];

describe('a process whose database goes back', () => {
  let database: ScratchDatabase;
  let apps: TestingModule[];

  beforeEach(async () => {
    database = await createScratchDatabase();
    apps = [];
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    for (const app of apps) await app.close();
    await database.drop();
  });

  /** Starts a process, and stores its first heartbeat. */
  async function start(pools?: PoolPlan) {
    const settings = {
      database: { url: database.url, pools },
      keys: { adminKey: '', encryptionKey: Buffer.alloc(32) },
      kafka: { brokers: [] },
    };
    const modules = MODULES.map((module) =>
      DatabaseModule.forModule({
        module,
        entities: [],
        migrations: [CreateOwners1700000000000],
        hostsProbe: module === 'busy',
        afterFailover: (epoch) => raiseEpochsIn('owners', 'epoch', epoch),
      }),
    );
    const tester = Test.createTestingModule({
      imports: [ConfigurationModule.forRoot(settings), ...modules],
    });
    const app = await tester.setLogger(new ConsoleLogger({ logLevels: [] })).compile();
    apps.push(app);
    const watch = app.get(FailoverWatch);
    const source = (module = 'busy') => app.get<DataSource>(getDataSourceToken(module));
    const told: string[] = [];
    for (const module of MODULES) {
      watch.onFailover(module, () => told.push(module));
      await markCompared(source(module).manager, 0, watch.readingOf(module).server);
    }
    await watch.beat();
    const addOwner = async () =>
      (
        await source().query<[{ id: number; epoch: number }]>(
          'INSERT INTO owners DEFAULT VALUES RETURNING id::float8, epoch::float8',
        )
      )[0];
    /** Runs `work` on a new connection, while the present one stays open. */
    const onNewConnection = <T>(work: () => Promise<T>) => source().transaction(work);
    return { watch, source, told, addOwner, onNewConnection };
  }

  /** Takes back the last heartbeat, and all owners but the first. */
  const goBack = () =>
    database.query(`DO $$ BEGIN
      UPDATE busy.heartbeat SET number = number - 1; UPDATE idle.heartbeat SET number = number - 1;
      DELETE FROM busy.owners WHERE id > 1; PERFORM setval('busy.owners_id_seq', 1); END $$`);

  it('gives out no lost id or epoch again, and fences the owners that are left', async () => {
    const { addOwner, onNewConnection, told } = await start();
    const [, lost] = [await addOwner(), await addOwner()];
    await goBack();
    const next = await onNewConnection(addOwner);
    expect(told).toEqual(['busy']);
    expect(next.id).toBeGreaterThan(lost.id);
    expect(next.epoch).toBeGreaterThan(lost.epoch);
    expect(await database.query('SELECT FROM busy.owners WHERE epoch = 1')).toEqual([]);
  });

  it('finds it in idle modules too, and two processes record it once', async () => {
    const [one, other] = [await start(), await start()];
    await one.addOwner();
    await one.watch.beat();
    await goBack();
    for (const { addOwner, watch } of [one, other]) {
      await addOwner();
      await watch.beat();
    }
    expect([one.told, other.told]).toEqual([MODULES, MODULES]);
    expect(other.watch.heartbeats).toEqual(one.watch.heartbeats);
    expect(other.watch.standingOf('idle')).toBe('failed-over');
  });

  it('lends no connection again that may lead to the former server, in any module', async () => {
    const { source, addOwner, onNewConnection } = await start();
    const backend = async () =>
      (await source('idle').query<[{ pid: number }]>('SELECT pg_backend_pid() AS pid'))[0].pid;
    const former = await backend();
    await goBack();
    await onNewConnection(addOwner);
    expect(await backend()).not.toBe(former);
  });

  it("checks a module's schema before it takes over a connection", async () => {
    const shared = { connections: 1, migrations: 1 };
    const { source, told } = await start({ sizes: { busy: 1, idle: 1 }, shared });
    await source().query('SELECT pg_terminate_backend(pg_backend_pid())').catch(Boolean);
    await database.query('UPDATE idle.heartbeat SET number = number - 1');
    await eventually(
      () =>
        source()
          .query('SELECT 1')
          .then(Boolean, () => false),
      Boolean,
    );
    expect(told).toEqual([]);
    await source('idle').query('SELECT 1');
    expect(told).toEqual(['idle']);
  });

  it.each([
    [{ newPlace: 'there' }, 'trusted'],
    [{ newName: 'today' }, 'trusted'],
    [{ isCertain: true }, 'trusted'],
    [{ newPlace: 'here' }, 'failed-over'],
    [{ newName: 'yesterday' }, 'failed-over'],
  ])('after the sign of a restore %j counts as %s', async (signs, standing) => {
    await start();
    await database.query(
      `UPDATE busy.heartbeat SET timeline = 'former', place = 'here', declared_as = 'yesterday'`,
    );
    await withSession(database.url, (session) =>
      acceptRestore(session, 'busy', { isCertain: false, ...signs }),
    );
    expect((await start()).watch.standingOf('busy')).toBe(standing);
  });

  it('stores a heartbeat after each statement that may have changed rows, and after no other', async () => {
    const { source, watch } = await start();
    const insert = 'INSERT INTO owners DEFAULT VALUES';
    const beats = {
      [insert]: 1,
      'SELECT * FROM owners': 0,
      'UPDATE owners SET epoch = 2': 1,
      'DELETE FROM owners WHERE false': 0,
      [`WITH added AS (${insert}) DELETE FROM owners WHERE false`]: 1,
      [`${insert}; DELETE FROM owners WHERE false`]: 1,
      [`BEGIN; ${insert}; COMMIT; SELECT 1 / 0`]: 1,
      [expendable(insert)]: 0,
    };
    const counted: Record<string, number> = {};
    for (const statement of Object.keys(beats)) {
      const before = watch.heartbeats.get('idle')!.number;
      await Promise.allSettled([source().query(statement)]);
      await watch.beat();
      counted[statement] = watch.heartbeats.get('idle')!.number - before;
    }
    expect(counted).toEqual(beats);
  });

  it('makes up for a heartbeat that has failed, or whose process has ended', async () => {
    const { watch, addOwner } = await start();
    const { number } = watch.heartbeats.get('idle')!;
    await addOwner();
    await database.query(`ALTER TABLE idle.heartbeat ADD CONSTRAINT fault CHECK (false) NOT VALID`);
    await expect(watch.beat()).rejects.toThrow('fault');
    await database.query('ALTER TABLE idle.heartbeat DROP CONSTRAINT fault');
    await watch.beat();
    expect(watch.heartbeats.get('idle')!.number).toBe(number + 1);
    expect((await start()).watch.heartbeats.get('idle')!.number).toBe(number + 2);
  });

  it('at rest, checks the idle modules as soon as one connection has found a loss', async () => {
    const [one, other] = [await start(), await start()];
    await goBack();
    // The other process has dealt with this schema, so the first finds nothing to compare in it.
    await other.onNewConnection(other.addOwner);
    const { stored, server } = other.watch.readingOf('busy');
    await markCompared(other.source().manager, stored.epoch, server);
    await database.query('UPDATE idle.heartbeat SET number = number - 1');
    await one.onNewConnection(() => one.source().query('SELECT 1'));
    await one.watch.beat();
    expect(one.told).toEqual(MODULES);
  });

  it('at rest, checks all schemas within seconds, and renews their time each hour', async () => {
    const { watch, told } = await start();
    const began = performance.now();
    const timeAfter = async (minutes: number) => {
      jest.spyOn(performance, 'now').mockReturnValue(began + minutes * 60_000 + 1);
      await watch.beat();
      return database.query('SELECT at::text FROM busy.heartbeat');
    };
    const first = await timeAfter(0);
    expect(await timeAfter(59)).toEqual(first);
    expect(await timeAfter(60)).not.toEqual(first);
    await goBack();
    await timeAfter(60.1);
    expect(told).toEqual(MODULES);
  });

  it('asks for a restart if its migrations are lost too', async () => {
    const { addOwner, onNewConnection } = await start();
    await database.query('DROP TABLE busy.heartbeat');
    await expect(onNewConnection(addOwner)).rejects.toMatchObject({
      code: 'DATABASE.UNAVAILABLE',
      message: expect.stringContaining('must be restarted'),
    });
  });

  it.each([
    ['off', 'on'],
    ['local', 'local'],
    ['remote_apply', 'remote_apply'],
  ])('commits durably: synchronous_commit = %s becomes %s', async (given, used) => {
    await database.query(`ALTER DATABASE ${database.name} SET synchronous_commit = ${given}`);
    const { source } = await start();
    expect(await source().query('SHOW synchronous_commit')).toEqual([{ synchronous_commit: used }]);
  });
});
