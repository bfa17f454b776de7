import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import {
  clearJobs,
  type Cleared,
  type ClearRequest,
} from '#kafka/contracts/tenant-deletion.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { TenantFence } from '#shared/auth/tenant-fence/tenant-fence.js';
import { ControlJob } from '../use-cases/jobs/control-job.js';

/** This module's part in the deletion of a tenant. */
@Controller()
export class TenantDeletionHandlers {
  constructor(
    private readonly fence: TenantFence,
    private readonly jobs: ControlJob,
  ) {}

  @HandlesRequest(clearJobs)
  clear(@Payload() request: ClearRequest): Promise<Cleared> {
    return this.fence.clear('batches', request, (tx) => this.jobs.deleteOfTenant(tx, request));
  }
}
