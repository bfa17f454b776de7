import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { requireSubscription, requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  membersOf,
  VisibleSubscriptions,
  type Alike,
} from '../../reading/visible-subscriptions.js';
import { ALL_TOPICS, type Selection } from '../domain/counts.js';

/** Narrows counters down to a topic's name or a subscription's id. */
export interface CounterFilter {
  readonly topic?: string;
  readonly subscription?: string;
}

/** What a key sees, and the rows that count it. */
export interface Visible {
  readonly topics: readonly TopicState[];
  readonly subscriptions: readonly Alike[];
  /** The rows of each of `topics`. */
  readonly perTopic: Selection;
  /** The fewest rows that add up `topics`. */
  readonly total: Selection;
  /** If set, only `published` may come from the rows of topics, and all else from these. */
  readonly perSubscription: Selection | undefined;
}

const uidOf = ({ uid }: { readonly uid: string }): string => uid;

/** Decides which counters a key may see. An unknown name selects nothing, like a hidden one. */
@Injectable()
export class SelectCounters {
  constructor(
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    private readonly subscriptions: VisibleSubscriptions,
  ) {}

  /** @throws TopicForbidden, SubscriptionForbidden */
  execute(principal: Principal, { topic, subscription }: CounterFilter = {}): Visible {
    if (topic !== undefined) requireTopic(principal, topic);
    if (subscription !== undefined) requireSubscription(principal, subscription);
    const subscriptions = this.subscriptions
      .groups(principal, { id: subscription })
      .filter(({ first }) => topic === undefined || subscribedTopics(first).includes(topic));
    const names =
      subscription === undefined ? (topic === undefined ? principal.topics : [topic]) : [];
    const topics = [...this.topics.values()].filter(({ name }) => names?.includes(name) ?? true);
    const { tenant } = principal;
    const perTopic = { tenant, subjects: topics.map(uidOf) };
    const seesSome = subscription !== undefined || principal.subscriptions !== null;
    return {
      topics,
      subscriptions,
      perTopic,
      total: names === null ? { tenant, subjects: [ALL_TOPICS] } : perTopic,
      perSubscription: seesSome
        ? { tenant: null, subjects: membersOf(subscriptions).map(uidOf) }
        : undefined,
    };
  }
}
