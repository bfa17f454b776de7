import { Inject, Injectable } from '@nestjs/common';

import { CLOCK, type Clock } from '#common/time/clock.js';
import { subscriptionDisabled } from '#kafka/contracts/subscriptions.contracts.js';
import type { EndpointDisabled } from '#kafka/contracts/webhook-endpoints.contracts.js';
import type { UnitOfWorkTransaction } from '#kafka/transport/outbox/transaction.js';
import { disable } from '../domain/subscription.js';
import { SubscriptionWriter } from '../persistence/subscription-writer.js';
import { SubscriptionStore } from '../persistence/subscription.store.js';

/** Disables a subscription whose endpoint is gone or has failed for too long. Ignores a deleted one. */
@Injectable()
export class DisableSubscription {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    private readonly store: SubscriptionStore,
    private readonly writer: SubscriptionWriter,
  ) {}

  async execute(tx: UnitOfWorkTransaction, endpoint: EndpointDisabled): Promise<void> {
    const { subscriptionUid, reason } = endpoint;
    const present = await this.store.lockByUid(tx.manager, subscriptionUid);
    if (present === undefined) return;
    // Somebody has paused or enabled it since that failure, so its time starts again.
    if (reason === 'failing' && present.since > new Date(endpoint.at)) return;
    const at = this.clock.now();
    const disabled = disable(present, reason, at);
    if (disabled !== present) await this.writer.update(tx, disabled, subscriptionDisabled, at);
  }
}
