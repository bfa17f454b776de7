import { Injectable } from '@nestjs/common';

import type { Principal } from '#shared/auth/principal.js';
import { QueueAccess } from '../leasing/owners/queue-access.js';
import { QueueOwners } from '../leasing/owners/queue-owners.js';

/** Returns messages that wait for a worker, without leasing them. */
@Injectable()
export class PeekMessages {
  constructor(
    private readonly access: QueueAccess,
    private readonly owners: QueueOwners,
  ) {}

  /** @returns JSON @throws SubscriptionNotFound, SubscriptionBroken, OwnerUnavailable */
  async execute(principal: Principal, id: string, limit: number): Promise<string> {
    const { uid } = await this.access.require(principal, id);
    return this.owners.with(uid, (owner) => owner.peek(limit));
  }
}
