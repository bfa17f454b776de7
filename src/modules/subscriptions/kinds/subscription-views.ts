import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { healthOf } from '#kits/subscriptions/domain/health.js';
import { matchWarningOf } from '#kits/subscriptions/domain/match-warning.js';
import * as s from '#lib/json/schema.js';
import {
  subscriptionSchema,
  type SubscriptionView,
} from '#model/subscriptions/subscription-shapes.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { showBatch } from '../domain/batch-definition.js';
import { currentFilter, requestedTopics, type Subscription } from '../domain/subscription.js';
import { hideUrls } from '../domain/webhook/webhook-secrets.js';
import { WebhookDefinitions } from './webhook-definitions.js';

/** Shows subscriptions as callers may read them: in responses, and as the base of a patch. */
@Injectable()
export class SubscriptionViews {
  private readonly topics: StateIndex<TopicState>;

  constructor(
    private readonly webhooks: WebhookDefinitions,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.topics = topics.indexBy(({ name }) => name);
  }

  /** Shows the readable settings. The stored ones, with their secrets, stay out. */
  show(subscription: Subscription): SubscriptionView {
    const { uid, kind, settings } = subscription;
    const since = subscription.since.toISOString();
    const filter = currentFilter(subscription);
    const [matchWarning] = subscribedTopics(subscription)
      .flatMap((name) => this.topics.get(name) ?? [])
      .flatMap((topic) => matchWarningOf({ tenant: subscription.tenant, filter }, topic) ?? []);
    const health = healthOf({ ...subscription, since }, subscription.health);
    return s.pick(subscriptionSchema, {
      ...subscription,
      ...subscription.options,
      topics: requestedTopics(subscription),
      currentTopics: subscription.topics && subscribedTopics(subscription),
      queue: kind === 'queue' ? settings : null,
      webhook: kind === 'webhook' ? this.webhooks.show(uid, settings) : null,
      batch: kind === 'batch' ? showBatch(settings) : null,
      filter,
      start: subscription.requestedStart,
      startOffsets: subscription.start,
      since,
      createdAt: subscription.createdAt.toISOString(),
      health: matchWarning ? { ...health, matchWarning } : health,
    });
  }

  /** Like `show`, for a reply to a command. Kafka stores that, so it also hides a webhook's URLs. */
  showInReply(subscription: Subscription): SubscriptionView {
    const view = this.show(subscription);
    return { ...view, webhook: view.webhook && hideUrls(view.webhook) };
  }
}
