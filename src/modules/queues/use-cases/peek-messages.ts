import { Injectable } from '@nestjs/common';

import type { Principal } from '../../../auth/principal.js';
import type { SeenEvent } from '../../../delivery/engine/leases.js';
import { PullDelivery } from '../../../delivery/pull-delivery.js';
import type { SubscriptionState } from '../../../kafka/contracts/subscriptions.contracts.js';
import { QueueDirectory } from '../queue-directory.js';

/** Returns the next messages of a queue without leasing them. */
@Injectable()
export class PeekMessages {
  constructor(
    private readonly directory: QueueDirectory,
    private readonly delivery: PullDelivery,
  ) {}

  /** @throws QueueNotFound, QueueBroken */
  async execute(
    principal: Principal,
    id: string,
    limit: number,
    signal: AbortSignal,
  ): Promise<{
    readonly queue: SubscriptionState;
    readonly messages: readonly SeenEvent[];
  }> {
    const queue = await this.directory.require(principal, id);
    return { queue, messages: await this.delivery.peek(queue.uid, limit, signal) };
  }
}
