import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { KeyLimited } from '#kits/auth/auth.errors.js';
import { requireTopic } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { LogPositions, type FixedStart } from '#kits/subscriptions/positions/log-positions.js';
import type { StartPosition } from '#kits/subscriptions/positions/start-position.js';
import { expecting } from '#lib/errors/error-code.js';
import {
  isForCustomers,
  lacksTenant,
  requireAudience,
  requireNamedAudience,
} from '#model/events/tenant-rule.js';
import { TopicNotFound } from '#model/events/topic.errors.js';
import type { SubscriptionInput } from '#model/subscriptions/subscription-shapes.js';
import type {
  KindAndSettings,
  SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { subscribedTopics } from '#model/subscriptions/subscription-topics.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { requireWithinRetention } from '../domain/queue-definition.js';
import { requireNoneAdded } from '../domain/record-headers.js';
import {
  PortalEmpty,
  QueueDelayInvalid,
  TopicsInvalid,
  TransitionRefused,
} from '../domain/subscription.errors.js';
import { appendRevision, changesFilter, type Subscription } from '../domain/subscription.js';
import {
  differingTopics,
  entriesOf,
  hasTopic,
  isSubscribed,
  parseTopics,
  selectTopics,
  type Selection,
  type TopicName,
  type TopicStart,
} from '../domain/webhook/webhook-topics.js';

/** A definition with its tenant, and its settings as they will be stored. */
type Definition = SubscriptionInput & KindAndSettings & { readonly tenant: string | null };

const nameOf = ({ name, uid }: TopicState): TopicName => ({ topic: name, topicUid: uid });

const audienceOf = ({ tenant, allTenants }: Definition) => ({
  tenant,
  allTenants: allTenants ?? false,
});

/** Offsets of a topic, in the form that a subscription stores. */
export const startAt = (
  { topic, topicUid }: TopicName,
  { kafkaTopicId, offsets, leaderEpochs }: FixedStart,
): TopicStart => ({ topic, topicUid, kafkaTopicId, start: offsets, startEpochs: leaderEpochs });

/** Requires that a caller may subscribe to these topics. @throws TopicForbidden, KeyLimited */
export function requireRightToTopics(
  principal: Principal,
  topics: readonly string[] | 'portal',
): void {
  if (topics !== 'portal') for (const topic of topics) requireTopic(principal, topic);
  else if (principal.topics !== null && !principal.portal) throw new KeyLimited();
}

/** Looks up the topics of a definition, checks it against each, and reads their offsets. */
@Injectable()
export class SubscriptionTopics {
  private readonly byName: StateIndex<TopicState>;
  private readonly ofTenants: StateIndex<SubscriptionState>;

  constructor(
    @InjectStateTable(topicsState) private readonly table: StateTable<TopicState>,
    private readonly positions: LogPositions,
    @InjectStateTable(subscriptionsState) subscriptions: StateTable<SubscriptionState>,
  ) {
    this.ofTenants = subscriptions.indexBy((each) =>
      each.tenant === null || each.status === 'broken' ? undefined : subscribedTopics(each).join(),
    );
    this.byName = table.indexBy(({ name }) => name);
  }

  /** The topics of the portal as this process knows them, sorted by name. */
  ofPortal(): readonly TopicName[] {
    const topics = [...this.table.values()].filter(({ portal }) => portal);
    return topics.map(nameOf).sort((a, b) => (a.topic < b.topic ? -1 : 1));
  }

  /**
   * The events that a new subscription selects.
   * @throws TopicsInvalid, PortalEmpty, TopicNotFound, TenantRequired, AllTenantsConflict, QueueDelayInvalid,
   * PositionInvalid, LogUnavailable
   */
  async select(definition: Definition, start: StartPosition): Promise<Selection> {
    const { topics, filter = null } = definition;
    if (topics && typeof start === 'object' && 'offsets' in start)
      throw new TopicsInvalid('Offsets belong to one topic. With `topics`, start at a time.');
    const wanted = await this.lookUp(definition);
    await this.renewRetention(definition, wanted);
    for (const topic of wanted) this.check(definition, topic);
    const followsPortal = topics === 'portal';
    const starts = await Promise.all(
      wanted.map(async (each) =>
        followsPortal
          ? this.startIn(each, start)
          : startAt(each, await this.positions.fixStart(each.topic, start)),
      ),
    );
    return topics
      ? { ...selectTopics(undefined, wanted, filter, starts), followsPortal }
      : { ...starts[0]!, filters: appendRevision([], { from: {}, filter }) };
  }

  /**
   * The events that a webhook selects from now on, if it has or gets `topics`.
   * @returns undefined for other subscriptions, and if its topics and its filter stay
   * @throws TopicForbidden, KeyLimited, RecordHeadersForbidden, TransitionRefused, and the errors of `select`
   */
  async reselect(
    principal: Principal,
    present: Subscription,
    definition: Definition,
  ): Promise<Selection | undefined> {
    const asked = parseTopics(definition);
    await this.renewRetention(definition, entriesOf(present), present);
    if (!present.topics && !definition.topics) return undefined;
    if (present.status === 'broken') throw new TransitionRefused('change', 'broken');
    const entries = entriesOf(present);
    const subscribed = entries.filter(isSubscribed);
    const followsPortal = asked === 'portal';
    const keepsMode = followsPortal === present.followsPortal;
    const added = followsPortal
      ? keepsMode
        ? []
        : asked
      : asked.filter((name) => !subscribed.some(({ topic }) => topic === name));
    // A fixed list would keep a topic after the portal has closed it.
    requireRightToTopics(principal, present.followsPortal && !followsPortal ? asked : added);
    // The operator has chosen the headers for the present topics only.
    if (added.length > 0) requireNoneAdded(principal.tenant, [], definition.recordHeaders ?? []);
    // `FollowPortal` adds a new topic of the portal, with its first events.
    const wanted = followsPortal && keepsMode ? subscribed : await this.lookUp(definition);
    if (
      added === 'portal' &&
      (present.deletedTopics || !entries.every((each) => hasTopic(wanted, each)))
    )
      throw new TopicsInvalid(
        'The webhook has had a topic that the portal must not show. Create another one.',
      );
    for (const topic of wanted)
      this.check(definition, topic, hasTopic(subscribed, topic) ? present : undefined);
    const { filter = null } = definition;
    if (
      keepsMode &&
      differingTopics(present, wanted).length === 0 &&
      !changesFilter(present, filter)
    )
      return undefined;
    const ends = await this.endsOf([...entries, ...wanted]);
    return { ...selectTopics(present, wanted, filter, ends), followsPortal };
  }

  /** The present end of each topic. @throws LogUnavailable */
  endsOf(topics: readonly TopicName[]): Promise<readonly TopicStart[]> {
    const distinct = new Map(topics.map((each) => [each.topicUid, each]));
    return Promise.all([...distinct.values()].map((each) => this.startIn(each, 'latest')));
  }

  /** A topic that Kafka has lost counts as empty, so that it does not block the other topics. */
  private async startIn(name: TopicName, start: StartPosition): Promise<TopicStart> {
    const fixed = await this.positions.fixStart(name.topic, start).catch(expecting(TopicNotFound));
    const kafkaTopicId = this.table.get(name.topicUid)?.kafkaTopicId ?? '';
    return startAt(name, fixed ?? { kafkaTopicId, offsets: {}, leaderEpochs: {} });
  }

  private async lookUp(definition: Definition): Promise<readonly TopicName[]> {
    const asked = parseTopics(definition);
    requireAudience(audienceOf(definition), undefined);
    // A topic may just have got `portal` or `requireTenant`, through another process.
    if (asked === 'portal' || lacksTenant(audienceOf(definition))) await this.table.caughtUp();
    if (asked !== 'portal') return Promise.all(asked.map((name) => this.require(name)));
    if (!definition.tenant) throw new TopicsInvalid('`"topics": "portal"` needs a `tenant`.');
    const topics = this.ofPortal();
    if (topics.length === 0) throw new PortalEmpty();
    return topics;
  }

  /** Before a delay is refused: another process may just have made a topic's retention longer. */
  private async renewRetention(
    definition: Definition,
    topics: readonly TopicName[],
    present?: Subscription,
  ): Promise<void> {
    try {
      for (const { topicUid } of topics)
        requireWithinRetention(definition, this.table.get(topicUid)?.retentionSeconds, present);
    } catch (error) {
      if (!(error instanceof QueueDelayInvalid)) throw error;
      // The check comes again, and then its error counts.
      await this.table.caughtUp();
    }
  }

  private async require(name: string): Promise<TopicName> {
    const topic = await this.byName.lookup(name);
    if (topic === undefined) throw new TopicNotFound(name);
    return nameOf(topic);
  }

  private check(definition: Definition, { topicUid }: TopicName, present?: Subscription): void {
    const topic = this.table.get(topicUid);
    requireAudience(audienceOf(definition), topic);
    const sendsAway = definition.kind === 'webhook' || definition.kind === 'batch';
    const isNew = !(present && topic && subscribedTopics(present).includes(topic.name));
    if (sendsAway && isNew && topic && this.hasCustomers(topic))
      requireNamedAudience(audienceOf(definition), topic.name);
    requireWithinRetention(definition, topic?.retentionSeconds, present);
  }

  private hasCustomers(topic: TopicState): boolean {
    if (isForCustomers(topic)) return true;
    return this.ofTenants
      .groups()
      .some(({ first }) => subscribedTopics(first).includes(topic.name));
  }
}
