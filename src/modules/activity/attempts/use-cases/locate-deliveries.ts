import { Injectable } from '@nestjs/common';

import type { locateDeliveries } from '#kafka/contracts/activity.contracts.js';
import type { RequestOf } from '#kafka/contracts/contract.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { SubscriptionNotFound } from '#kits/subscriptions/subscription.errors.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { EventInTopic } from '#model/deliveries/delivery-shapes.js';
import { EventNotFound } from '#model/events/topic.errors.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { DeliverySearchUnfinished } from '../domain/delivery.js';
import { FindDeliveries } from './find-deliveries.js';

/** No further search begins after this time, so that the reply arrives before its timeout. */
const BEGIN_WITHIN_MS = 18_000;

/** Finds the positions of deliveries for a resend. */
@Injectable()
export class LocateDeliveries {
  constructor(
    @InjectStateTable(subscriptionsState) private readonly table: StateTable<SubscriptionState>,
    private readonly find: FindDeliveries,
    private readonly quotas: Quotas,
  ) {}

  /** @throws EventNotFound, ShareUsedUp, and like `FindDeliveries.byId` */
  async execute({ subscriptionUid, ids, holder, ...scope }: RequestOf<typeof locateDeliveries>) {
    await this.table.caughtUp();
    const subscription = this.table.get(subscriptionUid);
    if (subscription === undefined) throw new SubscriptionNotFound(subscriptionUid);
    const late = AbortSignal.timeout(BEGIN_WITHIN_MS);
    const events: EventInTopic[] = [];
    for (const [index, id] of ids.entries()) {
      if (late.aborted) throw new DeliverySearchUnfinished();
      const { stored } = await this.quotas.scan(holder, late, () =>
        this.find.byId(subscription, { ...scope, id }),
      );
      const { topic, partition, offset } = stored.position;
      // Another event may have taken its offset.
      if (stored.event === null) throw new EventNotFound({ partition, offset, index });
      events.push({ topic, partition, offset });
    }
    return events;
  }
}
