import { Module, Scope, type DynamicModule, type Provider } from '@nestjs/common';
import { DiscoveryModule } from '@nestjs/core';
import type { StateContract } from '#kafka/contracts/contract.js';
import { stateContracts } from '#kafka/contracts/index.js';
import { SharedDatabaseModule } from '#lib/database/database.module.js';
import { FailoverRecovery } from '../failover/failover-recovery.js';
import { STATE_CONTRACTS, stateTableOf } from '../tokens.js';
import { TransportCoreModule } from '../transport-core.module.js';
import { Reconciliation } from './reconciliation.js';
import { StateTables } from './state-tables.js';

/**
 * Nest calls a transient factory only for providers that inject it. So a process creates, and reads,
 * only the tables that it needs. All of those providers get the same table.
 */
const tableProvider = (contract: StateContract<unknown>): Provider => ({
  provide: stateTableOf(contract),
  scope: Scope.TRANSIENT,
  useFactory: (tables: StateTables) => tables.of(contract).table,
  inject: [StateTables],
});

/** The process's state tables, for all modules. */
@Module({})
export class StateTablesModule {
  static forRoot(contracts: readonly StateContract<unknown>[] = stateContracts): DynamicModule {
    return {
      module: StateTablesModule,
      global: true,
      imports: [DiscoveryModule, SharedDatabaseModule, TransportCoreModule],
      providers: [
        { provide: STATE_CONTRACTS, useValue: contracts },
        StateTables,
        Reconciliation,
        FailoverRecovery,
        ...contracts.map(tableProvider),
      ],
      exports: [StateTables, Reconciliation, ...contracts.map(stateTableOf)],
    };
  }
}
