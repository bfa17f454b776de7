import type { EntityManager } from 'typeorm';
import type { EventContract, StateContract } from '#kafka/contracts/contract.js';

/**
 * One Postgres transaction and the messages that it publishes. They are written to the outbox right
 * before the commit, after the work has taken all its row locks. So two changes of one entity get
 * sequence numbers in the order of their versions.
 */
export interface UnitOfWorkTransaction {
  readonly manager: EntityManager;
  /**
   * Publishes an entity's full state; null: it is deleted. `version` starts at 1 and rises by 1
   * with each change under the row's lock, including the deletion.
   * @throws ContractViolated if the state does not fit the contract
   * @throws OutboxRecordTooLarge
   * @throws DatabaseUnavailable for a moment after a failover
   */
  publishState<State>(
    contract: StateContract<State>,
    uid: string,
    version: number,
    state: State | null,
  ): void;
  /**
   * Publishes a domain event. Events with the same `key` keep their order.
   * @throws ContractViolated if the payload does not fit the contract
   * @throws OutboxRecordTooLarge
   */
  publishEvent<Payload>(contract: EventContract<Payload>, key: string, payload: Payload): void;
}
