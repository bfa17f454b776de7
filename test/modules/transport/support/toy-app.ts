import { Global, Module, type DynamicModule } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';
import { LogModule } from '#kafka/client/log.module.js';
import { stateContracts } from '#kafka/contracts/index.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { connectTransports, startTransports } from '#kafka/transport/connect-transports.js';
import type { ModuleTransport } from '#kafka/transport/module-transport.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { StateTable } from '#kafka/transport/state/state-table.js';
import { StateTablesModule } from '#kafka/transport/state/state-tables.module.js';
import {
  InjectStateTable,
  moduleTransportOf,
  requestClientOf,
  unitOfWorkOf,
} from '#kafka/transport/tokens.js';
import { TransportModule } from '#kafka/transport/transport.module.js';
import { CommonModule } from '#lib/common.module.js';
import { ConfigurationModule } from '#lib/config/configuration.module.js';
import type { AppSettings } from '#lib/config/settings.js';
import { DatabaseModule } from '#lib/database/database.module.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import { configureHttp } from '#lib/http/configure-http.js';
import { httpAdapter } from '#lib/http/http-adapter.js';
import type { ModuleName } from '#model/module-names.js';
import { alpha, beta, secrets, widgets, type Widget } from './toy-contracts.js';
import { AlphaController, BetaController, Script } from './toy-handlers.js';
import { CreateToyTables1780000000002, WidgetSource, widgetSourceProvider } from './toy-widgets.js';

/** Gives the tests access to the process's tables. */
class Tables {
  constructor(
    @InjectStateTable(widgets) readonly ofWidgets: StateTable<Widget>,
    @InjectStateTable(secrets) readonly ofSecrets: StateTable<Widget>,
  ) {}
}

@Global()
@Module({ providers: [Script, Tables], exports: [Script] })
class ToyCommonModule {}

const toyModule = (name: ModuleName): DynamicModule => {
  class ToyModule {}
  Module({})(ToyModule);
  return {
    module: ToyModule,
    imports: [
      DatabaseModule.forModule({
        module: name,
        entities: [],
        migrations: [CreateTransport1798588800001, CreateToyTables1780000000002],
      }),
      TransportModule.forModule({ module: name, sendsRequests: name === beta }),
    ],
    controllers: [name === alpha ? AlphaController : BetaController],
    providers: name === alpha ? [WidgetSource, widgetSourceProvider] : [],
  };
};

/** Options of a test process. */
export interface ToyOptions {
  readonly databaseUrl: string;
  readonly prefix: string;
  readonly brokers?: readonly string[];
  readonly modules?: readonly ModuleName[];
  readonly encryptionKey?: Buffer;
}

const settingsOf = ({ databaseUrl, prefix, brokers, encryptionKey }: ToyOptions): AppSettings => ({
  modules: [],
  keys: { adminKey: '', encryptionKey: encryptionKey ?? Buffer.alloc(32, 9) },
  database: { url: databaseUrl },
  kafka: { brokers: brokers ?? [process.env['MILLRACE_TEST_KAFKA']!], ssl: false, prefix },
});

/** A process that runs test modules. */
export class ToyApp {
  private constructor(readonly app: NestFastifyApplication) {}

  static async start(options: ToyOptions): Promise<ToyApp> {
    const toy = await ToyApp.create(options);
    await startTransports(toy.app);
    return toy;
  }

  /** Creates and initialises the application, without starting its servers. */
  static async create(options: ToyOptions): Promise<ToyApp> {
    const root = {
      module: class Root {},
      imports: [
        ConfigurationModule.forRoot(settingsOf(options)),
        CommonModule,
        LogModule,
        ToyCommonModule,
        StateTablesModule.forRoot([...stateContracts, widgets, secrets]),
        ...(options.modules ?? [alpha, beta]).map(toyModule),
      ],
    };
    const app = await NestFactory.create<NestFastifyApplication>(root, httpAdapter(), {
      logger: process.env['TOY_LOG'] ? ['error', 'warn', 'log', 'debug'] : false,
      abortOnError: false,
    });
    configureHttp(app);
    connectTransports(app);
    await app.init();
    return new ToyApp(app);
  }

  get script(): Script {
    return this.app.get(Script, { strict: false });
  }

  get tables(): Tables {
    return this.app.get(Tables, { strict: false });
  }

  get health(): HealthRegistry {
    return this.app.get(HealthRegistry, { strict: false });
  }

  unitOfWork(module: ModuleName): UnitOfWork {
    return this.app.get<UnitOfWork>(unitOfWorkOf(module), { strict: false });
  }

  get client(): RequestClient {
    return this.app.get<RequestClient>(requestClientOf(beta), { strict: false });
  }

  transport(module: ModuleName): ModuleTransport {
    return this.app.get<ModuleTransport>(moduleTransportOf(module), { strict: false });
  }

  dataSource(module: ModuleName): DataSource {
    return this.app.get<DataSource>(getDataSourceToken(module), { strict: false });
  }

  stop(): Promise<void> {
    return this.app.close();
  }
}
