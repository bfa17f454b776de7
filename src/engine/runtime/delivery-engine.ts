import type { EventLog, PartitionGroup, PartitionGroupListener } from '#kafka/client/event-log.js';
import { isSurelyMember } from '#kafka/client/group/is-surely-member.js';
import type { StatusAddress } from '#kafka/contracts/status-requests.js';
import { outsideGroup, type UnservedPartition } from '#kits/subscriptions/domain/unserved.js';
import type { AwaitedEvents } from '#kits/subscriptions/waits/awaited-events.js';
import { coalesced } from '#lib/async/coalesced.js';
import { forEachYielding } from '#lib/async/for-each-yielding.js';
import { PeriodicTask } from '#lib/async/periodic-task.js';
import type { Quota } from '#lib/quota/quota.js';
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
import type { DecodingServices } from './decoding.js';
import { finishAttempts } from './finish-attempts.js';
import { KnownSubscriptions, type KnownSubscription } from './known-subscriptions.js';
import { partitionCounts } from './partition-counts.js';
import { PartitionOwner, type Ownership } from './partition-owner.js';
import type { DeliveryLog, SubscriptionSource, RecordJudge } from './ports.js';
import { RecordLoader } from './record-loader.js';
import type { DeliveryKind, Subscriber, SubscriberServices } from './subscriber.js';
import { TopicSubscribers } from './topic-subscribers.js';

/** Tuning limits of one `DeliveryEngine`. */
export interface DeliveryLimits {
  readonly maxPending: number;
  readonly lane: LaneLimits;
  /** Limits how far the live reader may read beyond a partition's stored floor. */
  readonly window: WindowLimits;
  /** How long the handover of a partition waits for running attempts. */
  readonly handOverMs: number;
  readonly acquire: AcquireLimits;
  /**
   * How many lanes may be built per second because subscriptions were added or changed. A lane that
   * is needed for a newly read event is built at once, regardless of this limit.
   */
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
export interface DeliveryEngineOptions extends DecodingServices {
  readonly groupId: string;
  readonly eventLog: EventLog;
  readonly store: CheckpointStore;
  readonly delayedRows: SubscriberServices['delayedRows'];
  readonly buckets: SubscriberServices['buckets'];
  readonly subscriptions: SubscriptionSource;
  readonly kind: DeliveryKind;
  readonly log: DeliveryLog;
  readonly limits?: DeliveryLimits;
  readonly lookAhead: Quota;
  readonly awaited?: AwaitedEvents;
  readonly schemas?: RecordJudge;
}

const COMMIT_EVERY_MS = 5_000;
const POLL_EVERY_MS = 1_000;
/**
 * The shorter poll interval while a seek waits for a lane's attempts to end, or while more manual
 * retries may be waiting to be loaded.
 */
const POLL_AGAIN_MS = 100;
const CLOCK_EVERY_MS = 1_000;
const LANES_SLEEP_EVERY_MS = 1_000;
/**
 * How often idle subscribers are evicted from memory. They stay longer than their lanes, so that a
 * short lull in events does not reset the concurrency limit that they have learned.
 */
const SUBSCRIBERS_SLEEP_EVERY_MS = 15_000;
const FORGET_TOPICS_EVERY_MS = 5_000;
/**
 * While more subscribers than this are in memory, idle ones are evicted as soon as their last lane
 * is. Each takes about 10 kB.
 */
const MOST_SUBSCRIBERS = 2_000;

/**
 * Delivers events to the subscriptions of one delivery kind (webhooks or queues) in one process: at
 * least once, in the order of their keys if requested, and to each subscription at its own pace. A
 * Kafka consumer group distributes the partitions among processes. The engine acquires each
 * assigned partition and runs a `PartitionOwner` for it. That owner reads the partition once and
 * feeds its lanes (a lane is one subscription in one partition). The delivery kind supplies the
 * `Subscriber`s, which get the events to their receivers.
 *
 * The engine must never lose an event: every undelivered event lies at or after a stored offset, or
 * has a pending record (a row in `pending_records`). So it can always recover from a doubt by
 * dropping a partition's state in memory and acquiring the partition again, which at worst repeats
 * deliveries. It delivers only while it is sure to be a member of the group.
 *
 * Progress is stored in Postgres, in periodic checkpoints, because a committed Kafka offset cannot
 * say that one event has failed while later ones have succeeded. Each acquisition raises the
 * partition's owner epoch, which makes Postgres reject the checkpoints of former owners.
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
  /** How many lanes have asked to be built in this second. Compared with `wakesPerSecond`. */
  private woken = 0;
  private clockWas = -Infinity;
  /**
   * Updates the group's topics. `wanted` visits all topics, so changes that arrive together share
   * one call.
   */
  private readonly resubscribe = coalesced(() => this.group?.subscribe(...this.wanted()));
  /**
   * Whether the last poll of the store succeeded. This reveals an outage even while there are no
   * checkpoints to write.
   */
  private storeResponds = true;
  /**
   * The ids of the retry operations whose requested retries have been passed to this process's
   * lanes. Clearing the set makes the next poll read them all again.
   */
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
      schemas: options.schemas,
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

  /** The number of running attempts. */
  get inFlight(): number {
    let count = 0;
    for (const { busy } of this.known.subscribers) count += busy;
    return count;
  }

  /**
   * For metrics: how many partitions this process owns, and how many events it has read beyond
   * their stored floors. A floor is the lowest offset of a partition that is not settled.
   */
  get owned(): { readonly partitions: number; readonly beyondFloor: number } {
    let beyondFloor = 0;
    for (const owner of this.owners.values()) beyondFloor += owner.beyondFloor;
    return { partitions: this.owners.size, beyondFloor };
  }

  /**
   * The engine's current problem with the store or the consumer group, which makes the process
   * unready in `/readyz`. Undefined if there is none.
   */
  get error(): string | undefined {
    if (!this.checkpointers.healthy) return 'Delivery progress cannot be saved.';
    return this.group?.error?.message;
  }

  /**
   * The partitions whose new events this process should deliver, but does not, each with the
   * reason. The log lists them, and `/readyz` and a metric count them.
   */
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

  /** The subscribers that are in memory. Idle ones are evicted, and are not included. */
  get allSubscribers(): Iterable<Subscriber> {
    return this.known.subscribers;
  }

  /**
   * Whether a partition of the topic is assigned to this process, even if it is not acquired yet.
   * Only then does this process serve the topic's queues itself.
   */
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

  /**
   * Hands all partitions back: waits for running attempts, saves progress, and leaves the group.
   */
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

  /**
   * Tells the engine which subscriptions or tenants are using up their share of the storage for
   * failed events. Where a share is full, new events stay in the log. All others are delivered as
   * usual.
   */
  useFailureShares(shares: FailureShares): void {
    const before = this.failureShares;
    this.failureShares = shares;
    for (const uid of new Set([...before.keys(), ...shares.keys()]))
      for (const topic of this.known.get(uid)?.topics ?? [])
        for (const { lanes } of this.ownersOf(topic)) lanes.ifAwake(uid)?.progressed();
  }

  /**
   * Adjusts leases and retries if the wall clock has gone back since the last call, so that they do
   * not wait too long.
   */
  followClock(): void {
    const now = this.options.clock.now().getTime();
    if (now < this.clockWas) for (const each of this.known.subscribers) each.followClock(now);
    this.clockWas = now;
  }

  /** Polls for manual retries, requested retries and seeks now, instead of at the next interval. */
  wake(): void {
    void this.pollRequests();
  }

  /**
   * Writes a checkpoint now if one of these events has finished and its result is not stored yet. A
   * request for the events' status reads Postgres, and would otherwise not see those results until
   * the next regular checkpoint. Never rejects.
   */
  async saveResults(events: readonly StatusAddress[]): Promise<void> {
    const { checkpointers } = this;
    const writes = events.map((event) => {
      const owner = this.owners.get(nameOf(event));
      const isDue = owner?.lanes.ifAwake(event.subscriptionUid)?.savesEnd(event.offset);
      if (!checkpointers.healthy) return undefined;
      // A running checkpoint may already contain the event's result, so wait for that checkpoint.
      return isDue ? checkpointers.save(owner) : checkpointers.underWay(owner);
    });
    await Promise.all(writes);
  }

  /**
   * Drops the in-memory state of all owned partitions, and loads it again. Call this when the store
   * has lost commits, as in a database failover.
   */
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
    // Two checkpoints are needed: the floor moves past an event with a pending record only after
    // the checkpoint that stores this record is confirmed.
    const saveTwice = async (owner: PartitionOwner) =>
      (await this.checkpointers.save(owner)) && this.checkpointers.save(owner);
    // `beforeHandOver` also changes the partitions that stay in this process, so save those too,
    // unless their checkpoints have been failing.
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

  /** Frees the memory of topics that have no subscription, assigned partition or owner left. */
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
    return this.ownersByTopic.getOrInsertComputed(topic, () => new Map());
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
    return this.topics.getOrInsertComputed(name, () => new TopicSubscribers());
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

  /** Drops the owner. If its partition is still assigned to this process, it is acquired again. */
  private acquireAgain(owner: PartitionOwner, afterMs = this.limits.acquire.retryMs): void {
    const { name } = owner;
    const isPresent = this.owners.get(nameOf(name)) === owner;
    this.disown(owner);
    if (isPresent && this.assigned.has(name)) void this.acquisitions.acquire([name], afterMs);
  }

  /**
   * Commits the stored floors to Kafka, for tools that show consumer lag. Millrace does not read
   * them back.
   */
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

  /**
   * Polls the store for what users have requested: manual retries of dead letters, seeks, and
   * immediate retries of waiting events.
   */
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
        this.options.log.warn(`Requested retries and seeks cannot be read: ${String(error)}`);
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
    for (const [name, found] of Map.groupBy(manualRetries, nameOf))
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

  /** Applies the requested seeks one lane at a time, so that checkpoints can run between them. */
  private async takeSeeks(): Promise<void> {
    const seeks = await this.options.store.seeks(this.ownedNames());
    const again: StoredSeek[] = [];
    for (const seek of seeks) {
      await this.checkpointers.between(async (isFree) => {
        if (isFree(seek) && (await this.seek(seek))) again.push(seek);
      });
    }
    if (again.length === 0) return;
    // A seek cannot proceed until the lane's changes are stored. Store them now, because each poll
    // holds off checkpoints, and frequent polls could keep delaying that write.
    await this.save(again);
    this.pollSoon();
  }

  /**
   * Applies a seek to its lane.
   * @returns whether the seek is unfinished and should be tried again soon
   */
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

  /**
   * Reads users' requests to retry waiting events now, and passes the new ones to the lanes. If a
   * lane is added meanwhile, `retried` is replaced, and the next poll reads all requests again.
   */
  private async takeRetries(): Promise<void> {
    const { store } = this.options;
    const known = this.retried;
    const names = this.ownedNames();
    const present = await store.retryOperations(names);
    const unknown = present.filter((id) => !known.has(id));
    const retries = unknown.length === 0 ? [] : await store.requestedRetries(unknown, names);
    for (const [name, found] of Map.groupBy(retries, nameOf))
      this.owners.get(name)?.retryNow(found);
    if (this.retried === known) this.retried = new Set(present);
  }
}
