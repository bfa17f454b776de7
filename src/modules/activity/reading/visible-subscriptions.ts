import { Injectable } from '@nestjs/common';

import { topicsState, type TopicState } from '#kafka/contracts/catalog.contracts.js';
import { topicViews } from '#kafka/contracts/subscription-topics.js';
import {
  subscriptionsState,
  type SubscriptionState,
} from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { requireSubscription, seesSubscription } from '#shared/auth/permissions.js';
import type { Principal } from '#shared/auth/principal.js';
import { SubscriptionNotFound } from '#shared/subscriptions/subscription.errors.js';

/** The subscriptions whose attempts a key may read. Those of deleted ones are out of reach. */
@Injectable()
export class VisibleSubscriptions {
  private readonly byId: StateIndex<SubscriptionState>;
  private readonly byTenant: StateIndex<SubscriptionState>;

  constructor(
    @InjectStateTable(subscriptionsState) subscriptions: StateTable<SubscriptionState>,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
  ) {
    this.byId = subscriptions.indexBy(({ id }) => id);
    this.byTenant = subscriptions.indexBy(({ tenant }) => tenant ?? '');
  }

  /** @throws SubscriptionForbidden, SubscriptionNotFound, TransportUnavailable */
  async require(principal: Principal, id: string): Promise<SubscriptionState> {
    requireSubscription(principal, id);
    const subscription = await this.byId.lookup(id);
    if (subscription !== undefined && seesSubscription(principal, subscription))
      return subscription;
    throw new SubscriptionNotFound(id);
  }

  /** The webhooks of a tenant, as this process knows them now. */
  webhooksOf(principal: Principal, tenant: string): readonly SubscriptionState[] {
    return this.byTenant
      .all(tenant)
      .filter((each) => each.kind === 'webhook' && seesSubscription(principal, each));
  }

  /** The name of a subscription's topic, by Kafka's id. It is empty if that topic was deleted. */
  topicNameOf(subscription: SubscriptionState, topicId: string): string {
    return topicViews(subscription).find((view) => this.topicIdOf(view) === topicId)?.topic ?? '';
  }

  /** Kafka's id of the topic to which a subscription's offsets belong now. */
  topicIdOf({ topicUid, kafkaTopicId }: SubscriptionState): string {
    return this.topics.get(topicUid)?.kafkaTopicId ?? kafkaTopicId;
  }
}
