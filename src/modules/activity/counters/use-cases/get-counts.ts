import { Inject, Injectable } from '@nestjs/common';

import { queueRequests } from '#kafka/contracts/queues.contracts.js';
import { webhookRequests } from '#kafka/contracts/webhooks.contracts.js';
import type { RequestClient } from '#kafka/transport/client/request-client.js';
import { InjectRequestClient } from '#kafka/transport/tokens.js';
import { requireAnyScope, seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { RequestInvalid } from '#lib/http/request-errors.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import {
  isWaitingEstimated,
  stateCounts,
  type StateCounts,
} from '#model/deliveries/state-counts.js';
import { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import { minuteOf, startOf } from '../domain/minutes.js';
import { CounterStore } from '../persistence/counter.store.js';

/** The jobs of a queue, or the deliveries of a webhook, by state. */
export interface Counts extends StateCounts {
  readonly completed: number;
  readonly completedSince: string;
  readonly approximate: readonly ('waiting' | 'completed')[];
}

/** Counts by state. A success leaves no row, so `completed` comes from the counters. */
@Injectable()
export class GetCounts {
  constructor(
    @Inject(CLOCK) private readonly clock: Clock,
    @InjectRequestClient('activity') private readonly client: RequestClient,
    private readonly subscriptions: VisibleSubscriptions,
    private readonly counters: CounterStore,
  ) {}

  /** @throws SubscriptionNotFound, RequestInvalid, ScopeMissing, RequestTimedOut, DatabaseUnavailable */
  async execute(principal: Principal, id: string, rangeSeconds: number): Promise<Counts> {
    const { uid, kind } = await this.subscriptions.require(principal, id);
    // The scope `consume` gives no insight into webhooks.
    if (kind !== 'queue') requireAnyScope(principal, 'manage', 'inspect');
    if (kind !== 'queue' && kind !== 'webhook')
      throw new RequestInvalid(`Only queues and webhooks have counts. Read this ${kind}'s stats.`);
    const asked = { subscriptionUid: uid, ownEventsOnly: !seesTopicFigures(principal) };
    const from = minuteOf(this.clock.now().getTime() - rangeSeconds * 1_000);
    const [stats, minutes] = await Promise.all([
      kind === 'queue'
        ? this.client.request(queueRequests.stats, asked)
        : this.client.request(webhookRequests.stats, asked),
      this.counters.byMinute({ tenant: null, subjects: [uid] }, from),
    ]);
    return {
      ...stateCounts(stats),
      completed: [...minutes.values()].reduce((sum, { delivered }) => sum + delivered, 0),
      completedSince: startOf(from),
      approximate: isWaitingEstimated(stats) ? ['waiting', 'completed'] : ['completed'],
    };
  }
}
