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

/** Injection token of the StateSource of a contract. `tableSource` provides it. */
export const stateSourceOf = (contract: { readonly name: string }): string =>
  `millrace.state-source.${contract.name}`;

/** Injection token of the contracts of all state topics. */
export const STATE_CONTRACTS = Symbol('STATE_CONTRACTS');

/** Injects the RequestClient of a module that was imported with `sendsRequests: true`. */
export const InjectRequestClient = (module: ModuleName): ParameterDecorator & PropertyDecorator =>
  Inject(requestClientOf(module));

/** Injects the UnitOfWork of a module. */
export const InjectUnitOfWork = (module: ModuleName): ParameterDecorator & PropertyDecorator =>
  Inject(unitOfWorkOf(module));

/** Injects the process's table of a state topic. A process reads only the topics that it injects. */
export const InjectStateTable = <State>(
  contract: StateContract<State>,
): ParameterDecorator & PropertyDecorator => Inject(stateTableOf(contract));
