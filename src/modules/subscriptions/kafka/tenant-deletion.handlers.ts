import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import {
  clearSubscriptions,
  type Cleared,
  type ClearRequest,
} from '#kafka/contracts/tenant-deletion.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { ClearTenant } from '../use-cases/clear-tenant.js';

/** This module's part in the deletion of a tenant. */
@Controller()
export class TenantDeletionHandlers {
  constructor(private readonly useCase: ClearTenant) {}

  @HandlesRequest(clearSubscriptions)
  clear(@Payload() request: ClearRequest): Promise<Cleared> {
    return this.useCase.execute(request);
  }
}
