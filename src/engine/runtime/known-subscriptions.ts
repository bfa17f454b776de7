import type { TopicLists } from '#kafka/client/event-log.js';
import { startOffsetOf } from '#kits/subscriptions/domain/delivery-status.js';
import { newestRevision } from '#kits/subscriptions/domain/subscription-matcher.js';
import {
  flowSettingsOf,
  ownerLimitsOf,
  type SubscriptionState,
} from '#model/subscriptions/subscription-state.js';
import { readTopics } from '#model/subscriptions/subscription-topics.js';
import type { LaneOptions } from '../core/lane/lane-options.js';
import { oneOwnerSetting } from '../core/one-owner.js';
import type { Definition } from '../core/sleeping-lane.js';
import type { LaneOwner } from './lane-owner.js';
import type { DeliveryKind, Subscriber } from './subscriber.js';

/** Builds the subscribers of one `DeliveryKind` when they are needed. */
export interface SubscriberSource extends Pick<DeliveryKind, 'isPulled'> {
  wake(known: KnownSubscription): Subscriber;
}

/**
 * A subscription's definition. Its `Subscriber` is in memory ("awake") only while it is needed
 * (docs/design/engine.md#lanes-that-sleep).
 */
export class KnownSubscription {
  /** Its subscriber, or undefined while none is in memory. */
  awake: Subscriber | undefined = undefined;
  /** Whether anybody has needed the subscriber since `KnownSubscriptions.sleep` last looked. */
  isUsed = false;
  /**
   * A temporary mark that a new `PartitionLanes` sets on the subscriptions that have an entry in
   * `covered_lanes`, to find those that have none.
   */
  provenIn: symbol | undefined = undefined;

  constructor(
    public state: SubscriptionState,
    readonly kind: SubscriberSource,
  ) {}

  /** Returns the subscriber, and builds it if it is not in memory. */
  get subscriber(): Subscriber {
    this.isUsed = true;
    return (this.awake ??= this.kind.wake(this));
  }

  get filters(): SubscriptionState['filters'] {
    return this.state.filters;
  }

  /**
   * Whether workers are polling for its events at present. A queue does catch-up reading only then.
   */
  get isAsked(): boolean {
    return this.kind.isPulled && this.awake?.mayRead === true;
  }

  /**
   * Whether the subscription needs a partition's new events without delay. If none does, the
   * partition's shared reader may read less often, which saves fetches from Kafka.
   */
  awaitsEvents(partition: number): boolean {
    // Debounce ends a burst only after reading to the log's end, so it must know the current end.
    if (!this.kind.isPulled || flowSettingsOf(this.state).debounce != null) return true;
    return this.isAsked && this.awake?.hasBacklogIn(partition) === false;
  }

  get topics(): readonly string[] {
    return readTopics(this.state);
  }
}

/**
 * The pause state and the filter revision that a subscription's lanes in a topic must apply.
 * Comparing them with a lane's stored row tells whether that lane may stay out of memory. This is
 * cheaper than building `topicViews`.
 */
export function definitionIn(state: SubscriptionState, topic: string): Definition {
  const revision = state.topics?.find((each) => each.topic === topic)?.revisions.at(-1);
  const filterRevision = revision?.number ?? newestRevision(state);
  return { halted: state.status !== 'active', filterRevision };
}

/**
 * The offset at which a subscription begins in a partition, with Kafka's leader epoch of that time,
 * which reveals a later truncation. In a re-created topic, it begins at offset 0.
 */
export function startIn(
  state: SubscriptionState,
  { name, topicId }: Pick<LaneOwner, 'name' | 'topicId'>,
): Pick<LaneOptions, 'startOffset' | 'startEpoch' | 'startSettled'> {
  const entry = state.topics?.find(({ topic }) => topic === name.topic) ?? state;
  const startOffset = startOffsetOf(entry, { topicId, partition: name.partition });
  const startSettled =
    topicId === state.kafkaTopicId ? state.finished?.[name.partition] : undefined;
  return { startOffset, startEpoch: entry.startEpochs?.[name.partition], startSettled };
}

/**
 * The subscriptions of one delivery kind that a process knows. No method iterates over the
 * subscriptions without a subscriber in memory, so very many idle ones cost no time.
 */
export class KnownSubscriptions implements SubscriberSource {
  private readonly all = new Map<string, KnownSubscription>();
  private readonly awake = new Set<KnownSubscription>();
  /** For each list of topics, how many subscriptions need one process to own all its partitions. */
  private readonly together = new Map<string, number>();

  constructor(
    readonly isPulled: boolean,
    private readonly create: (state: SubscriptionState) => Subscriber,
  ) {}

  /** The subscribers that are in memory. */
  get subscribers(): readonly Subscriber[] {
    return Array.from(this.awake, ({ awake }) => awake!);
  }

  /**
   * The lists of topics whose partitions must all be assigned to one process. They are sorted and
   * distinct, because any change of this value causes a rebalance.
   */
  get topicsTogether(): TopicLists {
    return [...this.together.keys()].sort().map((list) => list.split(' '));
  }

  get(uid: string): KnownSubscription | undefined {
    return this.all.get(uid);
  }

  /** Adds a subscription, or applies its new state. */
  put(state: SubscriptionState): KnownSubscription {
    let known = this.all.get(state.uid);
    if (known !== undefined) this.countTogether(known, -1);
    else this.all.set(state.uid, (known = new KnownSubscription(state, this)));
    known.state = state;
    this.countTogether(known, 1);
    // A queue with priorities reads also without workers, so it always needs its subscriber.
    const settings = flowSettingsOf(state);
    const alwaysReads = 'priorities' in settings && settings.priorities;
    (alwaysReads ? known.subscriber : known.awake)?.update(state);
    // Build the subscriber of a rate-limited queue now. A new subscriber starts without tokens, so
    // if the first poll built it, that poll would get nothing.
    const hasRate = this.isPulled && 'maxPerSecond' in settings && settings.maxPerSecond !== null;
    if (hasRate && known.awake === undefined) known.subscriber.pump();
    return known;
  }

  delete(known: KnownSubscription): void {
    this.all.delete(known.state.uid);
    this.countTogether(known, -1);
    this.end(known);
  }

  /**
   * Evicts from memory the subscribers that have had nothing to do or to remember since the last
   * call.
   */
  sleep(): void {
    for (const known of this.awake) {
      const { maySleep } = known.awake!;
      if (maySleep && !known.isUsed) this.end(known);
      known.isUsed = !maySleep;
    }
  }

  /**
   * Bounds memory between two calls of `sleep`: evicts idle subscribers, the oldest first, while
   * more than `most` are in memory.
   */
  trim(most: number): void {
    // Never trim queues: a worker's request may refer to a subscriber that it has not used yet.
    if (this.isPulled) return;
    for (const known of this.awake) {
      if (this.awake.size <= most) return;
      if (known.awake!.maySleep) this.end(known);
    }
  }

  wake(known: KnownSubscription): Subscriber {
    const subscriber = this.create(known.state);
    this.awake.add(known);
    return subscriber;
  }

  private end(known: KnownSubscription): void {
    known.awake?.end();
    known.awake = undefined;
    this.awake.delete(known);
  }

  private countTogether({ state, topics }: KnownSubscription, change: 1 | -1): void {
    if (oneOwnerSetting(ownerLimitsOf(state), topics.length) === undefined) return;
    const list = topics.toSorted().join(' ');
    const count = (this.together.get(list) ?? 0) + change;
    if (count > 0) this.together.set(list, count);
    else this.together.delete(list);
  }
}
