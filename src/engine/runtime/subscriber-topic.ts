import { SubscriptionMatcher } from '#kits/subscriptions/domain/subscription-matcher.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { SubscriptionDecoding, type DecodingServices } from './decoding.js';

/** The state that a subscription's lanes in one topic share. */
export class SubscriberTopic {
  readonly decoding: SubscriptionDecoding;
  matcher: SubscriptionMatcher;
  /** The topic's number of partitions, including those of other processes. Infinity until known. */
  partitionCount = Infinity;

  /** @param state one of the subscription's `topicViews` */
  constructor(
    public state: SubscriptionState,
    private readonly services: DecodingServices,
  ) {
    this.decoding = new SubscriptionDecoding(this, services);
    this.matcher = new SubscriptionMatcher(state, services.decodingListener);
  }

  update(state: SubscriptionState): void {
    this.state = state;
    if (state.raw) this.decoding.goOn();
    this.matcher = new SubscriptionMatcher(state, this.services.decodingListener);
  }
}
