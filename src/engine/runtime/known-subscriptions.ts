import type { TopicLists } from '#kafka/client/event-log.js';
import { startOffsetOf } from '#kits/subscriptions/domain/delivery-status.js';
import { oneOwnerSetting } from '#kits/subscriptions/domain/one-owner.js';
import { newestRevision } from '#kits/subscriptions/domain/subscription-matcher.js';
import { flowSettingsOf, type SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { readTopics } from '#model/subscriptions/subscription-topics.js';
import type { Definition } from '../core/sleeping-lane.js';
import type { LaneOwner } from './lane-owner.js';
import type { DeliveryKind, Subscriber } from './subscriber.js';

/** Wakes the subscribers of one `DeliveryKind`. */
export interface SubscriberSource extends Pick<DeliveryKind, 'isPulled'> {
  wake(known: KnownSubscription): Subscriber;
}

/** A subscription's definition. It has a subscriber only while it needs one (ADR 262). */
export class KnownSubscription {
  /** Its subscriber; undefined: that sleeps. */
  awake: Subscriber | undefined = undefined;
  /** Whether anybody has needed the subscriber since `KnownSubscriptions.sleep` last looked. */
  isUsed = false;
  /** Marks it while a new `PartitionLanes` looks for the subscriptions without a proof. */
  provenIn: symbol | undefined = undefined;

  constructor(
    public state: SubscriptionState,
    readonly kind: SubscriberSource,
  ) {}

  /** Wakes the subscriber if it sleeps. */
  get subscriber(): Subscriber {
    this.isUsed = true;
    return (this.awake ??= this.kind.wake(this));
  }

  get filters(): SubscriptionState['filters'] {
    return this.state.filters;
  }

  /** Whether workers ask for its events at present. Only then does a pulled subscription catch up. */
  get isAsked(): boolean {
    return this.kind.isPulled && this.awake?.mayRead === true;
  }

  /** Whether it needs new events at once. */
  get awaitsEvents(): boolean {
    // A debounce ends a burst when it has read to the log's end, so it must know the true one.
    return !this.kind.isPulled || this.isAsked || flowSettingsOf(this.state).debounce != null;
  }

  get topics(): readonly string[] {
    return readTopics(this.state);
  }
}

/** The definition that a subscription's lanes in a topic must obey. It builds no `topicViews`. */
export function definitionIn(state: SubscriptionState, topic: string): Definition {
  const revision = state.topics?.find((each) => each.topic === topic)?.revisions.at(-1);
  const filterRevision = revision?.number ?? newestRevision(state);
  return { halted: state.status !== 'active', filterRevision };
}

/** Where a subscription begins in a partition. In a re-created topic, that is the first offset. */
export function startIn(
  state: SubscriptionState,
  { name, topicId }: Pick<LaneOwner, 'name' | 'topicId'>,
): { readonly startOffset: number; readonly startEpoch: number | undefined } {
  const entry = state.topics?.find(({ topic }) => topic === name.topic) ?? state;
  const startOffset = startOffsetOf(entry, { topicId, partition: name.partition });
  return { startOffset, startEpoch: entry.startEpochs?.[name.partition] };
}

/** The subscriptions of one delivery kind that a process knows. No method visits the sleeping ones. */
export class KnownSubscriptions implements SubscriberSource {
  private readonly all = new Map<string, KnownSubscription>();
  private readonly awake = new Set<KnownSubscription>();
  /** How many subscriptions need one owner for each list of topics. */
  private readonly together = new Map<string, number>();

  constructor(
    readonly isPulled: boolean,
    private readonly create: (state: SubscriptionState) => Subscriber,
  ) {}

  /** The subscribers that are awake. */
  get subscribers(): readonly Subscriber[] {
    return Array.from(this.awake, ({ awake }) => awake!);
  }

  /** Lists of topics that need one owner. Sorted and distinct, as any change causes a rebalance. */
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
    known.awake?.update(state);
    // A queue's new subscriber has no tokens, so under a rate its first poll would get nothing.
    const settings = flowSettingsOf(state);
    const hasRate = this.isPulled && 'maxPerSecond' in settings && settings.maxPerSecond !== null;
    if (hasRate && known.awake === undefined) known.subscriber.pump();
    return known;
  }

  delete(known: KnownSubscription): void {
    this.all.delete(known.state.uid);
    this.countTogether(known, -1);
    this.end(known);
  }

  /** Ends the subscribers that have had nothing to do or to remember since the last call. */
  sleep(): void {
    for (const known of this.awake) {
      const { maySleep } = known.awake!;
      if (maySleep && !known.isUsed) this.end(known);
      known.isUsed = !maySleep;
    }
  }

  /** Ends idle subscribers early while more than `most` are awake, the oldest first. */
  trim(most: number): void {
    // A worker's request may hold a subscriber that it has not used yet.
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
    if (oneOwnerSetting(flowSettingsOf(state), topics.length) === undefined) return;
    const list = topics.toSorted().join(' ');
    const count = (this.together.get(list) ?? 0) + change;
    if (count > 0) this.together.set(list, count);
    else this.together.delete(list);
  }
}
