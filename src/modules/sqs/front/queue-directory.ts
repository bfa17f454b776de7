import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { sqsQueuesState } from '#kafka/contracts/sqs.contracts.js';
import { subscriptionsState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { idKey, type StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { TransportUnavailable } from '#kafka/transport/transport.errors.js';
import { requirePublishing, requireScope, seesSubscription } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { SubscriptionBroken } from '#kits/subscriptions/subscription.errors.js';
import type { QueueMetadata } from '#model/subscriptions/sqs-metadata.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { TopicState } from '#model/topics/topic-state.js';
import {
  attributesOf,
  redrivePolicyIn,
  targetProblem,
  type Attributes,
  type RedriveSource,
} from '../domain/queue-attributes.js';
import {
  arnOf,
  idOf,
  nameInArn,
  nameInUrl,
  queueOf,
  sourcesLeftBy,
  type Queue,
} from '../domain/queue.js';
import { invalidValue, noSuchQueue } from '../domain/sqs.errors.js';

/** Everything that exists under an id, whoever may see it. */
export interface Namesakes {
  readonly subscription: SubscriptionState | undefined;
  readonly topic: TopicState | undefined;
  readonly metadata: QueueMetadata | undefined;
}

/** Finds queues in the state tables. A queue that a key may not use looks like a missing one. */
@Injectable()
export class QueueDirectory {
  private readonly subscriptionsById: StateIndex<SubscriptionState>;
  private readonly queues: StateIndex<SubscriptionState>;
  private readonly topicsByName: StateIndex<TopicState>;
  private readonly metadataById: StateIndex<QueueMetadata>;

  constructor(
    @InjectStateTable(subscriptionsState)
    private readonly subscriptions: StateTable<SubscriptionState>,
    @InjectStateTable(topicsState) private readonly topics: StateTable<TopicState>,
    @InjectStateTable(sqsQueuesState) private readonly metadata: StateTable<QueueMetadata>,
  ) {
    this.subscriptionsById = subscriptions.indexBy(idKey);
    this.queues = subscriptions.indexBy(({ kind }) => (kind === 'queue' ? kind : undefined));
    this.topicsByName = topics.indexBy(({ name }) => name);
    this.metadataById = metadata.indexBy(idKey);
  }

  /** Waits until this process knows all changes from before the call. @throws TransportUnavailable */
  async catchUp(): Promise<void> {
    const tables = [this.subscriptions, this.topics, this.metadata];
    // In an outage, a table waits for a second, and SDKs would use up their attempts in less.
    for (let attempt = 0; attempt < 5; attempt += 1)
      if ((await Promise.all(tables.map((table) => table.caughtUp()))).every(Boolean)) return;
    throw new TransportUnavailable('Kafka cannot confirm now which queues exist.');
  }

  /** The queue with a name or an id. */
  find(principal: Principal, name: string): Queue | undefined {
    const byId = this.visible(principal, this.subscriptionsById.get(name));
    if (byId !== undefined) return byId;
    const created = this.visible(principal, this.subscriptionsById.get(idOf(name)));
    return created?.name === name ? created : undefined;
  }

  findByArn(principal: Principal, arn: string): Queue | undefined {
    const name = nameInArn(arn);
    return name === undefined ? undefined : this.find(principal, name);
  }

  findByUid(principal: Principal, uid: string): Queue | undefined {
    return this.visible(principal, this.subscriptions.get(uid));
  }

  /** For management: the queue at a URL, with all changes so far. @throws SqsError, TransportUnavailable */
  async requireCurrent(principal: Principal, url: string): Promise<Queue> {
    await this.catchUp();
    const queue = this.find(principal, nameInUrl(url));
    if (queue === undefined) throw noSuchQueue();
    return queue;
  }

  /** For messages: asks Kafka only about an unknown queue. @throws SubscriptionBroken, and as `requireCurrent` */
  async require(principal: Principal, url: string): Promise<Queue> {
    const queue =
      this.find(principal, nameInUrl(url)) ?? (await this.requireCurrent(principal, url));
    const { id, status, reason } = queue.subscription;
    if (status === 'broken') throw new SubscriptionBroken(id, reason);
    return queue;
  }

  all(principal: Principal): readonly Queue[] {
    return this.queues.all('queue').flatMap((each) => this.visible(principal, each) ?? []);
  }

  /** The queues whose dead letters arrive in this one. */
  sourcesOf(principal: Principal, { subscription: { topic } }: Queue): readonly Queue[] {
    return this.all(principal).filter(
      ({ subscription }) => subscription.settings.deadLetterTopic === topic,
    );
  }

  /** The ids of the queues that lose their dead-letter queue with this one, whoever may see them. */
  sourcesLeftBy(deleted: Pick<SubscriptionState, 'uid' | 'topic'>): readonly string[] {
    return sourcesLeftBy(deleted, this.queues.all('queue'));
  }

  /** The other subscriptions of a queue's topic, whoever may see them. */
  neighboursOf({ subscription }: Queue): readonly SubscriptionState[] {
    return [...this.subscriptions.values()].filter(
      ({ uid, topicUid }) => topicUid === subscription.topicUid && uid !== subscription.uid,
    );
  }

  namesakesOf(id: string): Namesakes {
    return {
      subscription: this.subscriptionsById.get(id),
      topic: this.topicsByName.get(id),
      metadata: this.metadataById.get(id),
    };
  }

  /**
   * The queue that a RedrivePolicy among checked attributes names; undefined: they have none.
   * @throws SqsError, ScopeMissing, TopicForbidden
   */
  requireTarget(
    principal: Principal,
    source: RedriveSource,
    { RedrivePolicy }: Attributes,
  ): Queue | undefined {
    if (!RedrivePolicy) return undefined;
    const target = this.findByArn(principal, redrivePolicyIn(RedrivePolicy).deadLetterTargetArn);
    if (target === undefined)
      throw invalidValue('RedrivePolicy', RedrivePolicy, 'Dead letter target does not exist.');
    const problem = targetProblem(source, target);
    if (problem !== undefined) throw invalidValue('RedrivePolicy', RedrivePolicy, problem);
    requireScope(principal, 'publish');
    requirePublishing(principal, target.subscription.topic);
    return target;
  }

  /** A queue's attributes, without the counts. */
  attributesOf(principal: Principal, queue: Queue, region: string): Attributes {
    return attributesOf(queue, region, this.targetArnOf(principal, queue, region));
  }

  /** The ARN that a client has set, unless `deadLetterTopic` was changed over REST since. */
  private targetArnOf(principal: Principal, queue: Queue, region: string): string | undefined {
    const { deadLetterTopic } = queue.subscription.settings;
    if (!deadLetterTopic) return undefined;
    const policy = queue.metadata?.attributes['RedrivePolicy'];
    if (policy !== undefined) {
      const arn = redrivePolicyIn(policy).deadLetterTargetArn;
      const topic = this.findByArn(principal, arn)?.subscription.topic ?? idOf(nameInArn(arn)!);
      if (topic === deadLetterTopic) return arn;
    }
    const target = this.all(principal).find(
      ({ subscription }) => subscription.topic === deadLetterTopic,
    );
    return target && arnOf(region, target.name);
  }

  private visible(principal: Principal, state: SubscriptionState | undefined): Queue | undefined {
    if (state?.kind !== 'queue' || !seesSubscription(principal, state)) return undefined;
    return queueOf(state, this.topics.get(state.topicUid), this.metadataById.get(state.id));
  }
}
