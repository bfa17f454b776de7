import type { LogSlice } from '#kafka/client/event-log.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { skippedAfter } from '#kafka/client/skipped-after.js';
import type { LogRecord } from '#model/log/log-record.js';
import { nameOf } from '../core/checkpoint.js';
import type { Offer } from '../core/lane/lane-options.js';
import { rangeOf } from '../core/overflow/overflow-range.js';
import { BULK_RECORDS, sliceAt } from './catch-up-reader.js';
import type { CatchUpLane } from './catch-up.js';
import { LaneDecoding } from './lane-decoding.js';
import type { ReadEvent } from './read-event.js';

/**
 * After this many consecutive slices, the reader switches to the overflow range that has waited
 * longest.
 */
const SLICES_IN_A_TURN = 16;

/** A lane, as the reader of its overflow ranges uses it. */
export interface OverflowingLane extends CatchUpLane {
  readonly mayDeliver: boolean;
  offerOf(read: ReadEvent): Offer | undefined;
}

/**
 * Reads one lane's overflow ranges. Such a range holds the events of a rate- or concurrency-limited
 * tenant or key that did not fit into the lane, and were left in the log. The lane keeps a window
 * of each tenant's or key's events in memory, and this reader refills a window when it is half
 * empty.
 */
export class OverflowReader implements LoopOwner {
  private readonly loop: PartitionLoop;
  private readonly decoding: LaneDecoding;
  private offset = 0;
  private slices = 0;

  constructor(private readonly owned: OverflowingLane) {
    const { eventLog, laneLimits } = owned.owner.services;
    this.loop = new PartitionLoop(eventLog, this);
    this.decoding = new LaneDecoding(owned, laneLimits);
  }

  /**
   * Starts reading if a limited tenant or key has few enough events in memory to take more of those
   * that were left in the log (its overflow range). A running reader just continues.
   */
  begin(): void {
    if (this.loop.isRunning || this.wanted() === undefined) return;
    void this.loop.run().then(() => this.begin());
  }

  close(): void {
    this.loop.close();
  }

  get next(): ReadFrom {
    return sliceAt(this.owned.owner, this.offset);
  }

  async ready(signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted && this.decoding.lacksAt(this.offset)) await this.decoding.ask(signal);
    this.slices = (this.slices + 1) % SLICES_IN_A_TURN;
    const offset = this.wanted(this.slices === 0 ? undefined : this.offset);
    if (offset === undefined) await this.loop.release();
    else this.offset = offset;
    return offset !== undefined;
  }

  async beforeTake({ records }: LogSlice): Promise<void> {
    await this.decoding.prepare(this.beforeEnd(records));
    if (records.length >= BULK_RECORDS) await this.owned.owner.services.bulk.turn();
  }

  take({ records, nextOffset }: LogSlice): void {
    const events = this.decoding.eventsOf(this.beforeEnd(records));
    const offers = this.offersOf(events);
    this.feed(Math.min(records[events.length]?.offset ?? nextOffset, this.end), offers);
  }

  /**
   * Called when the log no longer has the offset to read, or cannot be read there. Records the
   * missing range as a gap, and moves the overflow ranges past it.
   * @returns false if skipping does not help, as after a truncation. That is repaired when the
   *   partition is next acquired.
   */
  onLost(error: PositionLost): boolean {
    const { lane, owner } = this.owned;
    const gap = skippedAfter(error, { topicId: owner.topicId, offset: this.offset });
    if (gap === undefined) return false;
    const lost = lane.overflow.all.filter(({ from }) => from >= gap.from && from < gap.to);
    if (lost.length > 0) lane.recordGap({ ...gap, to: Math.min(gap.to, rangeOf(lost).until) });
    this.feed(gap.to, []);
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    if (failures > 1) return;
    const { lane, owner } = this.owned;
    const what = `an overflow range of ${lane.subscriptionUid} in ${nameOf(owner.name)}`;
    owner.services.log.warn(`Reading ${what} failed, will retry: ${String(error)}`, {
      id: lane.subscriptionUid,
      did: 'could not read events',
    });
  }

  private get end(): number {
    return this.owned.lane.overflow.feedsUntil(this.owned.owner.liveOffset);
  }

  private beforeEnd(records: readonly LogRecord[]): readonly LogRecord[] {
    const { end } = this;
    return records.filter(({ offset }) => offset < end);
  }

  /**
   * Yields the events that belong to an overflow range and match the subscription. It parses each
   * only on demand, because the lane often has capacity for only a few of them.
   */
  private *offersOf(events: readonly ReadEvent[]): Iterable<Offer> {
    const { lane } = this.owned;
    for (const read of events) {
      const recordKey = read.orderKeyUnder(lane.orderChange.rules);
      const offer = lane.overflow.has({ ...read.grouped, recordKey }) && this.owned.offerOf(read);
      if (offer) yield offer;
    }
  }

  private wanted(preferred?: number): number | undefined {
    const { lane, subscriber, mayDeliver } = this.owned;
    if (!mayDeliver || !subscriber.mayRead) return undefined;
    return lane.overflow.nextOffset(this.end, preferred);
  }

  private feed(until: number, offers: Iterable<Offer>): void {
    const { lane, owner, subscriber } = this.owned;
    lane.overflow.feed(this.offset, until, offers, owner.services.clock.monotonicMs());
    this.offset = until;
    owner.laneChanged(lane.subscriptionUid);
    subscriber.pump();
  }
}
