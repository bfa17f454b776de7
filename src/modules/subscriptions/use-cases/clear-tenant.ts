import { Inject, Injectable } from '@nestjs/common';

import { CLOCK, type Clock } from '#common/time/clock.js';
import { requestsByKind } from '#kafka/contracts/requests-by-kind.js';
import type { Cleared, ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { CLEARED_AT_ONCE, TenantFence } from '#shared/auth/tenant-fence/tenant-fence.js';
import { ClearedSubscriptions } from '../persistence/cleared-subscriptions.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';
import { DeleteSubscription } from './delete-subscription.js';

/** Then it replies, and other tenants get their turn. */
const ASK_KINDS_FOR_MS = 1_000;

/**
 * Deletes the subscriptions of a deleted tenant. It is done only when the delivery kinds have
 * confirmed that their rows are gone, because dead letters hold the tenant's events.
 */
@Injectable()
export class ClearTenant {
  constructor(
    private readonly fence: TenantFence,
    private readonly store: SubscriptionStore,
    private readonly deletion: DeleteSubscription,
    private readonly cleared: ClearedSubscriptions,
    @InjectRequestClient('subscriptions') private readonly requests: RequestClient,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** @throws TransportUnavailable, and the errors of RequestClient.request */
  async execute(request: ClearRequest): Promise<Cleared> {
    const step = await this.fence.clear('subscriptions', request, (tx) => this.remove(tx, request));
    return step.done ? { deleted: 0, done: await this.askKinds(request) } : step;
  }

  private async remove(tx: UnitOfWorkTransaction, request: ClearRequest): Promise<number> {
    const found = await this.store.lockByTenant(tx.manager, request.id, CLEARED_AT_ONCE);
    for (const subscription of found) {
      await this.deletion.remove(tx, request.actor, subscription, this.clock.now());
      await this.cleared.add(tx.manager, request.uid, subscription);
    }
    return found.length;
  }

  /** @returns whether all have confirmed */
  private async askKinds({ uid, absent }: ClearRequest): Promise<boolean> {
    const until = this.clock.monotonicMs() + ASK_KINDS_FOR_MS;
    do {
      const subscription = await this.cleared.first(uid);
      if (subscription === undefined) return true;
      const { forget } = requestsByKind[subscription.kind];
      if (!absent.includes(forget.owner))
        await this.requests.request(forget, { subscriptionUid: subscription.uid });
      await this.cleared.remove(uid, subscription);
    } while (this.clock.monotonicMs() < until);
    return false;
  }
}
