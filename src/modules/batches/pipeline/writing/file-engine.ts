import { isDeepStrictEqual } from 'node:util';

import type { EventLog, PartitionGroup, PartitionGroupListener } from '#kafka/client/event-log.js';
import { isSurelyMember } from '#kafka/client/group/is-surely-member.js';
import { outsideGroup, type UnservedPartition } from '#kits/subscriptions/domain/unserved.js';
import { coalesced } from '#lib/async/coalesced.js';
import { forEachYielding } from '#lib/async/for-each-yielding.js';
import { Semaphore } from '#lib/async/semaphore.js';
import { throttledWarning } from '#lib/logging/throttled-warning.js';
import { partitionName } from '#model/log/cluster-info.js';
import type { TopicPartition } from '#model/log/log-record.js';
import type { Destinations } from '../../domain/ports.js';
import { PartitionWriter } from './partition-writer.js';
import type { BatchSubscription, WriterServices } from './writer-ports.js';

/** The writers of one definition of a subscription in this process. */
class SubscriptionWriters {
  private readonly writers = new Map<number, PartitionWriter>();

  /** @param after the end of the writers of the former definition */
  constructor(
    readonly services: WriterServices,
    private readonly after: Promise<unknown> | undefined,
  ) {}

  /** Whether these writers follow this definition. States are published again now and then. */
  follow(subscription: BatchSubscription, decodes: boolean): boolean {
    return (
      decodes === this.services.decodes &&
      isDeepStrictEqual(subscription, this.services.subscription)
    );
  }

  get(partition: number): PartitionWriter | undefined {
    return this.writers.get(partition);
  }

  /** Starts a writer, unless the subscription is paused. */
  start(partition: number): void {
    if (this.services.subscription.status !== 'active' || this.writers.has(partition)) return;
    this.writers.set(partition, new PartitionWriter(this.services, partition, this.after));
  }

  async stop(partition: number): Promise<void> {
    const writer = this.writers.get(partition);
    this.writers.delete(partition);
    await writer?.stop();
  }

  async stopAll(): Promise<void> {
    await Promise.all([this.after, ...[...this.writers.keys()].map((each) => this.stop(each))]);
  }
}

/** With more, fetched records live long enough to reach the old generation: two cost 40 MB more. */
const READERS_PER_SUBSCRIPTION = 1;
const ACQUIRED_AT_ONCE = 16;

/** Dependencies of the engine. */
export interface FileEngineOptions extends Omit<
  WriterServices,
  'subscription' | 'decodes' | 'destination' | 'semaphore' | 'acquiring' | 'isMember'
> {
  readonly groupId: string;
  readonly eventLog: EventLog;
  readonly destinations: Destinations;
  /** Whether a subscription gets decoded events now. After a change, `put` it again. */
  decodes(subscription: BatchSubscription): boolean;
}

interface Assigned extends TopicPartition {
  /** The floor that Kafka has. */
  mirrored?: number;
}

/** Runs a writer for each batch subscription in each partition that the group assigns to it. */
export class FileEngine implements PartitionGroupListener {
  private readonly subscriptions = new Map<string, SubscriptionWriters>();
  private readonly assigned = new Map<string, Assigned>();
  private readonly group: PartitionGroup;
  private stopped = false;
  private readonly acquiring = new Semaphore(ACQUIRED_AT_ONCE);
  private readonly resubscribe = coalesced(() => this.group.subscribe(this.topics));

  constructor(private readonly options: FileEngineOptions) {
    this.group = options.eventLog.joinGroup({ groupId: options.groupId, listener: this });
  }

  /** Whether this process has no partition. */
  get isIdle(): boolean {
    return this.assigned.size === 0;
  }

  /** The engine's present problem; undefined: none. */
  get error(): string | undefined {
    return this.group.error?.message;
  }

  /** The partitions that some of their writers have not acquired, or cannot read. */
  get unserved(): readonly UnservedPartition[] {
    const { clock, eventLog } = this.options;
    if (!isSurelyMember(this.group, clock.monotonicMs()))
      return outsideGroup(this.topics, eventLog);
    const byTopic = Map.groupBy(
      this.subscriptions.values(),
      (each) => each.services.subscription.topic,
    );
    return [...this.assigned.values()].flatMap(({ topic, partition }) => {
      const writers = byTopic.get(topic)?.flatMap((each) => each.get(partition) ?? []) ?? [];
      const error = writers.find(({ readError }) => readError)?.readError;
      if (error) return [{ topic, partition, reason: `reading fails: ${error}` }];
      const started = writers.filter(({ floor }) => floor !== undefined).length;
      const reason = `${started} of ${writers.length} subscriptions started`;
      return started < writers.length ? [{ topic, partition, reason }] : [];
    });
  }

  /** Active subscriptions whose first partition is here. Their markers are this process's work. */
  get led(): readonly WriterServices[] {
    return [...this.subscriptions.values()].flatMap((each) => (each.get(0) ? each.services : []));
  }

  writer(subscriptionUid: string, partition: number): PartitionWriter | undefined {
    return this.subscriptions.get(subscriptionUid)?.get(partition);
  }

  /** Follows a new definition from the stored progress on; undefined: it was deleted. */
  put(uid: string, subscription: BatchSubscription | undefined): void {
    const former = this.subscriptions.get(uid);
    if (
      subscription !== undefined &&
      former?.follow(subscription, this.options.decodes(subscription))
    )
      return;
    const stopped = former?.stopAll();
    this.subscriptions.delete(uid);
    if (subscription !== undefined && subscription.status !== 'broken') {
      const writers = new SubscriptionWriters(this.servicesOf(subscription), stopped);
      this.subscriptions.set(uid, writers);
      for (const { topic, partition } of this.assigned.values())
        if (topic === subscription.topic) writers.start(partition);
    }
    this.resubscribe();
  }

  /** Makes each writer acquire its partition again: the store has lost commits. */
  startOver(): void {
    for (const assigned of this.assigned.values())
      for (const writers of this.on(assigned))
        writers.get(assigned.partition)?.notice({ epoch: Infinity, flushes: [] });
  }

  /** Hands all partitions back and leaves the group. */
  async stop(): Promise<void> {
    this.stopped = true;
    await Promise.all([...this.subscriptions.values()].map((each) => each.stopAll()));
    this.subscriptions.clear();
    await this.group.leave();
  }

  /**
   * Commits the lowest floor of each partition for tools that show lag. Nobody reads it back.
   * @throws LogError
   */
  async mirrorFloors(): Promise<void> {
    const moved = [...this.assigned.values()].flatMap((assigned) => {
      const floors = this.on(assigned).flatMap((each) => each.get(assigned.partition)?.floor ?? []);
      const offset = Math.min(...floors);
      return floors.length === 0 || offset === assigned.mirrored ? [] : { assigned, offset };
    });
    if (moved.length === 0) return;
    await this.group.commit(moved.map(({ assigned, offset }) => ({ ...assigned, offset })));
    for (const { assigned, offset } of moved) assigned.mirrored = offset;
  }

  onAssigned(partitions: readonly TopicPartition[]): Promise<void> {
    return forEachYielding(
      partitions,
      (given) => {
        this.assigned.set(partitionName(given), { ...given });
        for (const writers of this.on(given)) writers.start(given.partition);
      },
      () => this.stopped,
    );
  }

  async onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    for (const taken of partitions) this.assigned.delete(partitionName(taken));
    await Promise.all(
      partitions.flatMap((taken) => this.on(taken).map((each) => each.stop(taken.partition))),
    );
  }

  onLost(partitions: readonly TopicPartition[]): void {
    void this.onRevoked(partitions);
  }

  private get topics(): readonly string[] {
    const all = [...this.subscriptions.values()];
    return [...new Set(all.map(({ services }) => services.subscription.topic))];
  }

  private on({ topic }: TopicPartition): readonly SubscriptionWriters[] {
    const all = [...this.subscriptions.values()];
    return all.filter(({ services }) => services.subscription.topic === topic);
  }

  private servicesOf(subscription: BatchSubscription): WriterServices {
    const { destinations, clock } = this.options;
    const warn = throttledWarning(this.options, clock);
    return {
      ...this.options,
      subscription,
      decodes: this.options.decodes(subscription),
      destination: destinations.open(subscription, subscription.settings.files),
      semaphore: new Semaphore(READERS_PER_SUBSCRIPTION),
      acquiring: this.acquiring,
      isMember: () => isSurelyMember(this.group, clock.monotonicMs()),
      // All partitions usually fail together, and again at each retry.
      warn: (message) => warn(`Subscription ${subscription.id}: ${message}`),
    };
  }
}
