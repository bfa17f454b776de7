import { Inject, Injectable } from '@nestjs/common';

import type { StatsRequest } from '#kafka/contracts/delivery-requests.js';
import { ownStats } from '../domain/own-stats.js';
import { KIND_ADAPTER, type KindAdapter } from '../kind-adapter.js';
import { SubscriptionDirectory } from '../subscription-directory.js';

/** Returns a subscription's progress, in the format of its kind. */
@Injectable()
export class GetStats {
  constructor(
    @Inject(KIND_ADAPTER) private readonly adapter: KindAdapter,
    private readonly directory: SubscriptionDirectory,
  ) {}

  /** @throws SubscriptionNotFound, LogUnavailable, DatabaseUnavailable */
  async execute({ subscriptionUid, ownEventsOnly }: StatsRequest): Promise<object> {
    const subscription = await this.directory.require(subscriptionUid);
    const stats = await this.adapter.stats(subscription, ownEventsOnly);
    return ownEventsOnly ? ownStats(stats) : stats;
  }
}
