import { setTimeout as pause } from 'node:timers/promises';

import type { Subscriber, SubscriberServices } from '#engine/runtime/subscriber.js';
import type { Demand, PartitionEpochs } from '#model/deliveries/lease-shapes.js';
import type { WantedReady } from '../core/leasing-lane.js';
import type { QueueLanes, Sleeper } from './queue-lanes.js';
import { TopicEnd, type TopicEndServices } from './topic-end.js';

/** Lanes keep events in memory for this long after the last request. */
const READ_ON_MS = 10_000;
/** A request waits this long for lanes to read events that the log already has. */
export const CATCH_UP_MS = 1_000;
/** How often a request that waits for the lanes checks their progress. */
export const CHECK_AGAIN_MS = 5;
/** Lets a lane read as far as its limits allow. */
export const ALL_READY: WantedReady = { count: Infinity, bytes: Infinity };
/** A lane's share before any worker has asked. */
const NO_SHARE: WantedReady = { count: 0, bytes: Infinity };

interface ReadingQueue extends Pick<Subscriber, 'state' | 'groups' | 'busy' | 'proceed'> {
  readonly assigned: readonly number[];
  readonly isComplete: boolean;
  isReading(partitions?: PartitionEpochs): boolean;
}

/**
 * A queue's lanes (one for each partition) read their backlog only while somebody asks for jobs,
 * counts or lists. This class decides for how long they read, and how far.
 */
export class ReadDemand {
  /** Until when the lanes read, in monotonic milliseconds. It is undefined while they do not. */
  until: number | undefined;
  /** Whether a poll has waited for the topic's end since lanes began to read. */
  hasBegun = false;
  /** The most events that a worker has asked for since lanes began to read. */
  private largestDemand = 0;
  /** Each lane's part of two responses, as the last request has found the lanes. */
  private share = NO_SHARE;
  /** How many calls are waiting for the lanes to read as far ahead as they may. */
  private readingAhead = 0;
  /** Until when the lanes read that members of a consumer group have asked for, by partition. */
  private readonly askedUntil = new Map<number, number>();
  private readonly topicEnd: TopicEnd;

  constructor(
    private readonly queue: ReadingQueue,
    private readonly lanes: QueueLanes,
    private readonly services: TopicEndServices & Pick<SubscriberServices, 'clock'>,
  ) {
    this.topicEnd = new TopicEnd(queue.state.topic, services);
  }

  /**
   * How many ready jobs a lane should have. The lanes that fill a response together keep enough for
   * two, so that they can serve one while they read again.
   */
  get wantedReady(): WantedReady {
    return this.readingAhead > 0 ? ALL_READY : this.share;
  }

  /**
   * Whether the lanes read on although all workers are busy and ask for nothing. Health must learn
   * which jobs wait for a limit, and a duplicate can join a unique job only until that has ended.
   */
  get readsWhileBusy(): boolean {
    return (
      this.queue.groups.isOn ||
      [...this.lanes.awake.values()].some(({ lane }) => lane.unique.readsAhead)
    );
  }

  /**
   * Notes a worker's request. The largest one decides how many ready jobs each lane keeps in memory
   * (`wantedReady`).
   * @param lanes how many of the lanes that it may take from have ready jobs
   */
  expect({ maxEvents, prefetch = 0, maxBytes }: Demand, lanes: number): void {
    this.largestDemand = Math.max(this.largestDemand, maxEvents + prefetch);
    const part = 2 / Math.max(1, lanes);
    this.share = { count: part * this.largestDemand, bytes: part * maxBytes };
  }

  /** Notes the partitions that a member of the queue's consumer group asks for. */
  ask(partitions: PartitionEpochs | undefined, waitMs: number): void {
    if (partitions === undefined) return;
    const until = this.services.clock.monotonicMs() + waitMs + READ_ON_MS;
    for (const partition of this.queue.assigned)
      if (partition in partitions) this.askedUntil.set(partition, until);
  }

  /** Notes that a partition's member reads Kafka. */
  unask(partition: number): void {
    this.askedUntil.delete(partition);
  }

  /** Whether a member has lately asked for a partition. If not, its jobs would only fill memory. */
  isAsked(partition: number): boolean {
    return this.services.clock.monotonicMs() < (this.askedUntil.get(partition) ?? 0);
  }

  /**
   * Lets the lanes fill up before the first poll is served. They stop reading while nobody asks, so
   * they may have nothing in memory yet.
   */
  async begin(): Promise<void> {
    // Otherwise, that poll would get the events of one partition only.
    if (this.until === undefined) await this.readAhead();
    // Otherwise, it could get a unique job whose duplicate is already in the log, but unread.
    if (!this.hasBegun) await this.readToEnd();
    this.hasBegun = this.until !== undefined;
  }

  /**
   * Starts or continues the lanes' reading of their backlog, for the `waitMs` that a request may
   * wait, and for `READ_ON_MS` after that, because another request is likely to follow.
   */
  readFor(waitMs: number): void {
    const wasStopped = this.until === undefined;
    this.until = Math.max(this.until ?? 0, this.services.clock.monotonicMs() + waitMs + READ_ON_MS);
    if (wasStopped) this.lanes.wakeBehind();
    this.queue.proceed();
  }

  /**
   * Stops reading once nobody has asked for a while. Without workers, waiting jobs stay in the log
   * instead of in memory.
   */
  expire(mono: number): void {
    if (mono < (this.until ?? Infinity)) return;
    if (this.queue.busy > 0 && this.readsWhileBusy) return void (this.until = mono + READ_ON_MS);
    this.until = undefined;
    this.hasBegun = false;
    this.largestDemand = 0;
    this.share = NO_SHARE;
    for (const { owned, lane } of this.lanes.awake.values())
      if (lane.position.reason !== null) owned.goBehind(lane.position.reason);
  }

  /**
   * Waits until the lanes have read to the topic's end, or as far ahead as their limits allow, so
   * that a count or a list covers as many jobs as possible. It stops waiting after about two
   * seconds.
   */
  async readAll(): Promise<void> {
    await this.readToEnd();
    await this.readAhead();
  }

  /**
   * Waits until the lanes have read to the topic's end, unless `enough` jobs are ready. Otherwise a
   * producer could miss its own event: its publish may return before the partition's shared reader
   * has read the event.
   */
  async readToEnd(enough = Infinity): Promise<void> {
    const { awake } = this.lanes;
    if ([...awake.values()].reduce((sum, { lane }) => sum + lane.readyCount, 0) >= enough) return;
    const { clock } = this.services;
    const until = clock.monotonicMs() + CATCH_UP_MS;
    this.readFor(0);
    const end = await this.topicEnd.find(CATCH_UP_MS);
    if (end === undefined) return;
    for (const partition of this.lanes.paused) this.lanes.resume(partition);
    const lags = ({ owner: { name, topicId }, unreadFrom }: Sleeper): boolean =>
      topicId === end.topicId && unreadFrom < (end.offsets.get(name.partition) ?? 0);
    const isReading = (): boolean =>
      !this.queue.isComplete ||
      [...awake.values()].some((each) => each.readsTowards(end)) ||
      this.lanes.sleepers.some(lags);
    while (isReading() && clock.monotonicMs() <= until) await pause(CHECK_AGAIN_MS);
  }

  /**
   * Whether a request should keep waiting, because partitions are still being acquired or read.
   * @param until the deadline, in monotonic milliseconds
   */
  catchesUp(until: number, partitions?: PartitionEpochs): boolean {
    return this.services.clock.monotonicMs() <= until && this.queue.isReading(partitions);
  }

  private async readAhead(): Promise<void> {
    this.readingAhead += 1;
    try {
      this.readFor(0);
      const until = this.services.clock.monotonicMs() + CATCH_UP_MS;
      while (this.catchesUp(until)) await pause(CHECK_AGAIN_MS);
    } finally {
      this.readingAhead -= 1;
    }
  }
}
