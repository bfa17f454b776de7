import { Module, type DynamicModule, type Provider } from '@nestjs/common';
import type { StateContract } from '#kafka/contracts/contract.js';
import { SharedDatabaseModule } from '#lib/database/database.module.js';
import { FailoverRecovery } from '../failover/failover-recovery.js';
import { statesWithSource, stateTableOf, wantedStateTables } from '../tokens.js';
import { TransportCoreModule } from '../transport-core.module.js';
import { Reconciliation } from './reconciliation.js';
import { StateTables } from './state-tables.js';

const tableProvider = (contract: StateContract<unknown>): Provider => ({
  provide: stateTableOf(contract),
  useFactory: (tables: StateTables) => tables.of(contract).table,
  inject: [StateTables],
});

/**
 * The process's state tables, for all modules. Import it once, after the code of all running
 * modules is loaded: it creates the tables that this code injects.
 */
@Module({})
export class StateTablesModule {
  static forRoot(): DynamicModule {
    const wanted = [...new Set([...wantedStateTables(), ...statesWithSource()])];
    return {
      module: StateTablesModule,
      global: true,
      imports: [SharedDatabaseModule, TransportCoreModule],
      providers: [StateTables, Reconciliation, FailoverRecovery, ...wanted.map(tableProvider)],
      exports: [StateTables, Reconciliation, ...wanted.map(stateTableOf)],
    };
  }
}
