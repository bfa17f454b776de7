import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';

import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { keysState } from '#kafka/contracts/access.contracts.js';
import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateContract } from '#kafka/contracts/contract.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { hashOf } from '#kits/auth/api-key.js';
import type { AppSettings } from '#lib/config/settings.js';
import { newUid } from '#lib/entities/ids.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import type { KeyState } from '#model/access/key-state.js';
import type { ModuleName } from '#model/module-names.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { ApplicationLogger } from '#platform/application-logger.js';
import { startApp, stopApp, urlOf } from '#platform/application.js';
import { MillraceClient, uniqueName } from './client.js';
import type { TestDatabase } from './fresh-database.js';
import { untilJoined } from './joined.js';
import { migratedDatabase } from './migrated-database.js';
import { LOG_LEVEL, serverLog } from './server-logs.mjs';

/** The encryption key of all test processes, unless their settings have another one. */
export const ENCRYPTION_KEY = Buffer.alloc(32, 7);

/** The environment that the processes of one test share. */
export interface TestBed {
  readonly database: TestDatabase;
  readonly prefix: string;
  readonly broker: string;
  readonly adminKey: string;
}

/**
 * The test's own database, admin key and prefix of internal topics, with the shared broker by
 * default.
 */
export async function testBed(broker = process.env['MILLRACE_TEST_KAFKA']!): Promise<TestBed> {
  const database = await migratedDatabase();
  const adminKey = `mr_${randomBytes(32).toString('base64url')}`;
  return { database, adminKey, prefix: `millrace.${database.name}.`, broker };
}

/** The settings of a process that runs these modules. */
export const settingsOf = (
  { database, prefix, broker, adminKey }: TestBed,
  modules: readonly ModuleName[],
  more: Partial<AppSettings> = {},
): AppSettings => ({
  http: { host: '127.0.0.1', port: 0 },
  modules,
  log: { level: (process.env['MILLRACE_TEST_LOG_LEVEL'] as 'info' | undefined) ?? 'fatal' },
  storage: { dataDir: tmpdir() },
  keys: { adminKey, encryptionKey: ENCRYPTION_KEY },
  database: { url: database.url },
  kafka: { brokers: [broker], ssl: false, prefix },
  ...more,
});

/** The state of a topic that is open to tenants, as the module catalog publishes it. */
export const topicState = (
  name: string,
  kafkaTopicId: string,
  more: Partial<TopicState> = {},
): TopicState => ({
  uid: newUid(),
  name,
  kafkaTopicId,
  partitions: 1,
  managed: true,
  checkSchemas: false,
  enforceSchemas: false,
  requireSchemas: false,
  openToTenants: true,
  maxEventBytes: 1_000_000,
  createdAt: new Date().toISOString(),
  ...more,
});

/**
 * A process with some of the modules. The test does the work of the others: it writes their states
 * into the process's state tables.
 */
export class ModuleApp {
  private versions = 0;

  constructor(
    public app: NestFastifyApplication,
    readonly bed: TestBed,
  ) {}

  /** Its REST interface, used with the admin key. */
  get client(): MillraceClient {
    const { adminKey, broker, prefix, database } = this.bed;
    return new MillraceClient({
      layout: 'together',
      adminKey,
      kafka: { brokers: [broker], prefix },
      databaseUrlOf: () => database.url,
      url: (_, path) => urlOf(this.app) + path,
      stop: () => this.stop(),
    });
  }

  /** Access to Kafka for the role of another program. */
  get log(): EventLog {
    return this.app.get<EventLog>(EVENT_LOG, { strict: false });
  }

  /** The process's table of the states of a contract. */
  tableOf<State>(contract: StateContract<State>): StateTable<State> {
    return this.app.get(StateTables, { strict: false }).of(contract).table;
  }

  /** Adds a state to its table, or removes it. */
  apply<State>(contract: StateContract<State>, uid: string, state: State | null): void {
    this.versions += 1;
    this.tableOf(contract).apply({ uid, version: this.versions, state });
  }

  /** Creates a topic only in Kafka, for modules that do not read the catalog. */
  async createUnregisteredTopic(rules: Partial<TopicState> = {}): Promise<TopicState> {
    const { name = uniqueName('topic'), partitions = 1 } = rules;
    const { id } = await this.log.admin.createTopic({ name, partitions });
    return topicState(name, id, rules);
  }

  /** Creates a topic in Kafka and its state, like the module catalog. */
  async createTopic(rules: Partial<TopicState> = {}): Promise<TopicState> {
    const topic = await this.createUnregisteredTopic(rules);
    this.apply(topicsState, topic.uid, topic);
    return topic;
  }

  /** Creates a key, like the module access. By default, it has all scopes but admin and no limits. */
  createKey(rights: Partial<KeyState>): { readonly key: string; readonly revoke: () => void } {
    const key = `mr_${randomBytes(32).toString('base64url')}`;
    const uid = newUid();
    this.apply(keysState, uid, {
      uid,
      id: uniqueName('key'),
      hash: hashOf(key),
      scopes: ['publish', 'consume', 'manage'],
      topics: null,
      subscriptions: null,
      tenant: null,
      createdAt: new Date().toISOString(),
      ...rights,
    });
    return { key, revoke: () => this.apply(keysState, uid, null) };
  }

  stop(): Promise<void> {
    return stopApp(this.app);
  }
}

/** Starts a process with these modules, and waits until they take messages. */
export async function startModules(
  bed: TestBed,
  modules: readonly ModuleName[],
  more?: Partial<AppSettings>,
): Promise<NestFastifyApplication> {
  const app = await startApp(settingsOf(bed, modules, more));
  if (!more?.log) app.useLogger(new ApplicationLogger(LOG_LEVEL, serverLog(modules.join())));
  await untilJoined(() => app.get(HealthRegistry, { strict: false }).readiness());
  return app;
}
