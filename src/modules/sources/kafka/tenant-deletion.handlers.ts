import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import {
  clearSources,
  type Cleared,
  type ClearRequest,
} from '#kafka/contracts/tenant-deletion.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { TenantFence } from '#shared/auth/tenant-fence/tenant-fence.js';
import { ManageSources } from '../use-cases/manage-sources.js';

/** This module's part in the deletion of a tenant. */
@Controller()
export class TenantDeletionHandlers {
  constructor(
    private readonly fence: TenantFence,
    private readonly sources: ManageSources,
  ) {}

  @HandlesRequest(clearSources)
  clear(@Payload() request: ClearRequest): Promise<Cleared> {
    return this.fence.clear('sources', request, (tx) => this.sources.ofTenant(tx, request));
  }
}
