import { Inject } from '@nestjs/common';

import type { StateContract } from '#kafka/contracts/contract.js';
import type { ModuleName } from '#model/module-names.js';

/**
 * Nest's transport id of a module's server. Handlers name it, so that each server registers only
 * the handlers of its own module. Two servers without ids would each register all (nest#13421).
 */
export const transportIdOf = (module: ModuleName): symbol =>
  Symbol.for(`millrace.transport.${module}`);

/** Injection token of a module's UnitOfWork. */
export const unitOfWorkOf = (module: ModuleName): string => `millrace.unit-of-work.${module}`;

/** Injection token of a module's RequestClient. */
export const requestClientOf = (module: ModuleName): string => `millrace.request-client.${module}`;

/** Injection token of a module's transport: server, outbox relay, client and dead letters. */
export const moduleTransportOf = (module: ModuleName): string => `millrace.transport.${module}`;

/** Injection token of the StateTable of a contract, by the contract's name. */
export const stateTableOf = (contract: { readonly name: string }): string =>
  `millrace.state-table.${contract.name}`;

const withSource = new Map<string, StateContract<unknown>>();

/**
 * Injection token of the StateSource of a contract. `tableSource` provides it. The process compares
 * only topics whose contract is named here.
 */
export function stateSourceOf<State>(contract: StateContract<State>): string {
  withSource.set(contract.name, contract);
  return `millrace.state-source.${contract.name}`;
}

/** Contracts for which the loaded code provides a source. */
export const statesWithSource = (): readonly StateContract<unknown>[] => [...withSource.values()];

/** Injects the RequestClient of a module that was imported with `sendsRequests: true`. */
export const InjectRequestClient = (module: ModuleName): ParameterDecorator & PropertyDecorator =>
  Inject(requestClientOf(module));

/** Injects the UnitOfWork of a module. */
export const InjectUnitOfWork = (module: ModuleName): ParameterDecorator & PropertyDecorator =>
  Inject(unitOfWorkOf(module));

const wanted = new Map<string, StateContract<unknown>>();

/**
 * Injects the process's table of a state topic. The process reads only topics whose contract is
 * named here.
 */
export function InjectStateTable<State>(
  contract: StateContract<State>,
): ParameterDecorator & PropertyDecorator {
  wanted.set(contract.name, contract);
  return Inject(stateTableOf(contract));
}

/** The contracts of all tables that the loaded code injects. */
export const wantedStateTables = (): readonly StateContract<unknown>[] => [...wanted.values()];
