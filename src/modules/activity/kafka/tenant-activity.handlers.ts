import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import type { ReplyOf, RequestOf } from '#kafka/contracts/contract.js';
import { getTenantActivity } from '#kafka/contracts/tenants.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import { TenantActivityStore } from '../persistence/tenant-activity.store.js';

/** Tells `access` when tenants were last active. */
@Controller()
export class TenantActivityHandlers {
  constructor(private readonly store: TenantActivityStore) {}

  @HandlesRequest(getTenantActivity)
  async get(
    @Payload() { uids }: RequestOf<typeof getTenantActivity>,
  ): Promise<ReplyOf<typeof getTenantActivity>> {
    return { tenants: await this.store.find(uids) };
  }
}
