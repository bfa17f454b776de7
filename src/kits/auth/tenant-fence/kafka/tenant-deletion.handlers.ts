import { Controller, Inject, type Type } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import type { RequestContract } from '#kafka/contracts/contract.js';
import type { Cleared, ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { TenantFence } from '../tenant-fence.js';

/** The provider that deletes a tenant's data in one module. */
export interface TenantData {
  /** Deletes some of the tenant's things. @returns how many; 0: none is left */
  deleteOfTenant(tx: UnitOfWorkTransaction, request: ClearRequest): Promise<number>;
  /** Runs outside the transaction when nothing is left. @returns false to be called again */
  confirmDeletion?(request: ClearRequest): Promise<boolean>;
}

/** Creates the controller for a module's part in the deletion of a tenant. */
export function tenantDeletionHandlers(
  contract: RequestContract<ClearRequest, Cleared>,
  provider: Type<TenantData>,
): Type {
  @Controller()
  class TenantDeletionHandlers {
    constructor(
      private readonly fence: TenantFence,
      @Inject(provider) private readonly data: TenantData,
    ) {}

    @HandlesRequest(contract)
    async clear(@Payload() request: ClearRequest): Promise<Cleared> {
      const { fence, data } = this;
      const step = await fence.clear(contract.owner, request, (tx) =>
        data.deleteOfTenant(tx, request),
      );
      return { ...step, done: step.done && ((await data.confirmDeletion?.(request)) ?? true) };
    }
  }
  return TenantDeletionHandlers;
}
