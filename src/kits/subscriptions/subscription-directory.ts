import { Inject, Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { idKey, type StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { requireSubscription, seesSubscription } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { CustomerViews } from '#model/events/transform/customer-views.js';
import type {
  SubscriptionKind,
  SubscriptionOf,
  SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { readTopics } from '#model/subscriptions/subscription-topics.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { SubscriptionNotFound } from './subscription.errors.js';

/** Nest injection token of the kind that a module delivers. */
export const SUBSCRIPTION_KIND = Symbol('SubscriptionKind');

const uidKey = ({ uid }: SubscriptionState): string => uid;

/** The subscriptions of one kind that this process knows. Those of tenants have `hiddenFields`. */
@Injectable()
export class SubscriptionDirectory<Kind extends SubscriptionKind = SubscriptionKind> {
  private readonly byId: StateIndex<SubscriptionState>;
  private readonly byUid: StateIndex<SubscriptionState>;
  private readonly byTopics: StateIndex<SubscriptionState>;
  private readonly customers: CustomerViews;

  constructor(
    @Inject(SUBSCRIPTION_KIND) readonly kind: Kind,
    @InjectStateTable(subscriptionsState) private readonly table: StateTable<SubscriptionState>,
    @InjectStateTable(topicsState) topics: StateTable<TopicState>,
  ) {
    this.customers = new CustomerViews(topics);
    this.byId = table.indexBy(idKey);
    this.byUid = table.indexBy(uidKey);
    this.byTopics = this.indexBy((state) => readTopics(state).join());
  }

  /** Like `StateTable.indexBy`, for this kind. Its states lack `hiddenFields`. */
  indexBy(keyOf: (state: SubscriptionState) => string | undefined): StateIndex<SubscriptionState> {
    return this.table.indexBy((state) => (this.isOwn(state) ? keyOf(state) : undefined));
  }

  /** The names of the topics that the subscriptions read. */
  topics(): ReadonlySet<string> {
    return new Set(this.byTopics.groups().flatMap(({ first }) => readTopics(first)));
  }

  *values(): IterableIterator<SubscriptionOf<Kind>> {
    for (const state of this.table.values())
      if (this.isOwn(state)) yield this.customers.attachTo(state);
  }

  /** Reports each later change; undefined: a deletion. @returns a function that ends this */
  onChange(listener: (uid: string, state: SubscriptionOf<Kind> | undefined) => void): () => void {
    return this.table.onChange((uid, state, previous) => {
      if (this.isOwn(state)) listener(uid, this.customers.attachTo(state));
      else if (this.isOwn(previous)) listener(uid, undefined);
    });
  }

  /** A subscription as this process knows it now. */
  find(uid: string): SubscriptionOf<Kind> | undefined {
    const state = this.table.get(uid);
    return this.isOwn(state) ? this.customers.attachTo(state) : undefined;
  }

  /** Waits for changes that were acknowledged before the call. */
  caughtUp(): Promise<boolean> {
    return this.table.caughtUp();
  }

  /**
   * A subscription, with the changes that were acknowledged before the call. Waits for them.
   * @throws SubscriptionNotFound, TransportUnavailable
   */
  async require(uid: string): Promise<SubscriptionOf<Kind>> {
    await this.table.caughtUp();
    const state = await this.byUid.lookup(uid);
    if (!this.isOwn(state)) throw new SubscriptionNotFound(uid, this.kind);
    return this.customers.attachTo(state);
  }

  /**
   * A subscription that the caller may use, by its id. Waits only if it is unknown.
   * @throws SubscriptionNotFound, SubscriptionForbidden, TransportUnavailable
   */
  async requireVisible(principal: Principal, id: string): Promise<SubscriptionOf<Kind>> {
    requireSubscription(principal, id);
    const state = await this.byId.lookup(id);
    const granted = principal.grant?.subscriptionUid ?? state?.uid;
    if (!this.isOwn(state) || state.uid !== granted || !seesSubscription(principal, state))
      throw new SubscriptionNotFound(id, this.kind);
    return this.customers.attachTo(state);
  }

  private isOwn(state: SubscriptionState | undefined): state is SubscriptionOf<Kind> {
    return state?.kind === this.kind;
  }
}
