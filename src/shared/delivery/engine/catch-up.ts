import { WakeUp } from '#common/async/wake-up.js';
import type { LogRecord, LogSlice } from '#kafka/client/event-log.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { skippedAfter } from '#kafka/client/position.js';
import { nameOf } from '../core/checkpoint.js';
import type { Lane } from '../core/lane.js';
import { LaneDecoding, type DecodingLane } from './lane-decoding.js';
import type { LaneOwner } from './lane-owner.js';
import { detachIfFew, type ReadEvent } from './read-event.js';

const SLICE_RECORDS = 256;
const SLICE_BYTES = 256 * 1024;
/** A slice with at least this many records waits for `BulkPace`. */
export const BULK_RECORDS = 32;
/** Changes wake a waiting reader. This limits the delay if a wake-up is missing. */
const LONGEST_SLEEP_MS = 30_000;
/** The longest wait of a read. It is short, because the log has these offsets already. */
const EMPTY_AFTER_MS = 50;
/** A delivery that waits longer than this shows that the receiver does not keep up. */
const KEEPS_UP_MS = 500;

/** How to read one slice of events that the live reader has passed. */
export const sliceAt = ({ name, topicId }: LaneOwner, offset: number): ReadFrom => ({
  topic: name.topic,
  partition: name.partition,
  topicId,
  offset,
  maxRecords: SLICE_RECORDS,
  maxBytes: SLICE_BYTES,
  maxWaitMs: EMPTY_AFTER_MS,
});

/** A lane, as its catch-up reader uses it. */
export interface CatchUpLane extends DecodingLane {
  readonly lane: Lane;
  readonly owner: LaneOwner;
  readonly subscriber: {
    /** Whether an event may be sent soon. */
    readonly readsOn: boolean;
    /** Whether nothing needs to be read before the next call of `begin`. */
    readonly rests: boolean;
    /** The monotonic time before which no attempt may start. It may lie in the past. */
    readonly waitsUntil: number;
    pump(): void;
  };
  offer(read: ReadEvent, readAt: number): boolean;
  countLookAhead(): void;
}

/**
 * Reads events that the live reader has passed, for one subscription in one partition. It never
 * reads past the live offset, so the change between the two happens at one exact offset.
 */
export class CatchUp implements LoopOwner {
  private readonly wakeUp = new WakeUp();
  /** The loop exists only while the lane catches up, because most lanes never do. */
  private loop: PartitionLoop | undefined;
  private closed = false;
  private isPutChecked = false;
  private readonly decoding: LaneDecoding;

  constructor(private readonly owned: CatchUpLane) {
    this.decoding = new LaneDecoding(owned, owned.owner.services.laneLimits);
  }

  /** Starts reading if the lane is behind. A running reader continues. */
  begin(): void {
    const { lane, owner, subscriber } = this.owned;
    if (this.loop !== undefined) return this.wake();
    if (this.closed || lane.position.followsLive || subscriber.rests) return;
    this.loop = new PartitionLoop(owner.services.eventLog, this);
    void this.loop.run().then(() => {
      this.loop = undefined;
      return this.begin();
    });
  }

  /** Wakes a waiting reader if it can read, rejoin or end. Each request of a worker calls this. */
  wake(): void {
    if (this.loop === undefined) return;
    const { lane, owner, subscriber } = this.owned;
    const { followsLive, nextOffset } = lane.position;
    const isAtLive = nextOffset >= owner.liveOffset;
    const mayEnd = followsLive || subscriber.rests || (isAtLive && this.mayRejoin());
    if (mayEnd || this.mayRead()) this.wakeUp.wake();
  }

  /** Ignores the response to a read that is under way. */
  restart(): void {
    this.loop?.restart();
  }

  close(): void {
    this.closed = true;
    this.loop?.close();
  }

  get next(): ReadFrom {
    return sliceAt(this.owned.owner, this.owned.lane.position.nextOffset);
  }

  async ready(signal: AbortSignal): Promise<boolean> {
    const { putEpoch } = this.owned.lane.position;
    if (putEpoch !== undefined && !this.isPutChecked) await this.checkPut(putEpoch);
    while (!signal.aborted) {
      const rejoined = this.rejoined();
      const mayRead = !rejoined && this.mayRead();
      if (mayRead && !this.lacksSchema) return true;
      await this.loop?.release();
      if (rejoined || this.owned.subscriber.rests) return false;
      await (mayRead ? this.decoding.ask(signal) : this.wakeUp.wait(LONGEST_SLEEP_MS, signal));
    }
    return false;
  }

  async beforeTake({ records }: LogSlice): Promise<void> {
    await this.decoding.prepare(this.beforeLive(records));
    if (records.length >= BULK_RECORDS) await this.owned.owner.services.bulk.turn();
  }

  take(slice: LogSlice): void {
    const { lane, owner, subscriber } = this.owned;
    const at = lane.position.nextOffset;
    const readAt = owner.services.clock.monotonicMs();
    const { recentEvents } = owner;
    const events = this.decoding.eventsOf(
      this.beforeLive(slice.records),
      recentEvents && ((record, decoder) => recentEvents.of(record, readAt, decoder)),
    );
    detachIfFew(events.filter((read) => this.owned.offer(read, readAt)));
    const readUntil = slice.records[events.length]?.offset ?? slice.nextOffset;
    const next = Math.min(Math.max(readUntil, at), owner.liveOffset);
    lane.position.passTo(next);
    this.owned.countLookAhead();
    owner.laneChanged(lane.subscriptionUid);
    subscriber.pump();
  }

  /** Records a gap for lost or unreadable events. The next acquisition handles a truncated log. */
  onLost(error: PositionLost): boolean {
    const { lane, owner, subscriber } = this.owned;
    const gap = skippedAfter(error, { topicId: owner.topicId, offset: lane.position.nextOffset });
    if (gap === undefined) return false;
    const to = Math.min(gap.to, owner.liveOffset);
    lane.recordGap({ ...gap, to });
    lane.position.passTo(to);
    owner.laneChanged(lane.subscriptionUid);
    // Held deliveries may have waited for these offsets.
    subscriber.pump();
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    if (failures > 1) return;
    const { lane, owner } = this.owned;
    const what = `${nameOf(owner.name)} from ${lane.position.nextOffset} for ${lane.subscriptionUid}`;
    owner.services.log.warn(`Reading ${what} failed, will retry: ${String(error)}`);
  }

  /**
   * A start or a seek may lie beyond everything that an owner has read, so the floor's epoch does
   * not cover it. If the log was truncated below it, the lane goes back to the cut.
   * @throws LogUnavailable, LogTopicGone
   */
  private async checkPut(leaderEpoch: number): Promise<void> {
    const { lane, owner } = this.owned;
    const { topic, partition } = owner.name;
    const to = lane.position.putAt;
    const ended =
      to === 0
        ? undefined
        : await owner.services.eventLog.admin.epochEnd(topic, partition, leaderEpoch);
    this.isPutChecked = true;
    if (this.closed || ended === undefined || ended.endOffset >= to) return;
    const from = ended.endOffset;
    lane.recordGap({ reason: 'truncated', topicId: owner.topicId, from, to });
    lane.position.forgetPut();
    lane.jump(Math.min(from, lane.position.nextOffset), lane.position.reason ?? 'start', from);
    owner.laneChanged(lane.subscriptionUid);
  }

  private get lacksSchema(): boolean {
    return this.decoding.lacksAt(this.owned.lane.position.nextOffset);
  }

  private beforeLive(records: readonly LogRecord[]): readonly LogRecord[] {
    const end = records.findIndex(({ offset }) => offset >= this.owned.owner.liveOffset);
    return end < 0 ? records : records.slice(0, end);
  }

  private mayRead(): boolean {
    const { lane, owner, subscriber } = this.owned;
    if (lane.position.nextOffset >= owner.liveOffset) return false;
    return lane.wantsMore && subscriber.readsOn && owner.mayDeliver;
  }

  private mayRejoin(): boolean {
    const { lane, owner, subscriber } = this.owned;
    const keepsUpSince = owner.services.clock.monotonicMs() - KEEPS_UP_MS;
    // Under a rate limit or a pause, even newly read events will wait, and the lane would go behind
    // again. So any ready delivery without a row then prevents the rejoin.
    const readBefore = subscriber.waitsUntil > keepsUpSince ? Infinity : keepsUpSince;
    return subscriber.readsOn && lane.canRejoin(owner.liveOffset, readBefore);
  }

  private rejoined(): boolean {
    const { lane, owner } = this.owned;
    if (lane.position.followsLive) return true;
    if (!this.mayRejoin()) return false;
    lane.rejoin(owner.liveOffset);
    owner.laneChanged(lane.subscriptionUid);
    return true;
  }
}
