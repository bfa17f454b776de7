import { setImmediate as nextTurn } from 'node:timers/promises';

import type { LogSlice } from '#kafka/client/event-log.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { skippedAfter } from '#kafka/client/skipped-after.js';
import { newestRevision } from '#kits/subscriptions/domain/subscription-matcher.js';
import { forEachYielding } from '#lib/async/for-each-yielding.js';
import { untilNextTick } from '#lib/async/wait.js';
import { WakeUp } from '#lib/async/wake-up.js';
import { messageOf } from '#lib/errors/message-of.js';
import {
  nameOf,
  type CheckpointStore,
  type LaneGap,
  type LaneRow,
  type PartitionCheckpoint,
  type PartitionName,
  type PendingRecord,
  type StoredRetry,
  type StoredSeek,
} from '../core/checkpoint.js';
import type { LaneChanges } from '../core/lane/lane-journal.js';
import { afterMove } from '../core/move.js';
import { ReadWindow, type WindowLimits } from '../core/read-window.js';
import type { ReconciledState } from '../core/reconcile.js';
import { CatchUpReader } from './catch-up-reader.js';
import type { KnownSubscription } from './known-subscriptions.js';
import type { LaneOwner, LaneServices } from './lane-owner.js';
import { LiveDecoding } from './live-decoding.js';
import { LivePace, PACE_MS } from './live-pace.js';
import type { OwnedLane } from './owned-lane.js';
import { PartitionLanes } from './partition-lanes.js';
import type { Decoder } from './ports.js';
import { detachIfFew, ReadEvent } from './read-event.js';
import { RecentEvents } from './recent-events.js';
import type { Subscriber } from './subscriber.js';
import type { TopicSubscribers } from './topic-subscribers.js';

/** The sequence number of an owner's first checkpoint, which `Acquisitions` writes. */
export const FIRST_SEQUENCE = 1;

const SLICE_RECORDS = 500;
const SLICE_BYTES = 1024 * 1024;
/** While no lane needs its records, the live reader only looks at the log's end this often. */
const LOOK_EVERY_MS = 1_000;
/**
 * The live reader yields to the event loop after it has had to build this many lanes that were not
 * in memory. In a burst of events for many customers, the first lanes can then finish and be
 * evicted before the last ones are built.
 */
export const WAKES_PER_TURN = 5;

/** The result of acquiring a partition: what a new `PartitionOwner` starts from. */
export interface Ownership {
  readonly name: PartitionName;
  readonly topicId: string;
  readonly ownerEpoch: number;
  readonly endOffset: number;
  readonly reconciled: ReconciledState;
}

/** The engine provides these services and callbacks to each partition. */
export interface PartitionServices extends LaneServices {
  readonly windowLimits: WindowLimits;
  /** Whether this process is certain to be a member of the group. */
  readonly mayDeliver: () => boolean;
  readonly mayWake: () => boolean;
  readonly subscribers: TopicSubscribers;
  readonly decoder: Decoder;
  /**
   * Called when the partition must be acquired again, because its log has changed, for example by a
   * truncation.
   */
  readonly onLogLost: (owner: PartitionOwner) => void;
  /** Called when the partition has changes to store, or unsettled events. This happens often. */
  readonly onChange: (owner: PartitionOwner) => void;
}

/** A partition's checkpoint, together with the changes that each lane has contributed to it. */
export interface OwnedCheckpoint {
  readonly checkpoint: PartitionCheckpoint;
  readonly parts: readonly (readonly [OwnedLane, LaneChanges])[];
  /** How many of the checkpoint's gaps belong to lanes that are not in memory. */
  readonly sleeperGaps: number;
}

/**
 * A partition that this process owns. Its live reader reads each record once for all subscriptions,
 * and offers it to the matching lanes (a lane is one subscription in one partition). A lane that
 * cannot keep up switches to catch-up reading from its own position, so that it does not slow down
 * the others. The owner also collects the changes of all its lanes into one checkpoint.
 *
 * The owner maintains the floor: the lowest offset that is not settled, and where the next owner
 * would start reading. The floor may pass an event only if each lane that uses the live reader has
 * finished the event, or has a stored record of it. The live reader stops when it is too far beyond
 * the stored floor, which bounds both memory and the deliveries that a crash repeats.
 *
 * With one reader and one floor for all subscriptions, a successful delivery needs no database row,
 * and checkpoints can skip idle lanes. Each checkpoint carries the owner epoch, so the store
 * rejects it once another process has acquired the partition.
 */
export class PartitionOwner implements LaneOwner, LoopOwner {
  readonly name: PartitionName;
  readonly topicId: string;
  readonly ownerEpoch: number;
  endOffset: number;
  recentEvents: RecentEvents | undefined;
  readonly lanes: PartitionLanes;
  readonly behind: CatchUpReader;
  readonly pace = new LivePace(() => this.mustFollowTail);
  private readonly live: PartitionLoop;
  private readonly window: ReadWindow;
  private readonly decoding: LiveDecoding;
  private readonly roomMade = new WakeUp();
  /**
   * Gaps (ranges of lost events) of lanes that are not in memory. Every checkpoint includes them
   * until the store has confirmed them.
   */
  private readonly sleeperGaps: LaneGap[] = [];
  /** The queues whose consumer groups read this partition themselves. See `isUnneeded`. */
  private readonly leftToMembers = new Set<string>();
  private readonly needed = new WakeUp();
  private nextOffset: number;
  /** The unprocessed part of the last slice, which waits for a later turn of the event loop. */
  private rest: LogSlice | undefined;
  private sequence = FIRST_SEQUENCE;
  private storedSequence = FIRST_SEQUENCE;
  private storedFloor: number;
  private hasAllLanes = false;
  private isStartCancelled = false;
  /** Why the live reader's last read has failed. */
  private readError: string | undefined;
  private ending = false;
  /** Whether `drop` has removed the lanes. A later checkpoint would miss their unsettled events. */
  private dropped = false;
  /** Counts the attempts that ended since the last checkpoint was collected. */
  private endedAttempts = 0;
  /** Counts the ended attempts whose checkpoint is collected, but not stored yet. */
  private collectedAttempts = 0;

  constructor(
    ownership: Ownership,
    readonly services: PartitionServices,
  ) {
    const { reconciled } = ownership;
    this.name = ownership.name;
    this.topicId = ownership.topicId;
    this.ownerEpoch = ownership.ownerEpoch;
    this.endOffset = ownership.endOffset;
    this.lanes = new PartitionLanes(this, services.subscribers, reconciled);
    this.nextOffset = reconciled.floor;
    this.behind = new CatchUpReader(this);
    this.window = new ReadWindow(services.windowLimits);
    this.decoding = new LiveDecoding(services, this.lanes);
    const { floor: offset, leaderEpoch, readUntil } = reconciled;
    const taken = { topicId: ownership.topicId, offset, leaderEpoch };
    this.live = new PartitionLoop(services.eventLog, this, taken, readUntil);
    this.storedFloor = reconciled.floor;
  }

  get liveOffset(): number {
    return this.nextOffset;
  }
  get mayDeliver(): boolean {
    return !this.ending && this.services.mayDeliver();
  }
  /**
   * The stored floor, where a new owner's live reader would start. Lanes in catch-up reading store
   * their own offsets.
   */
  get floor(): number {
    return this.storedFloor;
  }
  /** The lanes that are in memory. Idle lanes are evicted, and are not included. */
  get allLanes(): readonly OwnedLane[] {
    return this.lanes.allAwake;
  }
  /** How many events have been read beyond the stored floor. */
  get beyondFloor(): number {
    return this.window.size;
  }

  /**
   * Estimates how many deliveries a crash would repeat now. While they are few, the next checkpoint
   * may wait for more.
   */
  get unsaved(): number {
    return Math.max(this.beyondFloor, this.collectedAttempts + this.endedAttempts);
  }
  /**
   * Whether a lane has changes that should be stored soon, so that the next checkpoint must not
   * wait for more deliveries.
   */
  get hasChanges(): boolean {
    for (const { lane } of this.lanes.active) if (lane.checkpoints.hasChanges) return true;
    return this.lanes.hasProofs;
  }
  /** Whether checkpoints can skip this partition until it next calls `onChange`. */
  get isIdle(): boolean {
    const { active, hasProofs } = this.lanes;
    return this.storedFloor === this.nextOffset && active.size === 0 && !hasProofs;
  }

  /**
   * Why the partition's new events are not being delivered, or undefined if there is no problem.
   * This text is logged for operators.
   */
  get unservedReason(): string | undefined {
    if (this.hasAllLanes) return this.readError;
    return `${this.lanes.size} of ${this.services.subscribers.size} subscriptions started`;
  }

  leaderEpochOf(offset: number): number {
    return this.live.leaderEpochAt({ topicId: this.topicId, offset: offset + 1 });
  }

  laneChanged(subscriptionUid: string): void {
    const lane = this.lanes.ifAwake(subscriptionUid);
    if (lane === undefined) return;
    this.lanes.active.add(lane);
    this.changed();
  }

  attemptEnded(): void {
    this.endedAttempts += 1;
  }

  /**
   * Adds the lanes of all subscriptions, and then starts reading. The floor does not move until
   * then, so it cannot pass the events of a lane that has not been added yet.
   */
  async start(): Promise<void> {
    await forEachYielding(
      this.lanes.toStart(),
      (each) => this.lanes.add(each),
      () => this.isStartCancelled,
    );
    this.hasAllLanes = !this.isStartCancelled;
    if (this.hasAllLanes) void this.live.run();
  }

  /** Notes that a queue's lane follows the reports of its members, and not the log. */
  leaveToMembers(uid: string): void {
    this.leftToMembers.add(uid);
  }

  remove(uid: string): void {
    if (this.leftToMembers.delete(uid)) this.needed.wake();
    this.lanes.remove(uid);
    this.changed();
  }

  /** Passes manual retries and resends, which users have requested, to their lanes. */
  addManualRetry(stored: readonly PendingRecord[]): void {
    const now = this.services.clock.monotonicMs();
    for (const one of stored) {
      const owned = this.lanes.wake(one.subscriptionUid);
      if (owned !== undefined) owned.lane.addManualRetry(one, now, this.liveOffset);
      else this.lanes.keepUnattached(one);
      this.laneChanged(one.subscriptionUid);
    }
    for (const { subscriptionUid } of stored)
      this.lanes.ifAwake(subscriptionUid)?.subscriber.pump();
  }

  /**
   * Passes users' requests to retry waiting events now to their lanes. Skips those of subscriptions
   * that this process does not know yet.
   */
  retryNow(retries: readonly StoredRetry[]): void {
    const touched = new Set<Subscriber>();
    for (const one of retries) {
      const owned = this.lanes.wake(one.subscriptionUid);
      if (owned === undefined || owned.lane.knowsRetry(one, one.operationId)) continue;
      owned.lane.retryNow(one, one.operationId);
      this.lanes.active.add(owned);
      touched.add(owned.subscriber);
    }
    for (const subscriber of touched) subscriber.retryNow();
    this.changed();
  }

  /**
   * Replaces a lane with a new one at the seek's position. No checkpoint may be running. The old
   * lane stops at once, but is replaced only after its attempts have ended, because a late attempt
   * could break the order of its key.
   * @returns whether the seek is unfinished and should be tried again soon
   * @throws if it is unknown whether the store has moved the lane; acquire the partition again then
   */
  async seek(seek: StoredSeek, store: Pick<CheckpointStore, 'seek' | 'move'>): Promise<boolean> {
    const { subscriptionUid, offset, keptUntil, handled } = seek;
    const owned = this.lanes.wake(subscriptionUid);
    if (owned === undefined || seek.topicId !== this.topicId) return false;
    if (!owned.stopForSeek(seek)) return true;
    const { passed } = owned;
    const row: LaneRow = {
      subscriptionUid,
      fromOffset: offset,
      reason: 'seek',
      haltedAt: null,
      filterRevision: newestRevision(owned.subscriber.state),
      settled: null,
      order: owned.lane.position.order,
      seek: seek.number,
      putAt: offset,
      putEpoch: seek.leaderEpoch ?? undefined,
      ...(keptUntil != null && afterMove(passed, offset, keptUntil, handled)),
    };
    const isAnnounced = owned.subscriber.hasOutcomes;
    const move = { seek, ownerEpoch: this.ownerEpoch, row, passed, isAnnounced };
    const stored = await (keptUntil == null
      ? store.seek(move).then((pending) => pending && { row, pending })
      : store.move(move));
    if (stored === undefined || this.lanes.ifAwake(subscriptionUid) !== owned) return true;
    this.remove(subscriptionUid);
    this.lanes.open(owned.subscriber, stored.row, stored.pending);
    return false;
  }

  /** The live reader calls the members from here to `onFailure`. `LoopOwner` describes them. */
  get next(): ReadFrom {
    const { topicId, nextOffset: offset } = this;
    // After a failure or a pause, read without waiting, so that `readError` and `isAway` clear even
    // if no new event comes.
    const maxWaitMs = this.readError === undefined && !this.pace.isAway ? undefined : 0;
    return {
      topic: this.name.topic,
      partition: this.name.partition,
      topicId,
      offset,
      maxRecords: SLICE_RECORDS,
      maxBytes: SLICE_BYTES,
      maxWaitMs,
    };
  }

  async ready(signal: AbortSignal): Promise<boolean> {
    while (this.rest !== undefined) {
      await nextTurn();
      if (signal.aborted) return true;
      this.take(this.rest);
    }
    if (this.isUnneeded) await this.skipToEnd(signal);
    else if (this.pace.shouldPause) {
      // Close the reader first, or the long poll at the log's end would keep fetching this
      // partition.
      await this.live.release();
      await this.pace.pause(signal);
    }
    while (this.window.full && !signal.aborted) await this.roomMade.wait(1_000, signal);
    return true;
  }

  async beforeTake({ records }: LogSlice): Promise<void> {
    if (this.services.decoder.decodes(this.name.topic)) await this.decoding.prepare(records);
  }

  take(slice: LogSlice): void {
    this.readError = undefined;
    this.rest = undefined;
    const { subscribers, decoder } = this.services;
    const readAt = this.services.clock.monotonicMs();
    const touched = new Set<Subscriber>();
    const taken: ReadEvent[] = [];
    let bytes = 0;
    const offer = (read: ReadEvent, candidates: readonly KnownSubscription[]): void => {
      let isTaken = false;
      for (const known of candidates) {
        const lane = this.lanes.wakeFor(known, read);
        if (lane?.followsLive !== true || !lane.offer(read, readAt)) continue;
        this.lanes.active.add(lane);
        touched.add(lane.subscriber);
        isTaken = true;
      }
      if (!isTaken) return;
      taken.push(read);
      bytes += read.decodedBytes;
    };
    const offerDecoded = decoder.decodes(this.name.topic) ? this.decoding.slice(offer) : undefined;
    const events: ReadEvent[] = [];
    const mostAwake = this.lanes.awakeCount + WAKES_PER_TURN;
    for (const record of slice.records) {
      if (this.lanes.awakeCount >= mostAwake) break;
      const read = ReadEvent.of(record);
      events.push(read);
      bytes += read.bytes;
      offer(read, (offerDecoded ? subscribers.raw : subscribers).candidates(read));
      offerDecoded?.(read);
    }
    detachIfFew(taken);
    const from = this.nextOffset;
    const left = slice.records.slice(events.length);
    if (left.length > 0) this.rest = { ...slice, records: left };
    else this.pace.took(slice, readAt);
    this.nextOffset = Math.max(from, left[0]?.offset ?? slice.nextOffset);
    this.endOffset = slice.endOffset;
    this.behind.liveMoved(from, events);
    this.window.add({ nextOffset: this.nextOffset, records: events.length, bytes });
    for (const subscriber of touched) subscriber.pump();
    // Only once for each slice: in a burst, thousands of lanes may be behind.
    if (left.length === 0)
      for (const lane of this.lanes.active) if (!lane.followsLive) lane.progressed();
    this.changed();
  }

  onLost(error: PositionLost): boolean {
    const gap = skippedAfter(error, { topicId: this.topicId, offset: this.nextOffset });
    if (gap === undefined) {
      this.services.log.warn(`The log of ${nameOf(this.name)} has changed: ${error.message}`);
      this.live.close();
      this.services.onLogLost(this);
      return true;
    }
    for (const subscriptionUid of this.lanes.liveSleepers())
      this.sleeperGaps.push({ subscriptionUid, gap });
    for (const lane of this.allLanes) {
      if (!lane.followsLive) continue;
      lane.lane.recordGap(gap);
      this.lanes.active.add(lane);
    }
    this.nextOffset = gap.to;
    this.behind.liveMoved(gap.from);
    this.changed();
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    this.readError = `reading fails: ${messageOf(error)}`;
    this.pace.interrupted();
    if (failures > 1) return;
    this.services.log.warn(`Reading ${nameOf(this.name)} failed, will retry: ${String(error)}`);
  }

  /**
   * Collects the partition's floor and its lanes' changes into the next checkpoint. After trying to
   * write it, pass it to `stored` or `notStored`. Returns undefined if nothing has changed.
   */
  nextCheckpoint(): OwnedCheckpoint | undefined {
    if (this.dropped) return undefined;
    const { laneLimits, clock } = this.services;
    const now = clock.monotonicMs();
    const readBefore = now - laneLimits.settleWithinMs;
    for (const lane of this.lanes.active) lane.review(readBefore);
    const floor = this.presentFloor();
    for (const lane of this.lanes.active) {
      lane.lane.checkpoints.reviewSettled(floor);
      // A lane that contributes to this checkpoint is not idle, so it stays active until the next.
      if (!lane.isIdle) continue;
      this.lanes.active.delete(lane);
      lane.idleSince = now;
    }
    this.reviewRecentEvents();
    this.recentEvents?.forgetIfUnusedSince(readBefore);
    const moved = floor !== this.storedFloor;
    const changed = [...this.lanes.active].filter(({ lane }) => lane.checkpoints.hasPart(moved));
    if (!moved && changed.length === 0 && !this.lanes.hasProofs) return undefined;
    this.collectedAttempts += this.endedAttempts;
    this.endedAttempts = 0;
    return this.checkpointOf(floor, changed);
  }

  stored({ checkpoint, parts, sleeperGaps }: OwnedCheckpoint): void {
    this.sleeperGaps.splice(0, sleeperGaps);
    this.lanes.proofsStored(checkpoint.covered ?? []);
    this.storedSequence = checkpoint.sequence;
    this.storedFloor = checkpoint.floor;
    this.collectedAttempts = 0;
    this.window.passed(checkpoint.floor);
    this.roomMade.wake();
    for (const [lane, changes] of parts) {
      lane.lane.checkpoints.stored(changes);
      if (changes.written.length + changes.ended.length + changes.freedKeys.length > 0)
        lane.subscriber.pump();
    }
  }

  notStored({ parts }: OwnedCheckpoint): void {
    for (const [lane, changes] of parts) lane.lane.checkpoints.notStored(changes);
  }

  cancelStart(): void {
    this.isStartCancelled = true;
  }

  /**
   * Stops reading and sending for good, because the partition is being handed over or dropped.
   * Running attempts continue.
   */
  stopTaking(): void {
    this.cancelStart();
    this.ending = true;
    this.pace.interrupted();
    this.live.close();
  }

  /**
   * Prepares a handover to another process. Lanes with unsettled events switch to catch-up reading,
   * so that they store their own offsets. The floor can then advance, and the next owner does not
   * repeat the events of the other lanes.
   */
  separateLanes(): void {
    for (const { lane } of this.lanes.active) {
      lane.review(Infinity, this.nextOffset);
      const { followsLive, lowestUnsettled } = lane.position;
      if (followsLive && lowestUnsettled !== undefined) lane.goBehind('full', this.nextOffset);
    }
    this.changed();
  }

  /** Closes all lanes without a checkpoint. The next owner repeats the work that was not saved. */
  drop(): void {
    this.dropped = true;
    this.stopTaking();
    this.behind.close();
    this.lanes.clear();
  }

  /** Requests a checkpoint. */
  changed(): void {
    if (!this.dropped) this.services.onChange(this);
  }

  private get mustFollowTail(): boolean {
    const { subscribers, clock } = this.services;
    // A pause empties the partition's cache, so a quick drain would fetch each record many times.
    const drains = clock.monotonicMs() - this.behind.lastReadAt < PACE_MS;
    return drains || subscribers.awaitsEvents(this.name.partition);
  }

  /** Whether all of the topic's subscriptions are queues whose members read this partition. */
  private get isUnneeded(): boolean {
    const { leftToMembers, lanes } = this;
    if (leftToMembers.size === 0) return false;
    for (const uid of leftToMembers) if (lanes.followsLive(uid)) leftToMembers.delete(uid);
    for (const { state } of this.services.subscribers)
      if (!leftToMembers.has(state.uid)) return false;
    return true;
  }

  /**
   * Waits, and then passes all records but the last. Reading that one shows the leader epoch, and
   * whether the topic was deleted or its log has become shorter.
   */
  private async skipToEnd(signal: AbortSignal): Promise<void> {
    this.pace.interrupted();
    this.needed.reset();
    await this.live.release();
    await this.needed.wait(untilNextTick(LOOK_EVERY_MS), signal);
    const { topic, partition } = this.name;
    const ends = await this.services.eventLog.admin.knownOffsets(topic, 'latest', [partition]);
    const [from, last] = [this.nextOffset, (ends.get(partition) ?? 0) - 1];
    if (signal.aborted || !this.isUnneeded || last <= from) return;
    this.nextOffset = last;
    this.behind.liveMoved(from);
  }

  /** Keeps a cache of parsed events only while several lanes in catch-up reading can share it. */
  private reviewRecentEvents(): void {
    let readers = 0;
    for (const { lane, subscriber } of this.lanes.active)
      if (!lane.position.followsLive && subscriber.mayRead) readers += 1;
    this.recentEvents = readers > 1 ? (this.recentEvents ?? new RecentEvents()) : undefined;
  }

  private presentFloor(): number {
    let floor = this.nextOffset;
    for (const { lane } of this.lanes.active) {
      const bound = lane.position.liveBound;
      if (bound !== undefined && bound < floor) floor = bound;
    }
    return Math.max(floor, this.storedFloor);
  }

  private checkpointOf(floor: number, lanes: readonly OwnedLane[]): OwnedCheckpoint {
    const now = this.services.clock.now().getTime();
    const sequence = (this.sequence += 1);
    const parts: (readonly [OwnedLane, LaneChanges])[] = [];
    try {
      for (const lane of lanes) {
        const runningDue = now + lane.subscriber.attemptTimeoutMs;
        parts.push([lane, lane.lane.checkpoints.collect({ floor, sequence, runningDue })]);
      }
    } catch (error) {
      for (const [lane, collected] of parts) lane.lane.checkpoints.notStored(collected);
      throw error;
    }
    const changes = parts.map(([, part]) => part);
    const checkpoint: PartitionCheckpoint = {
      topic: this.name.topic,
      partition: this.name.partition,
      topicId: this.topicId,
      ownerEpoch: this.ownerEpoch,
      sequence,
      buildsOn: this.storedSequence,
      floor,
      leaderEpoch: this.live.leaderEpochAt(this.next),
      retire: null,
      lanes: changes.flatMap(({ row }) => row ?? []),
      covered: this.lanes.nextProofs(),
      writes: changes.flatMap(({ writes }) => writes),
      ends: changes.flatMap(({ ends }) => ends),
      earlyEnds: changes.flatMap(({ earlyEnds }) => earlyEnds),
      freedKeys: changes.flatMap(({ freedKeys }) => freedKeys),
      results: changes.flatMap(({ results }) => results),
      outcomes: changes.flatMap(({ outcomes }) => outcomes),
      shifts: parts.flatMap(([{ lane }, { shifts }]) =>
        shifts.map((shift) => ({ ...shift, subscriptionUid: lane.subscriptionUid })),
      ),
      gaps: [...this.sleeperGaps, ...changes.flatMap(({ gaps }) => gaps)],
      operations: changes.flatMap(({ operations }) => operations),
      failedRetries: changes.flatMap(({ failedRetries }) => failedRetries),
    };
    return { checkpoint, parts, sleeperGaps: this.sleeperGaps.length };
  }
}
