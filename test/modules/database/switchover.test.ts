import { ConsoleLogger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import { ConfigurationModule } from '#lib/config/configuration.module.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { markCompared } from '#lib/database/failover/heartbeat-table.js';
import { HostedPostgres } from '../../crash/support/hosted-postgres.js';
import { uniqueName } from '../../support/client.js';
import { untilPasses } from '../../support/until-passes.js';

class CreateRows1700000000000 {
  async up(runner: { query(sql: string): Promise<unknown> }): Promise<void> {
    await runner.query('CREATE TABLE rows ()');
  }

  async down(): Promise<void> {}
}

const INSERT = 'INSERT INTO rows DEFAULT VALUES';

describe('a process whose synchronous replica is promoted', () => {
  let postgres: HostedPostgres;
  const apps: TestingModule[] = [];

  beforeAll(async () => {
    postgres = await HostedPostgres.start(true);
    // Commits then pass a held replica, as they pass one that is not the synchronous one.
    await postgres.query('ALTER DATABASE postgres SET synchronous_commit = local');
  });
  afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));
  afterAll(() => postgres.remove());

  /** Starts a process. It stores no heartbeats, so only the WAL can show a loss. */
  async function start(module = uniqueName('shop').replaceAll('-', '_')) {
    const others = { haveVouched: true, departures: 0, hasObjected: false };
    const peers = {
      departures: () => others.departures,
      vouchFor: async () => others.haveVouched,
      objectTo: () => void (others.hasObjected = true),
      callRoll() {},
    };
    const imports = [
      ConfigurationModule.forRoot({
        database: { url: postgres.url, peers },
        keys: { adminKey: '', encryptionKey: Buffer.alloc(32) },
        kafka: { brokers: [] },
      }),
      DatabaseModule.forModule({ module, entities: [], migrations: [CreateRows1700000000000] }),
    ];
    const tester = Test.createTestingModule({ imports });
    const app = await tester.setLogger(new ConsoleLogger({ logLevels: [] })).compile();
    apps.push(app);
    const watch = app.get(FailoverWatch);
    const source = app.get<DataSource>(getDataSourceToken(module));
    await markCompared(source.manager, 0, watch.readingOf(module).server);
    const reconnect = async () => {
      await untilPasses(() => source.query('SELECT 1'));
      return watch.readingOf(module).stored.epoch === 0 ? 'complete' : 'failed over';
    };
    return { module, source, others, reconnect };
  }

  it('finds it complete, unless another process is silent or has left since', async () => {
    const all = [await start(), await start(), await start()];
    for (const { source } of all) await source.query(INSERT);
    all[1]!.others.haveVouched = false;
    all[2]!.others.departures += 1;
    await postgres.switchOver();
    const verdicts = await Promise.all(all.map(({ reconnect }) => reconnect()));
    expect(verdicts).toEqual(['complete', 'failed over', 'failed over']);
    expect(all.map(({ others }) => others.hasObjected)).toEqual([false, true, true]);
  });

  it('misses its very last commit, even if the others have accepted the promotion', async () => {
    const [idle, single, inTransaction] = [await start(), await start(), await start()];
    const unknown = await start(idle.module);
    await postgres.failOverAfter(async () => {
      await single.source.query(INSERT);
      await inTransaction.source.transaction((manager) => manager.query(INSERT));
      await unknown.source.query(INSERT);
    });
    expect(await idle.reconnect()).toBe('complete');
    for (const each of [single, inTransaction, unknown])
      expect(await each.reconnect()).toBe('failed over');
  });

  it('does not take the WAL that a crash has replayed for that of the former primary', async () => {
    const { source, reconnect } = await start();
    await postgres.failOverAfter(() => source.query(INSERT));
    await postgres.query('CREATE TABLE filler AS SELECT generate_series(1, 10000)');
    await postgres.servers.crash();
    await postgres.servers.restart();
    await postgres.servers.untilStreaming();
    expect(await reconnect()).toBe('failed over');
  });

  it('does not rely on a commit whose position it could not learn', async () => {
    const { module, source } = await start();
    // The search path lets this function stand in for the one of Postgres.
    await source.query(`CREATE FUNCTION pg_current_wal_lsn() RETURNS pg_lsn LANGUAGE sql
      AS 'SELECT NULL::pg_lsn WHERE pg_terminate_backend(pg_backend_pid()) AND pg_sleep(60) IS NULL'`);
    await source.query(`SET search_path = ${module}, pg_catalog`);
    await expect(source.query(INSERT)).rejects.toThrow('before the commit was confirmed');
  });
});
