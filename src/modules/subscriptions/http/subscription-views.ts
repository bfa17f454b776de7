import { Injectable } from '@nestjs/common';

import type { SubscriptionView } from '#kafka/contracts/subscription-shapes.js';
import type { Subscription } from '../domain/subscription.js';
import { SubscriptionSettings } from '../kinds/subscription-settings.js';
import { subscriptionView } from './subscription.dto.js';

/** Converts subscriptions for responses, without their secrets. */
@Injectable()
export class SubscriptionViews {
  constructor(private readonly settings: SubscriptionSettings) {}

  show(subscription: Subscription): SubscriptionView {
    return subscriptionView(subscription, this.settings.show(subscription));
  }
}
