import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connectionsOf, modulesWithSchema } from '#platform/database/pool-sizes.js';
import { checkDatabase, prepareDatabase } from '#platform/database/prepare-database.js';
import { freePort } from '#platform/free-port.js';
import { eventually } from '../../support/eventually.js';
import { freshDatabase } from '../../support/fresh-database.js';
import { keptLog, withScratchDirectory } from '../platform/scratch-directory.js';

const hasPgpool = spawnSync('pgpool', ['--version']).status === 0;

/** Runs `work` on an empty database behind Pgpool-II. With one server, it looks like no pooler. */
const behindPgpool = (settings: readonly string[], work: (url: string) => Promise<void>) =>
  withScratchDirectory(async (folder) => {
    const database = await freshDatabase();
    const [url, port] = [new URL(database.url), await freePort()];
    const file = join(folder, 'pgpool.conf');
    const lines = [
      `backend_clustering_mode = 'streaming_replication'`,
      `backend_hostname0 = '${url.hostname}'`,
      `backend_port0 = ${url.port}`,
      'backend_weight0 = 1',
      `listen_addresses = '127.0.0.1'`,
      `port = ${port}`,
      `pcp_listen_addresses = ''`,
      `sr_check_user = '${url.username}'`,
      `sr_check_password = '${url.password}'`,
      ...['socket_dir', 'pcp_socket_dir', 'logdir'].map((name) => `${name} = '${folder}'`),
      `memqcache_oiddir = '${folder}/tables'`,
      `pid_file_name = '${folder}/pid'`,
      ...settings,
    ];
    await writeFile(file, `${lines.join('\n')}\n`);
    const pgpool = spawn('pgpool', ['-n', '-f', file], { stdio: ['ignore', 'ignore', 'pipe'] });
    let log = '';
    pgpool.stderr.on('data', (text) => (log += text));
    try {
      await eventually(
        () => log,
        (text) => text.includes('successfully started'),
      );
      await work(Object.assign(url, { host: `127.0.0.1:${port}` }).href);
    } finally {
      if (pgpool.kill('SIGINT')) await once(pgpool, 'exit');
      await database.drop();
    }
  });

(hasPgpool ? describe : describe.skip)('Pgpool-II (needs pgpool)', () => {
  it.each([
    ['load_balance_mode', []],
    ['memory_cache_enabled', ['load_balance_mode = off', 'memory_cache_enabled = on']],
  ])('is refused with %s', (name, settings) =>
    behindPgpool(settings, (url) =>
      expect(checkDatabase(url, keptLog())).rejects.toThrow(`Set ${name} = off`),
    ),
  );

  it.each([
    [10, undefined, []],
    [15, 48, ['num_init_children = 16', 'reserved_connections = 1']],
  ])(
    'works without them, and takes %d sessions if told %s: %j',
    (expected, connections, settings) =>
      behindPgpool(['load_balance_mode = off', ...settings], async (url) => {
        await checkDatabase(url, keptLog());
        const keys = { adminKey: '', encryptionKey: Buffer.alloc(32) };
        const use = { modules: modulesWithSchema, database: { url, connections }, keys };
        expect(connectionsOf(await prepareDatabase(use, keptLog()))).toBe(expected);
      }),
  );
});
