import { Module, type DynamicModule, type Provider } from '@nestjs/common';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';
import { TaskRunner } from '#lib/async/task-runner.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { HealthRegistry } from '#lib/health/health-registry.js';
import type { ModuleName } from '#model/module-names.js';
import { ModuleTransport } from './module-transport.js';
import { StateTables } from './state/state-tables.js';
import { moduleTransportOf, requestClientOf, unitOfWorkOf } from './tokens.js';
import { TransportCore } from './transport-core.js';
import { TransportCoreModule } from './transport-core.module.js';
import { TransportRegistry } from './transport-registry.js';

/** Options of a module's transport. */
export interface TransportOptions {
  readonly module: ModuleName;
  /** Provides a RequestClient and a reply topic. */
  readonly sendsRequests?: boolean;
}

const transportProvider = ({ module, sendsRequests = false }: TransportOptions): Provider => ({
  provide: moduleTransportOf(module),
  useFactory: (
    core: TransportCore,
    registry: TransportRegistry,
    dataSource: DataSource,
    health: HealthRegistry,
    tasks: TaskRunner,
    tables: StateTables,
    failovers: FailoverWatch,
  ) => {
    const transport = new ModuleTransport({
      module,
      core,
      dataSource,
      tasks,
      tables,
      failovers,
      sendsRequests,
      closeAll: () => registry.close(),
    });
    registry.add(module, transport);
    health.register(`transport.${module}`, async () => transport.health());
    return transport;
  },
  inject: [
    TransportCore,
    TransportRegistry,
    getDataSourceToken(module),
    HealthRegistry,
    TaskRunner,
    StateTables,
    FailoverWatch,
  ],
});

/**
 * A module's own server, consumer group, outbox, inbox and, if it sends requests, client. It needs
 * the module's data source (DatabaseModule.forModule) with the transport's migration.
 */
@Module({})
export class TransportModule {
  static forModule(options: TransportOptions): DynamicModule {
    const { module, sendsRequests = false } = options;
    const fromTransport = <T>(
      token: string,
      pick: (transport: ModuleTransport) => T,
    ): Provider => ({
      provide: token,
      useFactory: pick,
      inject: [moduleTransportOf(module)],
    });
    const providers = [
      transportProvider(options),
      fromTransport(unitOfWorkOf(module), ({ unitOfWork }) => unitOfWork),
      ...(sendsRequests
        ? [fromTransport(requestClientOf(module), (transport) => transport.requestClient)]
        : []),
    ];
    const tokens = [moduleTransportOf(module), unitOfWorkOf(module)];
    return {
      module: TransportModule,
      imports: [TransportCoreModule],
      providers,
      exports: sendsRequests ? [...tokens, requestClientOf(module)] : tokens,
    };
  }
}
