/** Long because starting, reading and checkpointing share the partition's lanes and its floor. */
import { forEachYielding } from '#common/async/for-each-yielding.js';
import { WakeUp } from '#common/async/wake-up.js';
import { groupBy } from '#common/collections/group-by.js';
import { messageOf } from '#common/errors/message-of.js';
import type { LogSlice } from '#kafka/client/event-log.js';
import {
  PartitionLoop,
  type LoopOwner,
  type PositionLost,
  type ReadFrom,
} from '#kafka/client/partition-loop.js';
import { skippedAfter } from '#kafka/client/position.js';
import { newestRevision } from '#shared/subscriptions/domain/subscription-matcher.js';
import {
  nameOf,
  type CheckpointStore,
  type LaneRow,
  type PartitionCheckpoint,
  type PartitionName,
  type PendingRecord,
  type StoredRetry,
  type StoredSeek,
} from '../core/checkpoint.js';
import type { LaneChanges } from '../core/lane/lane-journal.js';
import { ReadWindow, type WindowLimits } from '../core/read-window.js';
import type { ReconciledState } from '../core/reconcile.js';
import type { LaneOwner, LaneServices } from './lane-owner.js';
import { LiveDecoding } from './live-decoding.js';
import { OwnedLane } from './owned-lane.js';
import type { Decoder } from './ports.js';
import { detachIfFew, ReadEvent } from './read-event.js';
import { RecentEvents } from './recent-events.js';
import type { Subscriber } from './subscriber.js';
import type { TopicSubscribers } from './topic-subscribers.js';

/** Sequence of the checkpoint that the acquisition writes. */
export const FIRST_SEQUENCE = 1;

const SLICE_RECORDS = 500;
const SLICE_BYTES = 1024 * 1024;

/** The result of an acquisition. */
export interface Ownership {
  readonly name: PartitionName;
  readonly topicId: string;
  readonly ownerEpoch: number;
  readonly endOffset: number;
  readonly reconciled: ReconciledState;
  /** The number of pending records that count against each subscription's limit, by its uid. */
  readonly counts: ReadonlyMap<string, number>;
}

/** The engine provides these services and callbacks to each partition. */
export interface PartitionServices extends LaneServices {
  readonly windowLimits: WindowLimits;
  /** Whether this process is certain to be a member of the group. */
  readonly mayDeliver: () => boolean;
  readonly subscribers: TopicSubscribers;
  readonly decoder: Decoder;
  /** The partition must be acquired again, because its log has changed. */
  readonly onLogLost: (owner: PartitionOwner) => void;
  /** The partition has changes to store, or unsettled events. Called often. */
  readonly onChange: (owner: PartitionOwner) => void;
  /** A subscription has as many rows as it may have. Called often. */
  readonly onFull: (subscriber: Subscriber) => void;
}

/** The stored state of a subscription in a partition. */
interface StoredLane {
  readonly row?: LaneRow | undefined;
  readonly pending: PendingRecord[];
}

function storedLanesOf({ reconciled }: Ownership): Map<string, StoredLane> {
  const stored = new Map<string, StoredLane>();
  for (const row of reconciled.lanes) stored.set(row.subscriptionUid, { row, pending: [] });
  const kept = groupBy(reconciled.pending, ({ subscriptionUid }) => subscriptionUid);
  for (const [uid, pending] of kept) stored.set(uid, { ...stored.get(uid), pending });
  return stored;
}

/** A checkpoint and the lanes' parts of it. */
export interface OwnedCheckpoint {
  readonly checkpoint: PartitionCheckpoint;
  readonly parts: readonly (readonly [OwnedLane, LaneChanges])[];
}

/** A partition that this process owns. It reads the partition once for all subscriptions. */
export class PartitionOwner implements LaneOwner, LoopOwner {
  readonly name: PartitionName;
  readonly topicId: string;
  readonly ownerEpoch: number;
  endOffset: number;
  recentEvents: RecentEvents | undefined;
  private readonly lanes = new Map<string, OwnedLane>();
  /** The lanes that may have events or changes. Checkpoints skip all other lanes. */
  private readonly active = new Set<OwnedLane>();
  private readonly rowCounts: Ownership['counts'];
  private readonly live: PartitionLoop;
  private readonly window: ReadWindow;
  private readonly decoding: LiveDecoding;
  private readonly roomMade = new WakeUp();
  /** Stored state of subscriptions that this process does not know yet. */
  private readonly unattached: Map<string, StoredLane>;
  private nextOffset: number;
  private sequence = FIRST_SEQUENCE;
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
    this.rowCounts = ownership.counts;
    this.nextOffset = reconciled.floor;
    this.window = new ReadWindow(services.windowLimits);
    this.decoding = new LiveDecoding(services, this.lanes);
    const { floor: offset, leaderEpoch, readUntil } = reconciled;
    const taken = { topicId: ownership.topicId, offset, leaderEpoch };
    this.live = new PartitionLoop(services.eventLog, this, taken, readUntil);
    this.storedFloor = reconciled.floor;
    this.unattached = storedLanesOf(ownership);
  }

  get liveOffset(): number {
    return this.nextOffset;
  }
  get mayDeliver(): boolean {
    return !this.ending && this.services.mayDeliver();
  }
  /** A new owner's live reader would start here. Lanes that are behind store their own offsets. */
  get floor(): number {
    return this.storedFloor;
  }
  get allLanes(): readonly OwnedLane[] {
    return [...this.lanes.values()];
  }
  /** Events read beyond the stored floor. */
  get beyondFloor(): number {
    return this.window.size;
  }

  /** Estimates how many deliveries a crash would repeat now. */
  get unsaved(): number {
    return Math.max(this.beyondFloor, this.collectedAttempts + this.endedAttempts);
  }
  /** Whether there are changes that should be stored soon. */
  get hasChanges(): boolean {
    for (const { lane } of this.active) if (lane.checkpoints.hasChanges) return true;
    return false;
  }
  /** Whether nothing changes until the next call of `onChange`. */
  get isIdle(): boolean {
    return this.storedFloor === this.nextOffset && this.active.size === 0;
  }

  /** Why the partition's new events are not delivered; undefined: there is no problem. */
  get unservedReason(): string | undefined {
    if (this.hasAllLanes) return this.readError;
    return `${this.lanes.size} of ${this.services.subscribers.size} subscriptions started`;
  }

  leaderEpochOf(offset: number): number {
    return this.live.leaderEpochAt({ topicId: this.topicId, offset: offset + 1 });
  }

  laneOf(subscriptionUid: string): OwnedLane | undefined {
    return this.lanes.get(subscriptionUid);
  }

  laneChanged(subscriptionUid: string): void {
    const lane = this.lanes.get(subscriptionUid);
    if (lane === undefined) return;
    this.active.add(lane);
    this.changed();
  }

  attemptEnded(): void {
    this.endedAttempts += 1;
  }

  /**
   * Creates the lanes of all subscriptions, and then starts reading. The floor stands still until
   * then, so it covers the lanes that do not exist yet.
   */
  async start(): Promise<void> {
    const { subscribers } = this.services;
    await forEachYielding(
      subscribers,
      (each) => this.add(each),
      () => this.isStartCancelled,
    );
    this.hasAllLanes = !this.isStartCancelled;
    if (this.hasAllLanes) void this.live.run();
  }

  /** Adds a subscription that is new, or that this process learns of late. */
  add(subscriber: Subscriber): void {
    const { uid } = subscriber.state;
    if (this.lanes.has(uid)) return;
    const stored = this.unattached.get(uid);
    this.unattached.delete(uid);
    this.addLane(subscriber, stored?.row, stored?.pending ?? []);
  }

  remove(uid: string): void {
    // Forget the stored position. The floor moves on, so a subscription that returns would
    // otherwise miss events. It reads from its start instead.
    this.unattached.delete(uid);
    const lane = this.lanes.get(uid);
    if (lane === undefined) return;
    lane.close();
    this.active.delete(lane);
    this.lanes.delete(uid);
    this.changed();
  }

  /** Takes pending records that users redrove or resent. */
  redrive(stored: readonly PendingRecord[]): void {
    const now = this.services.clock.monotonicMs();
    for (const one of stored) {
      const owned = this.lanes.get(one.subscriptionUid);
      if (owned !== undefined) owned.lane.restore(one, now);
      else this.keepUnattached(one);
      this.laneChanged(one.subscriptionUid);
    }
    for (const { subscriptionUid } of stored) this.lanes.get(subscriptionUid)?.subscriber.pump();
  }

  /** Takes requested retries, except those of subscriptions that this process does not know yet. */
  retryNow(retries: readonly StoredRetry[]): void {
    const touched = new Set<Subscriber>();
    for (const one of retries) {
      const owned = this.lanes.get(one.subscriptionUid);
      if (owned === undefined) continue;
      owned.lane.retryNow(one, one.operationId);
      this.active.add(owned);
      touched.add(owned.subscriber);
    }
    for (const subscriber of touched) subscriber.retryNow();
    this.changed();
  }

  /**
   * Replaces a lane by one at a seek's position. No checkpoint may be under way. The lane stops at
   * once, but moves only after its attempts have ended: a late one could break its key's order.
   * @returns whether to try again soon
   * @throws if the store may or may not have moved the lane: then acquire the partition again
   */
  async seek(seek: StoredSeek, store: Pick<CheckpointStore, 'seek'>): Promise<boolean> {
    const { subscriptionUid, offset } = seek;
    const owned = this.lanes.get(subscriptionUid);
    if (owned === undefined || seek.topicId !== this.topicId) return false;
    if (!owned.stopForSeek(seek)) return true;
    const row: LaneRow = {
      subscriptionUid,
      fromOffset: offset,
      reason: 'seek',
      haltedAt: null,
      filterRevision: newestRevision(owned.subscriber.state),
      settled: null,
      seek: seek.number,
      putAt: offset,
      putEpoch: seek.leaderEpoch ?? undefined,
    };
    const kept = await store.seek({ seek, ownerEpoch: this.ownerEpoch, row, passed: owned.passed });
    if (kept === undefined || this.lanes.get(subscriptionUid) !== owned) return true;
    this.remove(subscriptionUid);
    this.addLane(owned.subscriber, row, kept);
    return false;
  }

  recount(uid: string, rows: number): void {
    this.lanes.get(uid)?.recount(rows);
  }

  /** The live reader calls the members from here to `onFailure`. `LoopOwner` describes them. */
  get next(): ReadFrom {
    const { topicId, nextOffset: offset } = this;
    // After a failure, read without waiting, so `readError` clears even if no new event comes.
    const maxWaitMs = this.readError === undefined ? undefined : 0;
    return {
      ...this.name,
      topicId,
      offset,
      maxRecords: SLICE_RECORDS,
      maxBytes: SLICE_BYTES,
      maxWaitMs,
    };
  }

  async ready(signal: AbortSignal): Promise<boolean> {
    while (this.window.full && !signal.aborted) await this.roomMade.wait(1_000, signal);
    return true;
  }

  async beforeTake({ records }: LogSlice): Promise<void> {
    if (this.services.decoder.decodes(this.name.topic)) await this.decoding.prepare(records);
  }

  take(slice: LogSlice): void {
    this.readError = undefined;
    const { subscribers, decoder } = this.services;
    const readAt = this.services.clock.monotonicMs();
    const touched = new Set<Subscriber>();
    const taken: ReadEvent[] = [];
    let bytes = 0;
    const offer = (read: ReadEvent, candidates: readonly Subscriber[]): void => {
      let isTaken = false;
      for (const subscriber of candidates) {
        const lane = this.lanes.get(subscriber.state.uid);
        if (lane?.followsLive !== true || !lane.offer(read, readAt)) continue;
        this.active.add(lane);
        touched.add(subscriber);
        isTaken = true;
      }
      if (!isTaken) return;
      taken.push(read);
      bytes += read.decodedBytes;
    };
    const offerDecoded = decoder.decodes(this.name.topic) ? this.decoding.slice(offer) : undefined;
    for (const record of slice.records) {
      bytes += record.bytes;
      const read = ReadEvent.of(record);
      offer(read, (offerDecoded ? subscribers.raw : subscribers).candidates(read));
      offerDecoded?.(read);
    }
    detachIfFew(taken);
    this.nextOffset = Math.max(this.nextOffset, slice.nextOffset);
    this.endOffset = slice.endOffset;
    this.window.add({ nextOffset: this.nextOffset, records: slice.records.length, bytes });
    for (const subscriber of touched) subscriber.pump();
    for (const lane of this.active) if (!lane.followsLive) lane.progressed();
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
    for (const lane of this.lanes.values()) {
      if (!lane.followsLive) continue;
      lane.lane.recordGap(gap);
      this.active.add(lane);
    }
    this.nextOffset = gap.to;
    this.changed();
    return true;
  }

  onFailure(error: unknown, failures: number): void {
    this.readError = `reading fails: ${messageOf(error)}`;
    if (failures > 1) return;
    this.services.log.warn(`Reading ${nameOf(this.name)} failed, will retry: ${String(error)}`);
  }

  /** The next checkpoint; undefined: nothing has changed. */
  nextCheckpoint(): OwnedCheckpoint | undefined {
    if (this.dropped) return undefined;
    const { laneLimits, clock } = this.services;
    const readBefore = clock.monotonicMs() - laneLimits.settleWithinMs;
    for (const lane of this.active) lane.review(readBefore);
    const floor = this.presentFloor();
    for (const lane of this.active) {
      lane.lane.checkpoints.reviewSettled(floor);
      if (lane.subscriber.budget.exhausted) this.services.onFull(lane.subscriber);
      // A lane with a part in this checkpoint is not idle, so it stays until the next one.
      if (lane.isIdle) this.active.delete(lane);
    }
    this.reviewRecentEvents();
    this.recentEvents?.forgetIfUnusedSince(readBefore);
    const moved = floor !== this.storedFloor;
    const changed = [...this.active].filter(({ lane }) => lane.checkpoints.hasPart(moved));
    if (!moved && changed.length === 0) return undefined;
    this.collectedAttempts += this.endedAttempts;
    this.endedAttempts = 0;
    return this.checkpointOf(floor, changed);
  }

  stored({ checkpoint, parts }: OwnedCheckpoint): void {
    this.storedFloor = checkpoint.floor;
    this.collectedAttempts = 0;
    this.window.passed(checkpoint.floor);
    this.roomMade.wake();
    for (const [lane, changes] of parts) {
      lane.lane.checkpoints.stored(changes);
      if (changes.written.length + changes.ended.length > 0 || changes.freedKeys)
        lane.subscriber.pump();
    }
  }

  notStored({ parts }: OwnedCheckpoint): void {
    for (const [lane, changes] of parts) lane.lane.checkpoints.notStored(changes);
  }

  cancelStart(): void {
    this.isStartCancelled = true;
  }

  /** Stops reading and sending. Running attempts continue. */
  stopTaking(): void {
    this.cancelStart();
    this.ending = true;
    this.live.close();
  }

  /**
   * Prepares a handover. Lanes with unsettled events go behind and store their own offsets. The
   * floor can then advance, so the next owner does not repeat the events of the other lanes.
   */
  separateLanes(): void {
    for (const { lane } of this.active) {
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
    for (const lane of this.lanes.values()) lane.close();
    this.lanes.clear();
    this.active.clear();
  }

  private changed(): void {
    if (!this.dropped) this.services.onChange(this);
  }

  private keepUnattached(one: PendingRecord): void {
    const stored: StoredLane = this.unattached.get(one.subscriptionUid) ?? { pending: [] };
    stored.pending.push(one);
    this.unattached.set(one.subscriptionUid, stored);
  }

  private addLane(
    subscriber: Subscriber,
    row: LaneRow | undefined,
    pending: readonly PendingRecord[],
  ): void {
    const { uid } = subscriber.state;
    const lane = new OwnedLane(this, subscriber, { row, rows: this.rowCounts.get(uid) ?? 0 });
    const now = this.services.clock.monotonicMs();
    // Restore leases first, or a redriven event with a lower offset would take a leased key's turn.
    const rank = ({ lease }: PendingRecord): number => (lease === undefined ? 1 : 0);
    const inOrder = pending.toSorted(
      (one, other) => rank(one) - rank(other) || one.offset - other.offset,
    );
    for (const one of inOrder) lane.lane.restore(one, now);
    this.lanes.set(uid, lane);
    lane.start();
    subscriber.pump();
  }

  /** Keeps a cache of parsed events only while several lanes catch up and can share it. */
  private reviewRecentEvents(): void {
    let readers = 0;
    for (const { lane, subscriber } of this.active)
      if (!lane.position.followsLive && subscriber.readsOn) readers += 1;
    this.recentEvents = readers > 1 ? (this.recentEvents ?? new RecentEvents()) : undefined;
  }

  private presentFloor(): number {
    let floor = this.nextOffset;
    for (const { lane } of this.active) {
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
        const inFlightDue = now + lane.subscriber.attemptTimeoutMs;
        parts.push([lane, lane.lane.checkpoints.collect({ floor, sequence, inFlightDue })]);
      }
    } catch (error) {
      for (const [lane, collected] of parts) lane.lane.checkpoints.notStored(collected);
      throw error;
    }
    const changes = parts.map(([, part]) => part);
    const checkpoint: PartitionCheckpoint = {
      ...this.name,
      topicId: this.topicId,
      ownerEpoch: this.ownerEpoch,
      sequence,
      floor,
      leaderEpoch: this.live.leaderEpochAt(this.next),
      retire: null,
      lanes: changes.flatMap(({ row }) => row ?? []),
      writes: changes.flatMap(({ writes }) => writes),
      ends: changes.flatMap(({ ends }) => ends),
      earlyEnds: changes.flatMap(({ earlyEnds }) => earlyEnds),
      freedKeys: changes.flatMap(({ freedKeys }) => freedKeys ?? []),
      results: changes.flatMap(({ results }) => results),
      shifts: parts.flatMap(([{ lane }, { shifts }]) =>
        shifts.map((shift) => ({ ...shift, subscriptionUid: lane.subscriptionUid })),
      ),
      gaps: changes.flatMap(({ gaps }) => gaps),
      operations: changes.flatMap(({ operations }) => operations),
      failedRetries: changes.flatMap(({ failedRetries }) => failedRetries),
    };
    return { checkpoint, parts };
  }
}
