import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { assessTenants, getTenantActivity } from '#kafka/contracts/tenants.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { TenantActivityStore } from '../persistence/tenant-activity.store.js';
import { AssessTenants } from '../use-cases/assess-tenants.js';

/** Tells `access` when tenants were last active, and which need attention. */
@Controller()
export class TenantActivityHandlers {
  constructor(
    private readonly store: TenantActivityStore,
    private readonly assessment: AssessTenants,
  ) {}

  @HandlesRequest(assessTenants)
  async assess(
    @Payload() { ids }: RequestOf<typeof assessTenants>,
  ): Promise<ReplyOf<typeof assessTenants>> {
    return { tenants: await this.assessment.execute(ids) };
  }

  @HandlesRequest(getTenantActivity)
  async get(
    @Payload() { uids }: RequestOf<typeof getTenantActivity>,
  ): Promise<ReplyOf<typeof getTenantActivity>> {
    return { tenants: await this.store.find(uids) };
  }
}
