import type { EpochEnd, LogSlice } from '#kafka/client/event-log.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { skippedAfter } from '#kafka/client/skipped-after.js';
import { GroupCommits } from '#lib/async/group-commit.js';
import type { Gap } from '#model/log/position.js';
import { nameOf } from '../core/checkpoint.js';
import type { LaneOwner } from './lane-owner.js';
import { ReadEvent } from './read-event.js';

const SLICE_RECORDS = 256;
const SLICE_BYTES = 256 * 1024;
/** A slice with at least this many records waits for `BulkPace`. */
export const BULK_RECORDS = 32;
/**
 * How long a read may wait for records. This is short, because the log has these offsets already.
 */
const EMPTY_AFTER_MS = 50;
/** Advancing a lane's position costs about as much time as offering it this many events. */
const LANE_COST = 8;

/** Describes the read of one slice (a batch of records) that the live reader has already passed. */
export const sliceAt = ({ name, topicId }: LaneOwner, offset: number): ReadFrom => ({
  topic: name.topic,
  partition: name.partition,
  topicId,
  offset,
  maxRecords: SLICE_RECORDS,
  maxBytes: SLICE_BYTES,
  maxWaitMs: EMPTY_AFTER_MS,
});

/** A lane in catch-up reading, as the reader sees it. */
export interface BehindLane {
  /** The subscription's tenant, or null if the lane may want the events of all tenants. */
  readonly tenant: string | null;
  /** The next offset that the lane needs. */
  readonly offset: number;
  /**
   * Tells the lane that its tenant has no event before `until`, so that it can pass these offsets
   * without the cost of storing a new position.
   * @returns false if the lane needs a call of `take` instead, to move its position
   */
  skip(until: number): boolean;
  /**
   * Gives the lane the events of a slice, and moves its position on, at most to `until`.
   * @param events all events of the lane's tenant in the slice, up to `until`. They may begin
   *   before the lane's offset.
   */
  take(events: readonly ReadEvent[], until: number): void;
  lose(gap: Gap): void;
  /**
   * Tells a lane that had caught up with the live reader that this reader may have passed events of
   * its tenant from this offset on. The lane must read those itself.
   */
  overtaken(offset: number): void;
  /** Makes the lane decide again whether it wants to read. */
  begin(): void;
}

/**
 * Reads for all lanes of a partition that are in catch-up reading, which means that they read from
 * their own positions. (A lane is one subscription in one partition.) It never reads past the live
 * reader, which serves all other lanes. A slice serves each lane whose offset lies in it, and a
 * tenant's lane sees only that tenant's events (docs/design/engine.md#lanes-that-are-behind).
 */
export class CatchUpReader implements LoopOwner {
  /** When it last read a slice, in monotonic milliseconds. */
  lastReadAt = -Infinity;
  /** The lanes that want events. The first one has waited longest. */
  private readonly reading = new Set<BehindLane>();
  /** The lanes that have reached the live reader's offset and wait for a new event, by tenant. */
  private readonly atLive = new Map<string | null, Set<BehindLane>>();
  private readonly epochEnds = new GroupCommits<number, EpochEnd | undefined>(([epoch]) => {
    const { name, services } = this.owner;
    return services.eventLog.admin.epochEnd(name.topic, name.partition, epoch!);
  });
  private readonly loop: PartitionLoop;
  private offset = 0;
  private isLowestTurn = false;

  constructor(private readonly owner: LaneOwner) {
    this.loop = new PartitionLoop(owner.services.eventLog, this);
  }

  /**
   * Gives a lane slices (batches of records) from its offset on, until `leave` is called for it.
   */
  read(lane: BehindLane): void {
    if (this.reading.has(lane)) return;
    this.reading.add(lane);
    // Start in a microtask, so that lanes which join in the same tick share the first slice too.
    if (this.reading.size === 1) queueMicrotask(() => this.run());
  }

  isReading(lane: BehindLane): boolean {
    return this.reading.has(lane);
  }

  /**
   * Stops giving a lane slices.
   * @returns whether the lane was reading
   */
  leave(lane: BehindLane): boolean {
    return this.reading.delete(lane);
  }

  /**
   * Calls a lane's `overtaken` and `begin` once, when the live reader next reads an event of its
   * tenant. A lane that has caught up but cannot send uses this to stay idle while only other
   * tenants' events arrive.
   */
  watch(lane: BehindLane): void {
    this.atLive.set(lane.tenant, (this.atLive.get(lane.tenant) ?? new Set()).add(lane));
  }

  unwatch(lane: BehindLane): void {
    const lanes = this.atLive.get(lane.tenant);
    if (lanes?.delete(lane) && lanes.size === 0) this.atLive.delete(lane.tenant);
  }

  /**
   * Notifies the lanes that were passed to `watch` and may want one of the new events. Call this as
   * soon as the live reader's offset has advanced.
   * @param from the live reader's offset before it advanced
   * @param events the events that it has read, or undefined if it has skipped a gap
   */
  liveMoved(from: number, events?: readonly ReadEvent[]): void {
    const { atLive } = this;
    const hasTenants = atLive.size > (atLive.has(null) ? 1 : 0);
    const tenants = hasTenants && events?.map(({ event }) => event.tenant ?? null);
    const lanes = [null, ...(tenants || atLive.keys())].flatMap((tenant) => {
      const found = [...(atLive.get(tenant) ?? [])];
      atLive.delete(tenant);
      return found;
    });
    for (const lane of lanes) lane.overtaken(from);
    for (const lane of lanes) lane.begin();
  }

  /**
   * Asks Kafka where a leader epoch ends, so that a lane can check whether the log was truncated
   * below its offset. Concurrent callers share the next request, never one that is already running.
   * A running request's answer could lie before their offset merely because the log has grown
   * since, which would look like a truncation.
   * @throws LogUnavailable, LogTopicGone
   */
  epochEnd(epoch: number): Promise<EpochEnd | undefined> {
    return this.epochEnds.run(String(epoch), epoch, 0);
  }

  close(): void {
    this.loop.close();
  }

  get next(): ReadFrom {
    const { owner, offset } = this;
    // Pass the leader epoch: the loop forgets the epoch that it last saw when it jumps ahead, and
    // would miss a truncation.
    return { ...sliceAt(owner, offset), leaderEpoch: owner.leaderEpochOf(offset) };
  }

  /**
   * Chooses the offset of the next slice. Every second slice is for the lowest offset, so that
   * lanes meet and then read together. The other slices are for the lane that has waited longest,
   * so that one long replay does not hold up the other lanes.
   */
  async ready(): Promise<boolean> {
    let [chosen] = this.reading;
    if (chosen === undefined) return this.loop.release().then(() => false);
    this.isLowestTurn = !this.isLowestTurn;
    if (this.isLowestTurn)
      for (const lane of this.reading) if (lane.offset < chosen.offset) chosen = lane;
    chosen.begin();
    if (!this.reading.has(chosen)) {
      // This lane's reason to stop, such as a lost group membership, may apply to all lanes.
      for (const lane of this.reading) lane.begin();
      return this.ready();
    }
    this.offset = chosen.offset;
    this.hadTurn(chosen);
    return true;
  }

  /**
   * Hands the slice to each lane whose offset lies in it. This works in steps, and lets newly
   * published events go first between them. It is done here because `take` cannot await.
   */
  async beforeTake({ records, nextOffset }: LogSlice): Promise<void> {
    if (records.length >= BULK_RECORDS) await this.owner.services.bulk.turn();
    const { liveOffset, recentEvents, services } = this.owner;
    const until = Math.min(nextOffset, liveOffset);
    const now = (this.lastReadAt = services.clock.monotonicMs());
    const events = records
      .filter(({ offset }) => offset < until)
      .map((record) => recentEvents?.of(record, now) ?? ReadEvent.of(record));
    let byTenant: ReadonlyMap<string | undefined, readonly ReadEvent[]> | undefined;
    let cost = 0;
    // Iterate over a copy, because `hadTurn` moves each served lane to the end of the set.
    const lanes = [...this.reading];
    for (const lane of lanes) {
      if (cost >= SLICE_RECORDS && this.isIn(lane, until)) {
        cost = 0;
        await services.bulk.turn();
      }
      if (!this.isIn(lane, until)) continue;
      this.hadTurn(lane);
      const own =
        lane.tenant === null
          ? events
          : ((byTenant ??= Map.groupBy(events, ({ event }) => event.tenant)).get(lane.tenant) ??
            []);
      if (own.length === 0 && lane.skip(until)) continue;
      cost += LANE_COST + own.length;
      lane.take(own, until);
    }
  }

  take(): void {
    // `beforeTake` has handed the slice out, and `ready` chooses the next offset.
  }

  /**
   * Called when the log no longer has the offset to read, or cannot be read there. Each affected
   * lane records the missing range as a gap, and skips it.
   * @returns false if skipping does not help, as after a truncation. That is repaired when the
   *   partition is next acquired.
   */
  onLost(error: PositionLost): boolean {
    const { topicId, liveOffset } = this.owner;
    const gap = skippedAfter(error, { topicId, offset: this.offset });
    if (gap === undefined) return false;
    const to = Math.min(gap.to, liveOffset);
    for (const lane of this.reading)
      if (this.isIn(lane, to)) lane.lose({ ...gap, from: lane.offset, to });
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    if (failures > 1) return;
    const id = nameOf(this.owner.name);
    const text = `Reading ${id} from ${this.offset} failed, will retry: ${String(error)}`;
    this.owner.services.log.warn(text, { id, noun: 'partition', did: 'could not be read' });
  }

  private isIn(lane: BehindLane, until: number): boolean {
    const { offset } = lane;
    return offset >= this.offset && offset < until && this.reading.has(lane);
  }

  private hadTurn(lane: BehindLane): void {
    this.reading.delete(lane);
    this.reading.add(lane);
  }

  private run(): void {
    const { loop, reading } = this;
    if (!loop.isRunning && !loop.isClosed && reading.size > 0)
      void loop.run().then(() => this.run());
  }
}
