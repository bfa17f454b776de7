import { retryUntilAborted } from '#lib/async/back-off.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { Gap } from '#model/log/position.js';
import { nameOf } from '../core/checkpoint.js';
import type { Lane } from '../core/lane.js';
import type { BehindLane, CatchUpReader } from './catch-up-reader.js';
import { LaneDecoding, type DecodingLane } from './lane-decoding.js';
import type { LaneOwner } from './lane-owner.js';
import { detachIfFew, type ReadEvent } from './read-event.js';

/** A delivery that waits longer than this shows that the receiver does not keep up. */
const KEEPS_UP_MS = 500;
/**
 * Each move of a lane's position costs a write of its row. So a lane that only skips other tenants'
 * events moves its position only this often.
 */
const MOVE_EVERY_MS = 30_000;

/** A lane, as `CatchUp` uses it. */
export interface CatchUpLane extends DecodingLane {
  readonly lane: Lane;
  readonly owner: LaneOwner;
  readonly subscriber: {
    /** Whether reading is worthwhile, because an event may be sent soon. */
    readonly mayRead: boolean;
    /** Whether nothing needs to be read before the next call of `begin`. */
    readonly mayStopReading: boolean;
    /** The monotonic time before which no attempt may start. It may lie in the past. */
    readonly waitsUntil: number;
    readonly sendsNothing: boolean;
    pump(): void;
  };
  /** Whether the lane's position may lag behind while its tenant has no events. */
  readonly mayIdle: boolean;
  offer(read: ReadEvent, readAt: number): boolean;
  countLookAhead(): void;
}

/**
 * Controls the catch-up reading of one lane (one subscription in one partition), in which the lane
 * reads from its own position. It decides when the lane gets events from the partition's
 * `CatchUpReader`, and when it rejoins the live reader that all subscriptions share. The switch
 * happens at one exact offset, so that no event is lost or read twice.
 */
export class CatchUp implements BehindLane {
  readonly tenant: string | null;
  private closed = false;
  private isPutChecked = false;
  /**
   * Set while the lane waits for an answer from Kafka or the schema registry. It leaves the
   * catch-up reader meanwhile, so that the other lanes need not wait.
   */
  private asking: AbortController | undefined;
  /**
   * A range of offsets in which the lane's tenant has no event. If `until` is Infinity, the range
   * ends at the live reader's offset.
   */
  private empty: { readonly from: number; until: number } | undefined;
  private movedAt: number;
  private readonly decoding: LaneDecoding;

  constructor(
    private readonly owned: CatchUpLane,
    private readonly reader: CatchUpReader,
  ) {
    this.tenant = owned.tenant;
    this.movedAt = this.now;
    this.decoding = new LaneDecoding(owned, owned.owner.services.laneLimits);
  }

  get offset(): number {
    const { nextOffset } = this.owned.lane.position;
    const { empty } = this;
    if (empty === undefined || nextOffset < empty.from) return nextOffset;
    return Math.max(nextOffset, Math.min(empty.until, this.owned.owner.liveOffset));
  }

  /**
   * Whether the lane is waiting for the catch-up reader to give it more records. That reader will
   * report any change, so checkpoints may skip the lane meanwhile.
   */
  get isReading(): boolean {
    return this.reader.isReading(this);
  }

  /**
   * Decides whether a lane in catch-up reading should read, wait, or rejoin the live reader. Call
   * it whenever that decision may have changed.
   */
  begin(): void {
    const { lane, owner, subscriber } = this.owned;
    const { position } = lane;
    if (this.closed || this.asking || position.followsLive || subscriber.mayStopReading)
      return this.leave();
    const { putEpoch } = position;
    if (putEpoch !== undefined && !this.isPutChecked) {
      // `putAt` is the offset at which a start or a seek has put the lane, and `putEpoch` is the
      // leader epoch of that time. If the live reader has read up to that offset in the same leader
      // epoch, it notices a truncation itself, and we need not ask Kafka.
      const isCovered =
        position.putAt === 0 || owner.leaderEpochOf(position.putAt - 1) === putEpoch;
      if (!isCovered) return this.ask(() => this.checkPut(putEpoch));
      this.isPutChecked = true;
    }
    const { offset } = this;
    if (offset < owner.liveOffset) {
      if (!this.mayRead) return this.leave();
      if (!this.decoding.lacksAt(offset)) return this.reader.read(this);
      return this.ask((signal) => this.decoding.ask(signal));
    }
    this.leave();
    if (offset > position.nextOffset && !(subscriber.sendsNothing && this.mayLag)) {
      this.passTo(offset);
      // Start deliveries only in a microtask: the caller may be in the middle of applying an
      // attempt's result or of a checkpoint.
      queueMicrotask(() => subscriber.pump());
    }
    if (this.mayRejoin()) {
      lane.rejoin(owner.liveOffset);
      owner.laneChanged(lane.subscriptionUid);
    } else if (subscriber.sendsNothing) {
      this.empty = { from: position.nextOffset, until: Infinity };
      this.reader.watch(this);
    }
  }

  close(): void {
    this.closed = true;
    this.asking?.abort();
    this.leave();
    this.reader.unwatch(this);
  }

  overtaken(offset: number): void {
    if (this.empty?.until === Infinity) this.empty.until = offset;
    this.owned.owner.laneChanged(this.owned.lane.subscriptionUid);
  }

  skip(until: number): boolean {
    const { lane, owner } = this.owned;
    if (until >= owner.liveOffset || !this.mayLag) return false;
    this.empty = { from: lane.position.nextOffset, until };
    return true;
  }

  take(events: readonly ReadEvent[], until: number): void {
    const { owned, offset, now } = this;
    if (!owned.lane.wantsMore) return this.leave();
    const unread = events.filter((read) => read.offset >= offset);
    const records = unread.map(({ record }) => record as LogRecord);
    const { recentEvents } = owned.owner;
    const taken = !owned.decoding.decoder
      ? unread
      : this.decoding.eventsOf(
          records,
          recentEvents && ((record, decoder) => recentEvents.of(record, now, decoder)),
        );
    detachIfFew(taken.filter((read) => owned.offer(read, now)));
    const next = unread[taken.length]?.offset ?? until;
    if (this.decoding.lacksAt(next))
      this.ask(() => this.decoding.prepare(records.slice(taken.length)));
    this.moveTo(next);
  }

  lose(gap: Gap): void {
    this.owned.lane.recordGap(gap);
    this.moveTo(gap.to);
  }

  /**
   * Stops getting slices. Checkpoints may have skipped the lane while it was waiting for slices, so
   * they must now include it again.
   */
  private leave(): void {
    if (this.reader.leave(this)) this.owned.owner.laneChanged(this.owned.lane.subscriptionUid);
  }

  private passTo(offset: number): void {
    const { lane, owner } = this.owned;
    lane.position.passTo(offset);
    this.movedAt = this.now;
    this.owned.countLookAhead();
    owner.laneChanged(lane.subscriptionUid);
  }

  private moveTo(offset: number): void {
    this.passTo(offset);
    // Try to start deliveries even without new events: after a filter change, deliveries may be
    // waiting for the lane to read these offsets again.
    this.owned.subscriber.pump();
    this.begin();
  }

  /**
   * Repeats a request to Kafka or to the schema registry until it succeeds. The lane leaves the
   * catch-up reader meanwhile, so that the other lanes of that reader need not wait for the answer.
   */
  private ask(request: (signal: AbortSignal) => Promise<void>): void {
    const { lane, owner } = this.owned;
    const id = lane.subscriptionUid;
    const { signal } = (this.asking = new AbortController());
    this.leave();
    const warn = (error: unknown, failures: number): void => {
      const text = `Reading ${nameOf(owner.name)} for ${id} failed, will retry: ${String(error)}`;
      if (failures === 1) owner.services.log.warn(text, { id, did: 'could not read events' });
    };
    void retryUntilAborted(signal, () => request(signal), warn).then(() => {
      this.asking = undefined;
      owner.laneChanged(id);
      return this.begin();
    });
  }

  /**
   * Checks that the log was not truncated below the offset where a start or a seek has put the
   * lane. That offset may lie beyond everything that an owner has read, so the check of the floor's
   * leader epoch does not cover it. After a truncation, the lane records a gap and goes back to the
   * offset where the log was cut.
   * @throws LogUnavailable, LogTopicGone
   */
  private async checkPut(leaderEpoch: number): Promise<void> {
    const { lane, owner } = this.owned;
    const to = lane.position.putAt;
    const ended = await this.reader.epochEnd(leaderEpoch);
    this.isPutChecked = true;
    if (this.closed || ended === undefined || ended.endOffset >= to) return;
    const from = ended.endOffset;
    lane.recordGap({ reason: 'truncated', topicId: owner.topicId, from, to });
    lane.position.forgetPut();
    lane.jump(Math.min(from, lane.position.nextOffset), lane.position.reason ?? 'start', from);
  }

  private get now(): number {
    return this.owned.owner.services.clock.monotonicMs();
  }

  private get mayLag(): boolean {
    return this.owned.mayIdle && this.now - this.movedAt < MOVE_EVERY_MS;
  }

  private get mayRead(): boolean {
    const { lane, owner, subscriber } = this.owned;
    return lane.wantsMore && subscriber.mayRead && owner.mayDeliver;
  }

  private mayRejoin(): boolean {
    const { lane, owner, subscriber } = this.owned;
    const keepsUpSince = owner.services.clock.monotonicMs() - KEEPS_UP_MS;
    // While attempts have to wait, as under a rate limit, even newly read events will wait, and the
    // lane would soon return to catch-up reading. So any ready delivery without a pending record
    // then prevents the rejoin.
    const readBefore = subscriber.waitsUntil > keepsUpSince ? Infinity : keepsUpSince;
    return subscriber.mayRead && lane.canRejoin(owner.liveOffset, readBefore);
  }
}
