import type { EventLog, PartitionGroup, PartitionGroupListener } from '#kafka/client/event-log.js';
import { isSurelyMember } from '#kafka/client/group/is-surely-member.js';
import type { StatusAddress } from '#kafka/contracts/status-requests.js';
import { outsideGroup, type UnservedPartition } from '#kits/subscriptions/domain/unserved.js';
import type { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { coalesced } from '#lib/async/coalesced.js';
import { forEachYielding } from '#lib/async/for-each-yielding.js';
import { PeriodicTask } from '#lib/async/periodic-task.js';
import { groupBy } from '#lib/collections/group-by.js';
import type { Quota } from '#lib/quota/quota.js';
import type { Clock } from '#lib/time/clock.js';
import type { TopicPartition } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { readTopics } from '#model/subscriptions/subscription-topics.js';
import {
  nameOf,
  type CheckpointStore,
  type PartitionName,
  type StoredSeek,
} from '../core/checkpoint.js';
import type { FailureShares } from '../core/failure-shares.js';
import { defaultLaneLimits, type LaneLimits } from '../core/lane/lane-options.js';
import type { WindowLimits } from '../core/read-window.js';
import { Acquisitions, type AcquireLimits } from './acquisitions.js';
import { Assignment } from './assignment.js';
import { BulkPace } from './bulk-pace.js';
import { Checkpointers } from './checkpointers.js';
import { finishAttempts } from './finish-attempts.js';
import { KnownSubscriptions, type KnownSubscription } from './known-subscriptions.js';
import { partitionCounts } from './partition-counts.js';
import { PartitionOwner, type Ownership } from './partition-owner.js';
import type { Decoder, DecodingListener, DeliveryLog, SubscriptionSource } from './ports.js';
import { RecordLoader } from './record-loader.js';
import type { DeliveryKind, Subscriber, SubscriberServices } from './subscriber.js';
import { TopicSubscribers } from './topic-subscribers.js';

/** Limits of one engine. */
export interface DeliveryLimits {
  readonly maxPending: number;
  readonly lane: LaneLimits;
  /** Limits how far the live reader may read beyond a partition's stored floor. */
  readonly window: WindowLimits;
  /** How long the handover of a partition waits for running attempts. */
  readonly handOverMs: number;
  readonly acquire: AcquireLimits;
  /** How many lanes new and changed definitions may build. A lane with a live event never waits. */
  readonly wakesPerSecond: number;
}

export const defaultDeliveryLimits: DeliveryLimits = {
  maxPending: 10_000,
  lane: defaultLaneLimits,
  window: { records: 10_000, bytes: 16 * 1024 * 1024 },
  handOverMs: 5_000,
  acquire: { rows: 2_000, retryMs: 500 },
  wakesPerSecond: 2_000,
};

/** Dependencies of an engine. */
export interface DeliveryEngineOptions {
  readonly groupId: string;
  readonly eventLog: EventLog;
  readonly store: CheckpointStore;
  readonly delayedRows: SubscriberServices['delayedRows'];
  readonly buckets: SubscriberServices['buckets'];
  readonly subscriptions: SubscriptionSource;
  readonly kind: DeliveryKind;
  readonly decoder: Decoder;
  readonly decodingListener: DecodingListener;
  readonly clock: Clock;
  readonly log: DeliveryLog;
  readonly limits?: DeliveryLimits;
  readonly lookAhead: Quota;
  readonly awaited?: AwaitedEvents;
}

const COMMIT_EVERY_MS = 5_000;
const POLL_EVERY_MS = 1_000;
/** How often a seek checks whether the lane's attempts have ended, and a redrive for room. */
const POLL_AGAIN_MS = 100;
const CLOCK_EVERY_MS = 1_000;
const LANES_SLEEP_EVERY_MS = 1_000;
/** A subscriber outlasts its lanes, so that a short pause does not cost its concurrency limit. */
const SUBSCRIBERS_SLEEP_EVERY_MS = 15_000;
const FORGET_TOPICS_EVERY_MS = 60_000;
/** Above this number, it sleeps with its last lane. Each takes about 10 kB. */
const MOST_SUBSCRIBERS = 2_000;

/**
 * Delivers events to subscriptions: at least once, in the order of their keys if requested, and to
 * each subscription at its own pace. A consumer group distributes the partitions among processes.
 * The store has everything that is not settled. The delivery kind defines how subscribers get their
 * events.
 */
export class DeliveryEngine implements PartitionGroupListener {
  private readonly limits: DeliveryLimits;
  private readonly known: KnownSubscriptions;
  private readonly topics = new Map<string, TopicSubscribers>();
  private readonly owners = new Map<string, PartitionOwner>();
  private readonly ownersByTopic = new Map<string, Map<number, PartitionOwner>>();
  private readonly acquiredAt = new Map<string, number>();
  private readonly assigned = new Assignment();
  private readonly acquisitions: Acquisitions;
  private readonly checkpointers: Checkpointers;
  private readonly services: SubscriberServices;
  private group: PartitionGroup | undefined;
  private readonly tasks = [
    new PeriodicTask({ everyMs: COMMIT_EVERY_MS, run: () => this.mirrorFloors() }),
    new PeriodicTask({ pollEveryMs: POLL_EVERY_MS, run: () => this.pollRequests() }),
    new PeriodicTask({ everyMs: CLOCK_EVERY_MS, run: async () => this.followClock() }),
    new PeriodicTask({ everyMs: LANES_SLEEP_EVERY_MS, run: () => this.sleepAndWake() }),
    new PeriodicTask({ everyMs: SUBSCRIBERS_SLEEP_EVERY_MS, run: async () => this.known.sleep() }),
    new PeriodicTask({ everyMs: FORGET_TOPICS_EVERY_MS, run: async () => this.forgetTopics() }),
  ];
  private stopListening = (): void => undefined;
  private failureShares: FailureShares = new Map();
  private stopped = false;
  private polling = false;
  private nextPoll: NodeJS.Timeout | undefined;
  /** Counts against `wakesPerSecond`. */
  private woken = 0;
  private clockWas = -Infinity;
  /** `wanted` visits all topics, so changes that arrive together share one call. */
  private readonly resubscribe = coalesced(() => this.group?.subscribe(...this.wanted()));
  /** Whether the last poll succeeded. This shows an outage while there is nothing to write. */
  private storeResponds = true;
  /** Operations whose retries all lanes of this process know. */
  private retried: ReadonlySet<string> = new Set();
  /** The floors that were last committed to Kafka. See `mirrorFloors`. */
  private readonly mirrored = new WeakMap<PartitionOwner, number>();

  constructor(private readonly options: DeliveryEngineOptions) {
    const { store, eventLog, log } = options;
    this.limits = options.limits ?? defaultDeliveryLimits;
    const { kind } = options;
    this.known = new KnownSubscriptions(kind.isPulled, (state) =>
      kind.createSubscriber(state, this.services),
    );
    this.checkpointers = new Checkpointers({
      ...options,
      onFenced: (owner) => this.onFenced(owner),
      giveUp: (owner, pauseMs) => this.acquireAgain(owner, pauseMs),
    });
    this.acquisitions = new Acquisitions(
      {
        eventLog,
        store,
        commit: (offsets) => this.proveMembership(offsets),
        knows: (uid, topic) => this.topicOf(topic).has(uid),
        own: (ownership) => this.own(ownership),
      },
      this.limits.acquire,
    );
    this.services = {
      clock: options.clock,
      bulk: new BulkPace(options.clock),
      decoder: options.decoder,
      decodingListener: options.decodingListener,
      buckets: options.buckets,
      delayedRows: options.delayedRows,
      readRetriesAgain: () => void (this.retried = new Set()),
      records: new RecordLoader(store, eventLog),
      log,
      partitionCount: partitionCounts(eventLog, options.clock, log),
      assignedOf: (topic) => this.assigned.of(topic),
      ownedOf: (topic) => this.ownedOf(topic),
      acquiredAt: (topic) => this.acquiredAt.get(topic),
      maxPending: this.limits.maxPending,
      failureShareOf: (uid) => this.failureShares.get(uid),
      saves: () => this.checkpointers.healthy && this.storeResponds,
      save: (partitions) => this.save(partitions),
    };
  }

  /** Running attempts. */
  get inFlight(): number {
    let count = 0;
    for (const { busy } of this.known.subscribers) count += busy;
    return count;
  }

  /** Owned partitions, and the events read in them beyond the stored floors. */
  get owned(): { readonly partitions: number; readonly beyondFloor: number } {
    let beyondFloor = 0;
    for (const owner of this.owners.values()) beyondFloor += owner.beyondFloor;
    return { partitions: this.owners.size, beyondFloor };
  }

  /** The engine's present problem; undefined: none. */
  get error(): string | undefined {
    if (!this.checkpointers.healthy) return 'Delivery progress cannot be saved.';
    return this.group?.error?.message;
  }

  /** The partitions whose new events this process should deliver, but does not. */
  get unserved(): readonly UnservedPartition[] {
    if (!this.isMember()) return outsideGroup(this.wantedTopics(), this.options.eventLog);
    const owned = Array.from(this.owners.values(), ({ name, unservedReason: reason }) => ({
      ...name,
      reason,
    }));
    return [...owned, ...this.acquisitions.unserved].flatMap((each) => {
      const reason = this.checkpointers.troubleOf(each) ?? each.reason;
      return reason === undefined ? [] : [{ ...each, reason }];
    });
  }

  subscriber(uid: string): Subscriber | undefined {
    return this.known.get(uid)?.subscriber;
  }

  /** The subscribers that are awake. */
  get allSubscribers(): Iterable<Subscriber> {
    return this.known.subscribers;
  }

  /** Whether a partition of the topic is assigned to this process. It may not be acquired yet. */
  isAssigned(topic: string): boolean {
    return this.assigned.of(topic).length > 0 && this.isMember();
  }

  /** Loads the subscriptions. The engine then joins the group in the background. */
  async start(): Promise<void> {
    const { subscriptions, eventLog, groupId } = this.options;
    this.stopListening = subscriptions.onChange((uid, state) => this.onChange(uid, state));
    const add = (state: SubscriptionState): void => this.onChange(state.uid, state);
    await forEachYielding(subscriptions.values(), add, () => this.stopped);
    if (this.stopped) return;
    const [topics, together] = this.wanted();
    this.group = eventLog.joinGroup({ groupId, listener: this, topics, together });
    this.followClock();
    for (const task of this.tasks) task.start();
  }

  /** Hands all partitions back: waits for running attempts, saves the floors, leaves the group. */
  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    this.stopListening();
    this.acquisitions.stop();
    for (const task of this.tasks) void task.stop();
    await this.group?.leave();
    this.checkpointers.stop();
    for (const subscriber of this.known.subscribers) subscriber.end();
  }

  /** Keeps the new events of these subscriptions or tenants in the log, and lets all others go on. */
  useFailureShares(shares: FailureShares): void {
    const before = this.failureShares;
    this.failureShares = shares;
    for (const uid of new Set([...before.keys(), ...shares.keys()]))
      for (const topic of this.known.get(uid)?.topics ?? [])
        for (const { lanes } of this.ownersOf(topic)) lanes.ifAwake(uid)?.progressed();
  }

  /** Lets leases and retries go on if the clock has gone back since the last call. */
  followClock(): void {
    const now = this.options.clock.now().getTime();
    if (now < this.clockWas) for (const each of this.known.subscribers) each.followClock(now);
    this.clockWas = now;
  }

  /** Polls for requested redrives, retries and seeks now, instead of at the next interval. */
  wake(): void {
    void this.pollRequests();
  }

  /** Writes a checkpoint now if it would store the end of one of these events. Never rejects. */
  async saveResults(events: readonly StatusAddress[]): Promise<void> {
    const { checkpointers } = this;
    const writes = events.map((event) => {
      const owner = this.owners.get(nameOf(event));
      const isDue = owner?.lanes.ifAwake(event.subscriptionUid)?.savesEnd(event.offset);
      if (!checkpointers.healthy) return undefined;
      // A running checkpoint may have collected an end before anybody waited for it.
      return isDue ? checkpointers.save(owner) : checkpointers.underWay(owner);
    });
    await Promise.all(writes);
  }

  /** Drops all that the owners remember, and loads it again: the store has lost commits. */
  startOver(): void {
    const names = this.ownedNames().filter((name) => this.assigned.has(name));
    for (const owner of this.owners.values()) this.disown(owner);
    void this.acquisitions.acquire(names);
  }

  onAssigned(partitions: readonly TopicPartition[]): void {
    // A handover that took too long may have left a `PartitionOwner` behind. Drop that owner first.
    this.onLost(partitions);
    for (const partition of partitions) this.assigned.add(partition);
    void this.acquisitions.acquire(partitions);
  }

  async onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    const owners = partitions.flatMap((each) => this.owners.get(nameOf(each)) ?? []);
    for (const partition of partitions) this.unassign(partition);
    await finishAttempts(owners, this.options.clock, this.limits.handOverMs);
    const waking = this.known.subscribers.filter(({ wakesForHandOver }) => wakesForHandOver);
    await forEachYielding(waking, ({ state }) => {
      for (const { lanes } of owners) lanes.wake(state.uid);
    });
    for (const owner of owners) owner.separateLanes();
    const reports = this.known.subscribers.flatMap((each) => each.beforeHandOver?.() ?? []);
    // Two checkpoints are needed, because the floor passes a row only after the row is stored.
    const saveTwice = async (owner: PartitionOwner) =>
      (await this.checkpointers.save(owner)) && this.checkpointers.save(owner);
    // `beforeHandOver` also changes the partitions that stay.
    const saved = [...this.owners.values()].filter(
      ({ name }) => !this.assigned.has(name) || this.checkpointers.troubleOf(name) === undefined,
    );
    await Promise.all(saved.map(saveTwice));
    await Promise.all(reports);
    await this.mirrorFloors();
    await forEachYielding(owners, (owner) => this.disown(owner));
  }

  onLost(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) {
      this.unassign(partition);
      const owner = this.owners.get(nameOf(partition));
      if (owner !== undefined) this.disown(owner);
    }
  }

  private async save(partitions: readonly PartitionName[]): Promise<boolean> {
    const saves = partitions.map((name) => this.checkpointers.save(this.owners.get(nameOf(name))));
    return (await Promise.all(saves)).every(Boolean);
  }

  private unassign(partition: TopicPartition): void {
    this.checkpointers.forget(partition);
    this.assigned.delete(partition);
    this.acquisitions.cancel(partition);
  }

  private wantedTopics(): readonly string[] {
    return [...this.topics].flatMap(([name, { size }]) => (size > 0 ? [name] : [])).sort();
  }

  private wanted(): Parameters<PartitionGroup['subscribe']> {
    return [this.wantedTopics(), this.known.topicsTogether];
  }

  private onChange(uid: string, changed: SubscriptionState | undefined): void {
    const state = changed?.status === 'broken' ? undefined : changed;
    const known = this.known.get(uid);
    for (const topic of known?.topics ?? []) {
      if (!state || !readTopics(state).includes(topic))
        this.leave(known!, topic, state !== undefined);
      else for (const { lanes } of this.ownersOf(topic)) lanes.willChange(state, known!.state);
    }
    if (state !== undefined) this.joinTopics(this.known.put(state));
    else if (known !== undefined) this.known.delete(known);
    this.resubscribe();
  }

  private joinTopics(known: KnownSubscription): void {
    for (const topic of known.topics) {
      const isNew = !this.topicOf(topic).has(known.state.uid);
      const owners = this.ownersOf(topic);
      if (isNew) for (const { lanes } of owners) lanes.expect(known.state.uid);
      this.topicOf(topic).put(known);
      for (const { lanes } of owners) {
        if (isNew) lanes.add(known);
        else lanes.wakeInTurn(known);
      }
      if (isNew) this.retried = new Set();
    }
  }

  private leave(known: KnownSubscription, topic: string, mayReturn: boolean): void {
    this.topics.get(topic)?.delete(known);
    for (const owner of this.ownersOf(topic)) {
      owner.remove(known.state.uid);
      if (mayReturn) owner.lanes.left.add(known.state.uid);
    }
  }

  private async sleepAndWake(): Promise<void> {
    const now = this.options.clock.monotonicMs();
    await forEachYielding(this.owners.values(), ({ lanes }) => lanes.sleep(now));
    this.known.trim(MOST_SUBSCRIBERS);
    this.woken = 0;
    for (const { lanes } of this.owners.values())
      await forEachYielding(lanes.toWake(), (uid) => lanes.wake(uid));
  }

  /** Frees what is left of the topics without a subscription, an assigned partition or an owner. */
  private forgetTopics(): void {
    const unused = [...new Set([...this.topics.keys(), ...this.ownersByTopic.keys()])].filter(
      (topic) =>
        !this.topics.get(topic)?.size &&
        !this.ownersByTopic.get(topic)?.size &&
        this.assigned.of(topic).length === 0,
    );
    for (const topic of unused) {
      for (const map of [this.topics, this.ownersByTopic, this.acquiredAt]) map.delete(topic);
      this.options.store.forget(topic);
    }
  }

  private ownersOf(topic: string): readonly PartitionOwner[] {
    return [...this.ownedOf(topic).values()];
  }

  private ownedOf(topic: string): Map<number, PartitionOwner> {
    let owned = this.ownersByTopic.get(topic);
    if (owned === undefined) this.ownersByTopic.set(topic, (owned = new Map()));
    return owned;
  }

  private async proveMembership(offsets: Parameters<PartitionGroup['commit']>[0]): Promise<void> {
    if (this.group === undefined) throw new Error('The group is not joined.');
    await this.group.commit(offsets);
  }

  private async own(ownership: Ownership): Promise<void> {
    const { eventLog, clock, log } = this.options;
    const owner = new PartitionOwner(ownership, {
      eventLog,
      clock,
      log,
      bulk: this.services.bulk,
      decoder: this.services.decoder,
      laneLimits: this.limits.lane,
      lookAhead: this.options.lookAhead,
      windowLimits: this.checkpointers.windowOf(ownership.name, this.limits.window),
      mayDeliver: () => this.isMember(),
      mayWake: () => (this.woken += 1) <= this.limits.wakesPerSecond,
      subscribers: this.topicOf(ownership.name.topic),
      onLogLost: (lost) => this.acquireAgain(lost),
      onChange: (changed) => this.checkpointers.add(changed),
    });
    this.checkpointers.acquired(owner);
    this.acquiredAt.set(owner.name.topic, clock.monotonicMs());
    this.owners.set(nameOf(owner.name), owner);
    this.ownedOf(owner.name.topic).set(owner.name.partition, owner);
    try {
      await owner.start();
    } catch (error) {
      log.warn(`Starting ${nameOf(owner.name)} failed, will retry: ${String(error)}`);
      this.acquireAgain(owner);
    }
    this.retried = new Set();
  }

  private topicOf(name: string): TopicSubscribers {
    let topic = this.topics.get(name);
    if (topic === undefined) this.topics.set(name, (topic = new TopicSubscribers()));
    return topic;
  }

  private isMember(): boolean {
    return isSurelyMember(this.group, this.options.clock.monotonicMs());
  }

  private disown(owner: PartitionOwner): void {
    owner.drop();
    for (const each of this.known.subscribers)
      if (each.topics.has(owner.name.topic)) each.partitionLost(owner.name.topic);
    this.checkpointers.remove(owner);
    if (this.owners.get(nameOf(owner.name)) !== owner) return;
    this.owners.delete(nameOf(owner.name));
    this.ownedOf(owner.name.topic).delete(owner.name.partition);
  }

  private onFenced(owner: PartitionOwner): void {
    if (this.owners.get(nameOf(owner.name)) !== owner) return;
    const { topic, partition } = owner.name;
    this.options.log.warn(
      `Another process has acquired ${topic}/${partition}, or its last checkpoint is lost`,
    );
    this.acquireAgain(owner);
  }

  /** Releases the partition. If it is still assigned to this process, it is acquired again. */
  private acquireAgain(owner: PartitionOwner, afterMs = this.limits.acquire.retryMs): void {
    const { name } = owner;
    const isPresent = this.owners.get(nameOf(name)) === owner;
    this.disown(owner);
    if (isPresent && this.assigned.has(name)) void this.acquisitions.acquire([name], afterMs);
  }

  /** Commits the stored floors for tools that show lag. Millrace does not read them back. */
  private async mirrorFloors(): Promise<void> {
    const moved = [...this.owners.values()].flatMap((owner) => {
      const { name, floor: offset } = owner;
      return this.mirrored.get(owner) === offset
        ? []
        : [{ owner, offset, committed: { ...name, offset } }];
    });
    if (moved.length === 0) return;
    try {
      await this.group?.commit(moved.map(({ committed }) => committed));
      for (const { owner, offset } of moved) this.mirrored.set(owner, offset);
    } catch (error) {
      this.options.log.log(`Floors cannot be committed to Kafka: ${String(error)}`);
    }
  }

  /** Polls for what users requested. */
  private async pollRequests(): Promise<void> {
    if (this.owners.size === 0 || this.polling) return;
    this.polling = true;
    try {
      const hasRequests = await this.options.store.hasRequests().catch((error: unknown) => {
        this.storeResponds = false;
        throw error;
      });
      this.storeResponds = true;
      if (hasRequests) await this.checkpointers.between((isFree) => this.takeManualRetries(isFree));
      if (hasRequests) await this.takeSeeks();
      if (hasRequests) await this.takeRetries();
      else this.retried = new Set();
    } catch (error) {
      if (this.checkpointers.healthy) {
        this.options.log.warn(
          `Requested redrives, retries and seeks cannot be read: ${String(error)}`,
        );
      }
    } finally {
      this.polling = false;
    }
  }

  private ownedNames(): readonly PartitionName[] {
    return [...this.owners.values()].map(({ name }) => name);
  }

  private async takeManualRetries(isFree: (name: PartitionName) => boolean): Promise<void> {
    const free = this.ownedNames().filter(isFree);
    const manualRetries = await this.options.store.takeManualRetries(free, (uid, names) =>
      this.manualRetryRoom(uid, names),
    );
    for (const [name, found] of groupBy(manualRetries, nameOf))
      this.owners.get(name)?.addManualRetry(found);
    if (manualRetries.length === 0) return;
    this.retried = new Set();
    this.pollSoon();
  }

  private manualRetryRoom(uid: string, names: readonly PartitionName[]): readonly number[] {
    const lanes = names.map((name) => this.owners.get(nameOf(name))?.lanes.wake(uid));
    const room = lanes.find(Boolean)?.subscriber.delayed.makeRoomForManualRetries() ?? 0;
    return lanes.map((lane) => (lane ? Math.ceil(room / lanes.length) : 0));
  }

  private pollSoon(): void {
    clearTimeout(this.nextPoll);
    this.nextPoll = setTimeout(() => this.wake(), POLL_AGAIN_MS).unref();
  }

  /** Moves lanes one by one, so that checkpoints need not wait for all of them. */
  private async takeSeeks(): Promise<void> {
    const seeks = await this.options.store.seeks(this.ownedNames());
    const again: StoredSeek[] = [];
    for (const seek of seeks) {
      await this.checkpointers.between(async (isFree) => {
        if (isFree(seek) && (await this.seek(seek))) again.push(seek);
      });
    }
    if (again.length === 0) return;
    // A seek waits until the lane's changes are stored. Frequent polls could delay that checkpoint.
    await this.save(again);
    this.pollSoon();
  }

  /** @returns whether to try again soon */
  private async seek(seek: StoredSeek): Promise<boolean> {
    const owner = this.owners.get(nameOf(seek));
    if (owner === undefined) return false;
    try {
      if (await owner.seek(seek, this.options.store)) return true;
    } catch (error) {
      this.acquireAgain(owner);
      throw error;
    }
    this.retried = new Set();
    return false;
  }

  /** Passes requested retries to the lanes. A lane added meanwhile gets them at the next poll. */
  private async takeRetries(): Promise<void> {
    const { store } = this.options;
    const known = this.retried;
    const names = this.ownedNames();
    const present = await store.retryOperations(names);
    const unknown = present.filter((id) => !known.has(id));
    const retries = unknown.length === 0 ? [] : await store.requestedRetries(unknown, names);
    for (const [name, found] of groupBy(retries, nameOf)) this.owners.get(name)?.retryNow(found);
    if (this.retried === known) this.retried = new Set(present);
  }
}
