import { Inject, Injectable, Logger } from '@nestjs/common';

import type { TopicDescription } from '#kafka/client/event-log.js';
import { PeriodicTask } from '#lib/async/periodic-task.js';
import { FailoverWatch } from '#lib/database/failover/failover-watch.js';
import { newUid } from '#lib/entities/ids.js';
import { CLOCK, type Clock } from '#lib/time/clock.js';
import { InstanceStore } from '../persistence/instance.store.js';
import { LeaseStore, type Coordination } from '../persistence/lease.store.js';
import { LeaseProof } from './lease-proof.js';
import type { Reader } from './reader.js';
import { STREAM_LIMITS, type StreamLimits } from './stream-limits.js';
import { TopicWatch } from './topic-watch.js';

/**
 * This process's readers of one subscription. Coordinations run one after the other. Requests that
 * come while one runs are combined into the next one.
 */
class ReaderGroup {
  /** Generation of the last coordination. If the database has another one, coordinate again. */
  generation = -1;
  private readonly readers = new Map<string, Reader>();
  private readonly adopting = new Set<string>();
  private asked = 0;
  private done = 0;
  private running: Promise<void> | undefined;

  constructor(
    readonly subscriptionUid: string,
    readonly topic: string,
    private readonly instanceId: string,
    private readonly store: LeaseStore,
    private partitions: readonly number[],
  ) {}

  /** Whether changes are not in the database yet. */
  get dirty(): boolean {
    return this.done < this.asked;
  }

  get empty(): boolean {
    return this.readers.size === 0;
  }

  has(reader: Reader): boolean {
    return this.readers.get(reader.id) === reader;
  }

  /** @param adopt whether the id may belong to a reader that this or another process served */
  add(reader: Reader, adopt: boolean): void {
    this.readers.get(reader.id)?.end('superseded');
    this.readers.set(reader.id, reader);
    if (adopt) this.adopting.add(reader.id);
    this.ask();
  }

  remove(reader: Reader): void {
    if (!this.has(reader)) return;
    this.readers.delete(reader.id);
    this.ask();
  }

  setPartitions(partitions: readonly number[]): void {
    if (partitions.length === this.partitions.length) return;
    this.partitions = partitions;
    this.ask();
  }

  wakeReaders(): void {
    for (const reader of this.readers.values()) reader.wake();
  }

  /** Requests a coordination by the next `settle`. */
  ask(): void {
    this.asked += 1;
  }

  /**
   * Coordinates until all changes made before the call are in the database.
   * @throws if the database does not respond; the request for a coordination remains
   */
  async settle(): Promise<void> {
    const wanted = this.asked;
    while (this.done < wanted) {
      this.running ??= this.coordinate().finally(() => {
        this.running = undefined;
      });
      await this.running;
    }
  }

  private async coordinate(): Promise<void> {
    const { asked } = this;
    const adopting = [...this.adopting];
    const coordination = await this.store.coordinate({
      subscriptionUid: this.subscriptionUid,
      instanceId: this.instanceId,
      readerIds: [...this.readers.keys()],
      adopting,
      partitions: this.partitions,
    });
    for (const id of adopting) this.adopting.delete(id);
    if (coordination === 'deleted')
      for (const reader of this.readers.values()) reader.end('deleted');
    else this.applyGrants(coordination);
    this.done = asked;
  }

  /** All readers release first, then all acquire, so two of them never read the same partition. */
  private applyGrants({ generation, grants, moved }: Coordination): void {
    for (const [id, list] of grants) this.readers.get(id)?.release(list);
    for (const [id, list] of grants) this.readers.get(id)?.acquire(list);
    for (const id of moved) this.readers.get(id)?.end('superseded');
    this.generation = generation;
  }
}

/** Partition numbers of a topic. */
export const partitionsOf = (topic: TopicDescription): readonly number[] =>
  topic.partitions.map(({ partition }) => partition);

/**
 * Keeps this process's readers in their groups. While it has readers, it renews the process's row
 * every half second, and checks whether readers of other processes joined, left or disappeared.
 * While the database is unavailable, readers keep their leases, because nobody else can take them.
 */
@Injectable()
export class LeaseKeeper {
  private readonly logger = new Logger('LeaseKeeper');
  private readonly instanceId = newUid();
  private readonly groups = new Map<string, ReaderGroup>();
  private readonly task = new PeriodicTask({
    pauseMs: () => this.limits.tickMs,
    run: () => this.tick(),
    isNeeded: () => {
      if (this.groups.size === 0) this.rest();
      return this.groups.size > 0;
    },
  });
  private topicsSeenAt = 0;
  private growing: Promise<void> | undefined;
  /** Only a process with continuous access to the database may declare others expired. */
  private steady = false;

  constructor(
    private readonly instances: InstanceStore,
    private readonly leases: LeaseStore,
    private readonly topics: TopicWatch,
    private readonly proof: LeaseProof,
    @Inject(CLOCK) private readonly clock: Clock,
    @Inject(STREAM_LIMITS) private readonly limits: StreamLimits,
    failovers: FailoverWatch,
  ) {
    failovers.onFailover('streams', () => {
      for (const group of this.groups.values()) group.ask();
    });
  }

  /**
   * Adds a reader to its subscription's group. When this resolves, the reader has its partitions if
   * they are free.
   * @throws DatabaseUnavailable
   */
  async join(reader: Reader, topic: TopicDescription, adopt: boolean): Promise<void> {
    const group = this.groupOf(reader, topic);
    group.add(reader, adopt);
    this.task.start();
    const since = this.clock.monotonicMs();
    try {
      await group.settle();
      // Only a tick can detect that leases are lost.
      if (!this.proof.stale) this.proof.renew(since);
    } catch (error) {
      group.remove(reader);
      throw error;
    }
  }

  /** Frees a reader's partitions for the others, and retries while the database is unavailable. */
  async leave(reader: Reader): Promise<void> {
    const group = this.groups.get(reader.subscription.uid);
    if (group === undefined || !group.has(reader)) return;
    group.remove(reader);
    await this.settle(group);
  }

  /** Releases all leases of this process's readers. */
  async stop(): Promise<void> {
    this.groups.clear();
    await Promise.all([this.task.stop(), this.growing]);
    try {
      await this.instances.leave(this.instanceId);
    } catch (error) {
      this.logger.warn(`The leases could not be released and will expire: ${String(error)}`);
    }
  }

  private groupOf(reader: Reader, topic: TopicDescription): ReaderGroup {
    const { uid, topic: name } = reader.subscription;
    const create = () =>
      new ReaderGroup(uid, name, this.instanceId, this.leases, partitionsOf(topic));
    return this.groups.getOrInsertComputed(uid, create);
  }

  /** Without readers, nothing needs to be checked. */
  private rest(): void {
    this.steady = false;
    this.proof.waive();
  }

  private async tick(): Promise<void> {
    const since = this.clock.monotonicMs();
    try {
      await this.beat();
      await this.askChanged();
      this.steady = true;
    } catch (error) {
      if (this.steady) this.logger.warn(`Leases cannot be checked now: ${String(error)}`);
      this.steady = false;
    }
    if (this.steady)
      await Promise.all([...this.groups.values()].map((group) => this.settle(group)));
    // The proof may have run out while a slow database kept this tick waiting.
    const wasStale = this.proof.stale;
    if (this.steady) this.proof.renew(since);
    else this.proof.waive();
    if (wasStale) for (const group of this.groups.values()) group.wakeReaders();
    // Not awaited: leases must be renewed even while Kafka hangs.
    this.growing ??= this.askWhereTopicsGrew().finally(() => (this.growing = undefined));
  }

  private async beat(): Promise<void> {
    const { reborn } = await this.instances.heartbeat(this.instanceId);
    if (reborn) for (const group of this.groups.values()) group.ask();
    if (this.steady) await this.instances.evictExpired();
  }

  private async askChanged(): Promise<void> {
    const generations = await this.leases.generations([...this.groups.keys()]);
    for (const [uid, generation] of generations) {
      const group = this.groups.get(uid);
      if (group !== undefined && group.generation !== generation) group.ask();
    }
  }

  private async askWhereTopicsGrew(): Promise<void> {
    const now = this.clock.monotonicMs();
    if (now - this.topicsSeenAt < this.limits.topicRefreshMs) return;
    this.topicsSeenAt = now;
    for (const group of this.groups.values()) {
      const topic = await this.topics.describeIfKnown(group.topic);
      if (topic !== undefined) group.setPartitions(partitionsOf(topic));
    }
  }

  private async settle(group: ReaderGroup): Promise<void> {
    try {
      await group.settle();
      if (!group.empty || group.dirty) return;
      // A new group may have replaced it meanwhile.
      if (this.groups.get(group.subscriptionUid) === group)
        this.groups.delete(group.subscriptionUid);
    } catch (error) {
      this.logger.warn(`Cannot update leases of ${group.subscriptionUid}: ${String(error)}`);
    }
  }
}
