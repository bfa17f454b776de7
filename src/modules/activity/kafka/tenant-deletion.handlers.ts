import { Controller } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';

import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import {
  clearActivity,
  type Cleared,
  type ClearRequest,
} from '#kafka/contracts/tenant-deletion.contracts.js';
import { HandlesRequest } from '#kafka/transport/server/handles.decorators.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TenantFence } from '#shared/auth/tenant-fence/tenant-fence.js';
import { CounterStore } from '../persistence/counter.store.js';

/** This module's part in the deletion of a tenant. */
@Controller()
export class TenantDeletionHandlers {
  constructor(
    private readonly fence: TenantFence,
    private readonly counters: CounterStore,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {}

  @HandlesRequest(clearActivity)
  clear(@Payload() request: ClearRequest): Promise<Cleared> {
    return this.fence.clear('activity', request, ({ manager }) =>
      this.counters.removeOfTenant(manager, request, [...this.topics.uids()]),
    );
  }
}
