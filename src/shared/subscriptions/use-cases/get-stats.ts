import { Inject, Injectable } from '@nestjs/common';

import type { StatsRequest } from '#kafka/contracts/delivery-requests.js';
import { ownStats } from '../domain/own-stats.js';
import { KIND_ADAPTER, type KindAdapter } from '../kind-adapter.js';
import { DecodingStore } from '../persistence/decoding.store.js';
import { SubscriptionDirectory } from '../subscription-directory.js';

/** Returns a subscription's progress, in the format of its kind. */
@Injectable()
export class GetStats {
  constructor(
    @Inject(KIND_ADAPTER) private readonly adapter: KindAdapter,
    private readonly directory: SubscriptionDirectory,
    private readonly decoding: DecodingStore,
  ) {}

  /** @throws SubscriptionNotFound, LogUnavailable, DatabaseUnavailable */
  async execute({ subscriptionUid, ownEventsOnly }: StatsRequest): Promise<object> {
    const subscription = await this.directory.require(subscriptionUid);
    const [stats, undecodable] = await Promise.all([
      this.adapter.stats(subscription, ownEventsOnly),
      this.decoding.undecodable(subscriptionUid),
    ]);
    return { ...(ownEventsOnly ? ownStats(stats) : stats), ...(undecodable && { undecodable }) };
  }
}
