import { Inject, Injectable } from '@nestjs/common';

import { requestsByKind } from '#kafka/contracts/requests-by-kind.js';
import type { ClearRequest } from '#kafka/contracts/tenant-deletion.contracts.js';
import { RequestClient } from '#kafka/transport/client/request-client.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { CLEARED_AT_ONCE } from '#kits/auth/tenant-fence/tenant-fence.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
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
    private readonly store: SubscriptionStore,
    private readonly deletion: DeleteSubscription,
    private readonly cleared: ClearedSubscriptions,
    @InjectRequestClient('subscriptions') private readonly requests: RequestClient,
    @Inject(CLOCK) private readonly clock: Clock,
  ) {}

  /** Deletes some of them. @returns how many */
  async deleteOfTenant(tx: UnitOfWorkTransaction, request: ClearRequest): Promise<number> {
    const found = await this.store.lockSome(tx.manager, { tenant: request.id }, CLEARED_AT_ONCE);
    for (const subscription of found) {
      await this.deletion.remove(tx, request.actor, subscription, this.clock.now());
      await this.cleared.add(tx.manager, request.uid, subscription);
    }
    return found.length;
  }

  /**
   * Asks the delivery kinds to delete their rows.
   * @returns whether all have confirmed
   * @throws the errors of RequestClient.request
   */
  async confirmDeletion({ uid, absent }: ClearRequest): Promise<boolean> {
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
