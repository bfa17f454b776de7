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
import { ended, hasExited } from '#platform/supervised-process.js';
import { TcpProxy } from '../crash/support/tcp-proxy.js';
import { eventually } from './eventually.js';
import { untilPasses } from './until-passes.js';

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

/** A primary with a streaming replica. Both run in this process group. */
export class ReplicatedPostgres {
  primary!: Server;
  replica!: Server;
  private readonly children: ChildProcess[] = [];
  /** Between the primary and a replica that can be held. */
  private link: TcpProxy | undefined;

  private constructor(
    private readonly folder: string,
    private readonly program: string,
    private readonly user: SystemUser | undefined,
    private readonly isSynchronous: boolean,
    private readonly canHold: boolean,
  ) {}

  /**
   * @param isSynchronous whether commits wait for the replica
   * @param canHold whether `holdReplication` works
   */
  static async start(
    folder: string,
    isSynchronous = true,
    canHold = false,
  ): Promise<ReplicatedPostgres> {
    await chmod(folder, 0o755);
    const [user, port] = await Promise.all([unprivilegedUser(), freePort()]);
    const binaries = await runnableBinaries(findPostgresBinaries(), user, folder);
    const postgres = new ReplicatedPostgres(
      folder,
      binaries.postgres,
      user,
      isSynchronous,
      canHold,
    );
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

  /** Shuts the primary down cleanly, which sends the rest of its WAL to the replica. */
  async shutDown(): Promise<void> {
    this.primary.child.kill('SIGINT');
    await ended(this.primary.child);
  }

  /** Starts the crashed primary, which recovers from its WAL. */
  async restart(): Promise<void> {
    this.primary = await this.run(this.primary.port);
  }

  /** Cuts the replica off, once it has all commits so far. */
  async holdReplication(): Promise<void> {
    const [{ lsn }] = await query(this.primary.port, 'SELECT pg_current_wal_lsn() AS lsn');
    await eventually(
      () => query(this.replica.port, `SELECT WHERE pg_last_wal_replay_lsn() >= '${lsn}'`),
      (rows) => rows.length > 0,
    );
    await this.link!.stop();
    this.link = undefined;
  }

  /** Makes the replica the primary. It commits alone until `addReplica`. */
  async promote(): Promise<void> {
    this.primary = this.replica;
    await query(this.primary.port, 'SELECT pg_promote()');
  }

  /** Starts a replica from a backup of the primary, and waits until it streams. */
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
    await this.link?.stop();
    if (this.canHold) this.link = await TcpProxy.start('127.0.0.1', from);
    const source = databaseUrlAt(this.link?.ownPort ?? from);
    this.replica = await this.run(port, `primary_conninfo=${source}`);
    if (this.isSynchronous) await this.waitFor('*');
    await this.untilStreaming();
  }

  /** Ends all servers. */
  async stop(): Promise<void> {
    await this.link?.stop();
    for (const child of this.children) if (!hasExited(child)) child.kill('SIGQUIT');
    await Promise.all(this.children.map(ended));
  }

  async untilStreaming(): Promise<void> {
    await eventually(
      () => query(this.primary.port, 'SELECT state, sync_state FROM pg_stat_replication'),
      ([row]) => row?.state === 'streaming' && (row.sync_state === 'sync') === this.isSynchronous,
    );
  }

  /** Makes the primary's commits wait for these replicas. */
  async waitFor(names: '*' | ''): Promise<void> {
    await query(this.primary.port, `ALTER SYSTEM SET synchronous_standby_names = '${names}'`);
    await query(this.primary.port, 'SELECT pg_reload_conf()');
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
    // The tests that hold replication only kill processes, which needs no sync to disk.
    if (this.canHold) settings.push('fsync=off');
    const all = [...SETTINGS, 'wal_retrieve_retry_interval=500ms', ...settings];
    const output = this.canHold ? 'ignore' : 1;
    const child = spawn(
      this.program,
      [...postgresArguments(this.directoryOf(port), port), ...all.flatMap((each) => ['-c', each])],
      {
        ...this.user,
        cwd: '/',
        env: { ...process.env, LC_ALL: 'C' },
        stdio: ['ignore', output, output],
      },
    );
    this.children.push(child);
    await untilPasses(() => query(port, 'SELECT'));
    return { port, child };
  }
}
