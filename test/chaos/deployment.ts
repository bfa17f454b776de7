import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { Target } from '../crash/support/load.js';
import { RealMillrace } from '../crash/support/real-millrace.js';
import { call } from '../crash/support/rest.js';
import { TcpProxy } from '../crash/support/tcp-proxy.js';
import { saslUser } from '../kafka/apache-kafka.mjs';
import { grantDocumentedPermissions, grantOptionalPermissions } from '../kafka/permissions.mjs';
import { ThreeNodes } from '../kafka/three-nodes.mjs';
import { foreignKafka } from '../support/kafka-groups.js';
import { untilPasses } from '../support/until-passes.js';
import { databaseUrlAt, ReplicatedPostgres } from '../support/replicated-postgres.js';

const HOST = '127.0.0.1';
/** Two instances share the 80 connections of Postgres. */
const CONNECTIONS = '38';

/** The used part of `GET /v1/cluster`. */
interface Cluster {
  readonly brokers: readonly { readonly id: number; readonly state: string }[];
  readonly quorum: { readonly leader: number } | null;
  readonly partitions: Readonly<Record<'underReplicated' | 'belowMinimum' | 'offline', number>>;
}

const temporary = (name: string): Promise<string> => mkdtemp(join(tmpdir(), `${name}-`));

/**
 * Three brokers, a replicated Postgres and instances of Millrace, which reach both through proxies.
 * Clients use it as a load balancer. It stops nothing: run.mjs does.
 */
export class Deployment implements Target {
  readonly nodes = new ThreeNodes();
  readonly kafkaProxies: TcpProxy[] = [];
  postgres!: ReplicatedPostgres;
  postgresProxy!: TcpProxy;
  filesDir!: string;
  /** All instances, also a frozen or killed one. */
  readonly instances: RealMillrace[] = [];
  /** The instances that get requests, in the order in which they joined. */
  private readonly serving = new Map<RealMillrace, TcpProxy>();
  private turn = 0;

  /** Starts the servers and the first instance. */
  async start(): Promise<void> {
    this.filesDir = await temporary('files');
    await Promise.all([this.startKafka(), this.startPostgres()]);
    await this.addInstance();
  }

  /** Each use returns the next instance. */
  get url(): string {
    const proxies = [...this.serving.values()];
    this.turn += 1;
    return `http://${HOST}:${proxies[this.turn % proxies.length]!.ownPort}`;
  }

  get adminKey(): string {
    return this.senior.adminKey;
  }

  /** The instance that has served longest. Until Kafka fails, it has the stream's reader. */
  get senior(): RealMillrace {
    return [...this.serving.keys()][0]!;
  }

  async addInstance(): Promise<void> {
    const instance = await RealMillrace.create(undefined, {
      MILLRACE_IGNORE_ENV_FILE: 'true',
      MILLRACE_ENCRYPTION_KEY: Buffer.alloc(32, 7).toString('base64'),
      MILLRACE_FILES_DIR: this.filesDir,
      MILLRACE_DATABASE_CONNECTIONS: CONNECTIONS,
      DATABASE_URL: databaseUrlAt(this.postgresProxy.ownPort),
      KAFKA_BROKERS: this.nodes.saslAddresses.join(),
      KAFKA_SASL_MECHANISM: 'plain',
      KAFKA_SASL_USERNAME: saslUser.name,
      KAFKA_SASL_PASSWORD: saslUser.password,
    });
    this.instances.push(instance);
    await this.putIn(instance);
  }

  /** Sends requests to an instance once it is ready. */
  async putIn(instance: RealMillrace): Promise<void> {
    await untilPasses(() => call(instance, 'GET', '/readyz'));
    this.serving.set(instance, await TcpProxy.start(HOST, Number(new URL(instance.url!).port)));
  }

  /** Sends no more requests to an instance, and resets its clients' connections. */
  async takeOut(instance: RealMillrace): Promise<void> {
    const proxy = this.serving.get(instance)!;
    this.serving.delete(instance);
    await proxy.stop();
  }

  /** Sends an instance SIGTERM, and no new requests. Its running ones go on. */
  async shutDown(instance: RealMillrace): Promise<void> {
    const proxy = this.serving.get(instance)!;
    this.serving.delete(instance);
    const code = await instance.stop('SIGTERM');
    await proxy.stop();
    if (code !== 0) throw new Error(`An instance has ended with ${code}.`);
  }

  /** Waits until all instances are ready and all replicas are in sync. @returns the quorum's leader */
  untilWhole(): Promise<number> {
    return untilPasses(async () => {
      for (const instance of this.instances) await call(instance, 'GET', '/readyz');
      await this.postgres.untilStreaming();
      const { brokers, quorum, partitions } = await call<Cluster>(this, 'GET', '/v1/cluster');
      const unhealthy = partitions.underReplicated + partitions.belowMinimum + partitions.offline;
      if (quorum === null || unhealthy > 0 || brokers.some(({ state }) => state !== 'up'))
        throw new Error(`Kafka has not recovered: ${JSON.stringify({ quorum, partitions })}`);
      return quorum.leader;
    });
  }

  private async startKafka(): Promise<void> {
    await this.nodes.start(async (port) => {
      this.kafkaProxies.push(await TcpProxy.start(HOST, port));
      return this.kafkaProxies.at(-1)!.ownPort;
    });
    const admin = foreignKafka(this.nodes.addresses).admin();
    await untilPasses(async () => {
      await admin.connect();
      const { brokers } = await admin.describeCluster();
      if (brokers.length < 3) throw new Error(`Only ${brokers.length} brokers have started.`);
    }).finally(() => admin.disconnect());
    for (const grant of [grantDocumentedPermissions, grantOptionalPermissions])
      await untilPasses(() => grant(this.nodes.addresses[0]!, saslUser.name));
  }

  private async startPostgres(): Promise<void> {
    this.postgres = await ReplicatedPostgres.start(await temporary('postgres'));
    this.postgresProxy = await TcpProxy.start(HOST, this.postgres.primary.port);
  }
}
