import { setTimeout as pause } from 'node:timers/promises';

import type { Subscriber, SubscriberServices } from '#engine/runtime/subscriber.js';
import type { QueueLanes, Sleeper } from './queue-lanes.js';
import { TopicEnd, type TopicEndServices } from './topic-end.js';

/** Lanes keep events in memory for this long after the last request. */
const READ_ON_MS = 10_000;
/** A request waits this long for lanes to read events that the log already has. */
export const CATCH_UP_MS = 1_000;
/** How often such a request looks at the lanes. */
export const CHECK_AGAIN_MS = 5;

interface ReadingQueue extends Pick<Subscriber, 'state' | 'groups' | 'busy' | 'proceed'> {
  readonly isComplete: boolean;
  readonly isReading: boolean;
}

/** A queue's lanes read only while somebody asks. This decides for how long, and how far. */
export class ReadDemand {
  /** Monotonic: until when lanes read; undefined: they do not. */
  until: number | undefined;
  /** Whether a poll has waited for the topic's end since lanes began to read. */
  hasBegun = false;
  /** The most events that a worker has asked for since lanes began to read. */
  private largestDemand = 0;
  /** Calls that wait until lanes have read as far ahead as they may. */
  private readingAhead = 0;
  private readonly topicEnd: TopicEnd;

  constructor(
    private readonly queue: ReadingQueue,
    private readonly lanes: QueueLanes,
    private readonly services: TopicEndServices & Pick<SubscriberServices, 'clock'>,
  ) {
    this.topicEnd = new TopicEnd(queue.state.topic, services);
  }

  /** A lane keeps enough for two responses, so that it can serve one while it reads again. */
  get wantedReady(): number {
    return this.readingAhead > 0 ? Infinity : 2 * this.largestDemand;
  }

  /** A worker asks for this many events. */
  expect(events: number): void {
    this.largestDemand = Math.max(this.largestDemand, events);
  }

  /** Reads before the first poll after a quiet time. */
  async begin(): Promise<void> {
    // Otherwise, that poll would get the events of one partition only.
    if (this.until === undefined) await this.readAhead();
    // Or it would get a unique job whose duplicate is in the log already.
    if (!this.hasBegun) await this.readToEnd();
    this.hasBegun = this.until !== undefined;
  }

  /** Lets the lanes read while a request waits, and for a while after it. */
  readFor(waitMs: number): void {
    const wasStopped = this.until === undefined;
    this.until = Math.max(this.until ?? 0, this.services.clock.monotonicMs() + waitMs + READ_ON_MS);
    if (wasStopped) this.lanes.wakeBehind();
    this.queue.proceed();
  }

  /** Without workers, waiting events stay in the log instead of in memory. */
  expire(mono: number): void {
    if (mono < (this.until ?? Infinity)) return;
    // A busy worker asks for nothing. Health must still learn which messages wait for a limit.
    if (this.queue.groups.isOn && this.queue.busy > 0) return void (this.until = mono + READ_ON_MS);
    this.until = undefined;
    this.hasBegun = false;
    this.largestDemand = 0;
    for (const { owned, lane } of this.lanes.awake.values())
      if (lane.position.reason !== null) owned.goBehind(lane.position.reason);
  }

  /** Waits until the lanes know as much as they can, for a count or a list. */
  async readAll(): Promise<void> {
    await this.readToEnd();
    await this.readAhead();
  }

  /**
   * Waits until the lanes have read to the topic's end, unless `enough` events are ready. Otherwise
   * a producer could miss its own event: it may get its response before the live reader reads.
   */
  async readToEnd(enough = Infinity): Promise<void> {
    const { awake } = this.lanes;
    if ([...awake.values()].reduce((sum, { lane }) => sum + lane.readyCount, 0) >= enough) return;
    const { clock } = this.services;
    const until = clock.monotonicMs() + CATCH_UP_MS;
    this.readFor(0);
    const end = await this.topicEnd.find(CATCH_UP_MS);
    if (end === undefined) return;
    const lags = ({ owner: { name, topicId }, unreadFrom }: Sleeper): boolean =>
      topicId === end.topicId && unreadFrom < (end.offsets.get(name.partition) ?? 0);
    const isReading = (): boolean =>
      !this.queue.isComplete ||
      [...awake.values()].some((each) => each.readsTowards(end)) ||
      this.lanes.sleepers.some(lags);
    while (isReading() && clock.monotonicMs() <= until) await pause(CHECK_AGAIN_MS);
  }

  /** Whether to wait for lanes that are still being acquired or read. @param until monotonic */
  catchesUp(until: number): boolean {
    return this.services.clock.monotonicMs() <= until && this.queue.isReading;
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
