import { nameOf } from '#engine/core/checkpoint.js';
import { LaneDecoding, type DecodingLane } from '#engine/runtime/lane-decoding.js';
import type { LaneOwner } from '#engine/runtime/lane-owner.js';
import type { LogSlice } from '#kafka/client/event-log.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { skippedAfter } from '#kafka/client/skipped-after.js';
import {
  newestRevision,
  SubscriptionMatcher,
} from '#kits/subscriptions/domain/subscription-matcher.js';
import { sleep } from '#lib/async/wait.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { LeasingLane } from '../core/leasing-lane.js';

const CHECK_AGAIN_MS = 20;

/**
 * Finds the events that a lane skipped before it learned of a newer filter, and that only the newer
 * filter matches. The lane then delivers these without repeating any others. Until then it keeps
 * the older filter's number, so that after a crash the partition's next owner searches again.
 */
export class MissedEvents implements LoopOwner {
  private readonly loop: PartitionLoop;
  private readonly older: SubscriptionMatcher | undefined;
  private readonly newer: SubscriptionMatcher;
  private readonly until: number;
  private readonly decoding: LaneDecoding;
  private readonly missed: number[] = [];

  /** Stops the lane and starts the search. @param offset where the newer filter begins */
  constructor(
    private readonly owned: DecodingLane & { readonly owner: LaneOwner; progressed(): void },
    private readonly lane: LeasingLane,
    private readonly state: SubscriptionState,
    private offset: number,
  ) {
    lane.beginSearch(offset, owned.owner.liveOffset);
    const { filterRevision, matchedUntil } = lane.position;
    const filters = state.filters.filter(({ number }) => number <= filterRevision);
    // If the older filter is forgotten, all events count as missed: a repeat is better than a loss.
    if (filters.length > 0) this.older = new SubscriptionMatcher({ ...state, filters });
    this.newer = new SubscriptionMatcher(state);
    this.until = matchedUntil;
    this.decoding = new LaneDecoding(owned, owned.owner.services.laneLimits);
    this.loop = new PartitionLoop(owned.owner.services.eventLog, this);
    void this.loop.run();
  }

  close(): void {
    this.loop.close();
  }

  get next(): ReadFrom {
    const { name, topicId } = this.owned.owner;
    return { ...name, topicId, offset: this.offset };
  }

  async ready(signal: AbortSignal): Promise<boolean> {
    if (this.offset < this.until) {
      while (!signal.aborted && this.decoding.lacksAt(this.offset)) await this.decoding.ask(signal);
      return true;
    }
    const { owner } = this.owned;
    while (!signal.aborted && !this.lane.stopMatching(owner.liveOffset)) {
      await sleep(CHECK_AGAIN_MS, signal);
    }
    if (signal.aborted) return false;
    this.close();
    this.lane.rematch(newestRevision(this.state), this.missed);
    this.owned.progressed();
    return false;
  }

  beforeTake({ records }: LogSlice): Promise<void> {
    return this.decoding.prepare(records);
  }

  take({ records, nextOffset }: LogSlice): void {
    const { topicId } = this.owned.owner;
    const events = this.decoding.eventsOf(records);
    for (const read of events) {
      const isMissed = this.newer.matches(topicId, read) && !this.older?.matches(topicId, read);
      if (isMissed) this.missed.push(read.offset);
    }
    this.offset = records[events.length]?.offset ?? nextOffset;
  }

  onLost(error: PositionLost): boolean {
    const gap = skippedAfter(error, { topicId: this.owned.owner.topicId, offset: this.offset });
    if (gap === undefined) return false;
    this.offset = Math.min(gap.to, this.until);
    this.lane.recordGap({ ...gap, to: this.offset });
    this.owned.progressed();
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    if (failures > 1) return;
    const { name, services } = this.owned.owner;
    services.log.warn(
      `Reading ${nameOf(name)} for the new filter of ${this.state.id} failed, will retry: ${String(error)}`,
      { id: this.state.id, did: 'could not read events' },
    );
  }
}
