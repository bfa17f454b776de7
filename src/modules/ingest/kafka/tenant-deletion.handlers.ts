import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import {
  clearSchemaFaults,
  type Cleared,
  type ClearRequest,
} from '#kafka/contracts/tenant-deletion.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { TenantFence } from '#shared/auth/tenant-fence/tenant-fence.js';
import { SchemaFaultStore } from '../persistence/schema-fault.store.js';

/** This module's part in the deletion of a tenant. */
@Controller()
export class TenantDeletionHandlers {
  constructor(
    private readonly fence: TenantFence,
    private readonly faults: SchemaFaultStore,
  ) {}

  @HandlesRequest(clearSchemaFaults)
  clear(@Payload() request: ClearRequest): Promise<Cleared> {
    return this.fence.clear('ingest', request, ({ manager }) =>
      this.faults.removeOfTenant(manager, request.id),
    );
  }
}
