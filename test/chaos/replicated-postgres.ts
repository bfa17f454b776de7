import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { chmod, chown, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';

import { freePort } from '#platform/free-port.js';
import { postgresArguments } from '#platform/postgres/embedded-postgres.js';
import { CLUSTER_USER, initialiseCluster } from '#platform/postgres/initialise-cluster.js';
import { findPostgresBinaries } from '#platform/postgres/postgres-binaries.js';
import { runnableBinaries } from '#platform/postgres/runnable-binaries.js';
import { unprivilegedUser, type SystemUser } from '#platform/postgres/unprivileged-user.js';
import { ended } from '#platform/supervised-process.js';
import { eventually } from '../support/eventually.js';
import { untilPasses } from '../support/until-passes.js';

const PASSWORD = 'chaos';
/** With `mmap`, a killed server leaves no files in /dev/shm. */
const SETTINGS = ['max_wal_senders=4', 'wal_keep_size=256MB', 'dynamic_shared_memory_type=mmap'];

interface Server {
  readonly port: number;
  readonly child: ChildProcess;
}

/** The URL of a server, or of a proxy before it. */
export const databaseUrlAt = (port: number): string =>
  `postgres://${CLUSTER_USER}:${PASSWORD}@127.0.0.1:${port}/postgres`;

async function inSession<T>(port: number, work: (client: Client) => Promise<T>): Promise<T> {
  const client = new Client(databaseUrlAt(port));
  await client.connect();
  return work(client).finally(() => client.end());
}

const query = (port: number, sql: string) =>
  inSession(port, async (client) => (await client.query(sql)).rows);

/** Copies a running server's files with their owner. The WAL repairs those that change meanwhile. */
async function copyFiles(from: string, to: string): Promise<void> {
  const options = { env: { ...process.env, LC_ALL: 'C' } };
  await promisify(execFile)('cp', ['-a', from, to], options).catch((error) => {
    if (!/^(?:.*No such file or directory\n)+$/.test(error.stderr)) throw error;
  });
  await rm(join(to, 'postmaster.pid'));
  for (const name of await readdir(join(to, 'pg_wal')))
    if (/^[0-9A-F]{24}$/.test(name)) await rm(join(to, 'pg_wal', name));
}

/** A primary whose commits wait for a streaming replica. Both run in this process group. */
export class ReplicatedPostgres {
  primary!: Server;
  replica!: Server;

  private constructor(
    private readonly folder: string,
    private readonly program: string,
    private readonly user: SystemUser | undefined,
  ) {}

  static async start(folder: string): Promise<ReplicatedPostgres> {
    await chmod(folder, 0o755);
    const [user, port] = await Promise.all([unprivilegedUser(), freePort()]);
    const binaries = await runnableBinaries(findPostgresBinaries(), user, folder);
    const postgres = new ReplicatedPostgres(folder, binaries.postgres, user);
    const directory = postgres.directoryOf(port);
    await initialiseCluster({ binaries, user, directory, password: PASSWORD, onSpawned() {} });
    postgres.primary = await postgres.run(port);
    await postgres.addReplica();
    return postgres;
  }

  /** Ends the primary at once, without a checkpoint. */
  async crash(): Promise<void> {
    this.primary.child.kill('SIGQUIT');
    await ended(this.primary.child);
  }

  /** Starts the crashed primary, which recovers from its WAL. */
  async restart(): Promise<void> {
    this.primary = await this.run(this.primary.port);
  }

  /** Makes the replica the primary. It commits alone until `addReplica`. */
  async promote(): Promise<void> {
    this.primary = this.replica;
    await query(this.primary.port, 'SELECT pg_promote()');
  }

  /** Starts a replica from a backup of the primary, and waits until it is synchronous. */
  async addReplica(): Promise<void> {
    const [from, port] = [this.primary.port, await freePort()];
    const directory = this.directoryOf(port);
    await inSession(from, async (client) => {
      await client.query(`SELECT pg_backup_start('replica', true)`);
      await copyFiles(this.directoryOf(from), directory);
      const { rows } = await client.query('SELECT labelfile FROM pg_backup_stop(false)');
      await this.write(join(directory, 'backup_label'), rows[0].labelfile);
    });
    await this.write(join(directory, 'standby.signal'), '');
    this.replica = await this.run(port, `primary_conninfo=${databaseUrlAt(from)}`);
    await query(from, `ALTER SYSTEM SET synchronous_standby_names = '*'`);
    await query(from, 'SELECT pg_reload_conf()');
    await this.untilSynchronous();
  }

  async untilSynchronous(): Promise<void> {
    await eventually(
      () => query(this.primary.port, 'SELECT state, sync_state FROM pg_stat_replication'),
      ([row]) => row?.state === 'streaming' && row.sync_state === 'sync',
    );
  }

  private directoryOf(port: number): string {
    return join(this.folder, String(port));
  }

  private async write(path: string, text: string): Promise<void> {
    await writeFile(path, text);
    if (this.user !== undefined) await chown(path, this.user.uid, this.user.gid);
  }

  private async run(port: number, ...settings: string[]): Promise<Server> {
    // By default, commits would wait 5 s for the replica after a restart of the primary.
    const all = [...SETTINGS, 'wal_retrieve_retry_interval=500ms', ...settings];
    const child = spawn(
      this.program,
      [...postgresArguments(this.directoryOf(port), port), ...all.flatMap((each) => ['-c', each])],
      { ...this.user, cwd: '/', env: { ...process.env, LC_ALL: 'C' }, stdio: ['ignore', 1, 1] },
    );
    await untilPasses(() => query(port, 'SELECT'));
    return { port, child };
  }
}
