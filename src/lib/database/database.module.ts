import {
  Global,
  Inject,
  Injectable,
  Logger,
  Module,
  type DynamicModule,
  Optional,
  type OnApplicationShutdown,
  type OnModuleInit,
  type Provider,
} from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { getDataSourceToken, getRepositoryToken } from '@nestjs/typeorm';
import pLimit, { type LimitFunction } from 'p-limit';
import { DataSource } from 'typeorm';
import { databaseConfig } from '#lib/config/database.config.js';
import { registerErrorTranslator } from '#lib/errors/error-translators.js';
import { messageOf } from '#lib/errors/message-of.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { poolOf } from './connection-pool.js';
import { dataSourceOptions, type EntityClass, type ModuleSchema } from './data-source-options.js';
import { translateDatabaseError } from './database.errors.js';
import { FailoverWatch } from './failover/failover-watch.js';
import { CreateFailover1798588800080 } from './failover/persistence/migrations/1798588800080-create-failover.js';
import { formatMarks } from './format-mark.js';
import { migrateSchema } from './migrate-schema.js';
import { RowProbe } from './row-probe.js';
import { SharedConnections } from './shared-connections.js';
import { waitForPostgres } from './wait-for-postgres.js';

const OWN_DATA_SOURCE = Symbol('OwnDataSource');
const OWN_NAME = Symbol('OwnName');
const logger = new Logger('Database');

/** Opens the data sources of a process's modules, within its limit of connections. */
@Injectable()
class DataSources {
  private readonly connections: SharedConnections;
  private readonly migrating: LimitFunction;

  constructor(
    @Inject(databaseConfig.KEY) private readonly database: ConfigType<typeof databaseConfig>,
    private readonly probe: RowProbe,
    private readonly failovers: FailoverWatch,
  ) {
    this.connections = new SharedConnections(database.pools?.shared?.connections);
    this.migrating = pLimit(database.pools?.shared?.migrations ?? Infinity);
    failovers.onAnyFailover(() => this.connections.retire());
    failovers.onSwitchover(() => this.connections.retire());
  }

  async open(schema: ModuleSchema): Promise<DataSource> {
    const { url, pools } = this.database;
    const lost = (error: unknown) =>
      logger.warn(`${schema.module} lost a connection to Postgres: ${messageOf(error)}`);
    const options = dataSourceOptions(url, schema, lost, pools?.sizes[schema.module], {
      connections: this.connections,
      admit: (client) => this.failovers.admit(client, schema),
      onWrite: () => this.failovers.noteWrite(),
      afterCommit: (client) => this.failovers.noteCommit(client),
    });
    const attempt = async () => {
      await migrateSchema(url, schema);
      return new DataSource(options).initialize();
    };
    // Outside the wait, so that another module's long migration does not use up its minute.
    const dataSource = await this.migrating(() =>
      waitForPostgres(url, attempt, { onWaiting: (message) => logger.warn(message) }),
    );
    this.probe.add(dataSource, schema.hostsProbe);
    return dataSource;
  }
}

const SHARED = [RowProbe, FailoverWatch, DataSources];

/** All modules of a process share these, because they have the same database. */
@Global()
@Module({ providers: SHARED, exports: SHARED })
export class SharedDatabaseModule {}

const repository = (entity: EntityClass, module: string): Provider => ({
  provide: getRepositoryToken(entity, module),
  useFactory: (dataSource: DataSource) => dataSource.getRepository(entity),
  inject: [getDataSourceToken(module)],
});

/**
 * Provides a domain module with its own data source and schema, both named like the module. At
 * startup, it waits up to a minute for Postgres, then migrates the schema. Inject with
 * `@InjectDataSource('catalog')` or `@InjectRepository(TopicEntity, 'catalog')`.
 */
@Module({})
export class DatabaseModule implements OnModuleInit, OnApplicationShutdown {
  /** The schemas of the loaded modules, by name. `millrace migrate` runs their migrations. */
  static readonly schemas = new Map<string, ModuleSchema>();

  constructor(
    @Inject(OWN_DATA_SOURCE) private readonly dataSource: DataSource,
    @Inject(OWN_NAME) private readonly name: string,
    private readonly probe: RowProbe,
    @Optional() private readonly health?: HealthRegistry,
  ) {}

  static forModule(own: ModuleSchema): DynamicModule {
    const migrations = [...formatMarks, CreateFailover1798588800080, ...own.migrations];
    const schema = { ...own, migrations };
    DatabaseModule.schemas.set(schema.module, schema);
    const token = getDataSourceToken(schema.module);
    const shared: Provider[] = [
      {
        provide: token,
        useFactory: (sources: DataSources) => sources.open(schema),
        inject: [DataSources],
      },
      ...schema.entities.map((entity) => repository(entity, schema.module)),
    ];
    return {
      module: DatabaseModule,
      global: true,
      imports: [SharedDatabaseModule],
      providers: [
        ...shared,
        { provide: OWN_DATA_SOURCE, useExisting: token },
        { provide: OWN_NAME, useValue: schema.module },
      ],
      exports: shared.map((provider) => ('provide' in provider ? provider.provide : provider)),
    };
  }

  onModuleInit(): void {
    registerErrorTranslator(translateDatabaseError);
    this.health?.register(`database.${this.name}`, async () => {
      const pool = poolOf(this.dataSource);
      // The check would wait behind other queries, and take a working process out of service.
      if (pool?.isBusy) return { ok: true, detail: 'All connections are in use.' };
      // A query of its own would keep the connection of an idle module open.
      if (pool?.isAtRest && (await this.probe.evaluate('true'))) return { ok: true };
      await this.dataSource.query('SELECT 1').catch((error: unknown) => {
        throw translateDatabaseError(error);
      });
      return { ok: true };
    });
  }

  async onApplicationShutdown(): Promise<void> {
    if (this.dataSource.isInitialized) await this.dataSource.destroy();
  }
}
