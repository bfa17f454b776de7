import { Inject, Injectable } from '@nestjs/common';
import type { DeliveryStats } from '#kafka/contracts/delivery-requests.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import { DELIVERY_LIMITS } from '#shared/delivery/delivery-module.options.js';
import type { DeliveryLimits } from '#shared/delivery/engine/delivery-engine.js';
import { ProgressQueries } from '#shared/delivery/persistence/progress-queries.js';
import { SubscriptionProgress } from '#shared/delivery/status/subscription-progress.js';
import { EndpointStore } from '../persistence/endpoint.store.js';

/** Returns a webhook's progress, and how many rows it has. */
@Injectable()
export class GetWebhookStats {
  constructor(
    @Inject(DELIVERY_LIMITS) private readonly limits: DeliveryLimits,
    private readonly progress: SubscriptionProgress,
    private readonly rows: ProgressQueries,
    private readonly endpoints: EndpointStore,
  ) {}

  /** @throws LogUnavailable, DatabaseUnavailable */
  async execute(subscription: SubscriptionState): Promise<DeliveryStats> {
    const progress = await this.progress.known(subscription);
    // Not earlier: rows that these floors rely on could be missing.
    const pending = await this.rows.pending(subscription.uid);
    const health = await this.endpoints.find(subscription.uid);
    return {
      ...progress,
      pending,
      maxPending: this.limits.maxPending,
      ...health,
      nextAttemptAt: null,
    };
  }
}
