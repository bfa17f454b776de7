import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { withSession } from '#lib/database/session.js';
import { databaseUrlAt, ReplicatedPostgres } from '../../support/replicated-postgres.js';
import { TcpProxy } from './tcp-proxy.js';

/** A primary and a replica behind one address, as a host offers them. */
export class HostedPostgres {
  private constructor(
    private readonly folder: string,
    readonly servers: ReplicatedPostgres,
    private readonly address: TcpProxy,
  ) {}

  static async start(isSynchronous = false): Promise<HostedPostgres> {
    const folder = await mkdtemp(join(tmpdir(), 'millrace-hosted-'));
    const servers = await ReplicatedPostgres.start(folder, isSynchronous, true);
    const address = await TcpProxy.start('127.0.0.1', servers.primary.port);
    return new HostedPostgres(folder, servers, address);
  }

  get url(): string {
    return databaseUrlAt(this.address.ownPort);
  }

  /** Runs SQL on the primary. */
  query<Row>(sql: string): Promise<Row[]> {
    return withSession(this.url, (session) => session.query(sql));
  }

  /**
   * Holds replication during `work`. Then the primary dies, and the replica takes its place.
   * @param onCrashed called when no more commits can be lost
   */
  async failOverAfter(work: () => Promise<unknown>, onCrashed?: () => void): Promise<void> {
    const { servers } = this;
    await servers.holdReplication();
    await work();
    await servers.crash();
    onCrashed?.();
    await this.promote();
  }

  /** Shuts the primary down cleanly. After `duringOutage`, the replica takes its place. */
  async switchOver(duringOutage?: () => Promise<unknown>): Promise<void> {
    await this.servers.shutDown();
    await duringOutage?.();
    await this.promote();
  }

  private async promote(): Promise<void> {
    this.address.leadTo(this.servers.replica.port);
    await this.servers.promote();
    await this.servers.addReplica();
  }

  async remove(): Promise<void> {
    await this.address.stop();
    await this.servers.stop();
    await rm(this.folder, { recursive: true, force: true });
  }
}
