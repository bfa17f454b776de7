import type { PendingRecord } from './checkpoint.js';
import type { Delivery } from './delivery.js';
import { LaneCheckpoints } from './lane/lane-checkpoints.js';
import { LaneContents } from './lane/lane-contents.js';
import { LaneDebounce } from './debounce/lane-debounce.js';
import { LaneFloods } from './floods/lane-floods.js';
import { LaneJournal } from './lane/lane-journal.js';
import type { LaneOptions, LaneKind, Offer } from './lane/lane-options.js';
import { LaneOrder } from './lane/lane-order.js';
import { LaneOutcomes } from './lane/lane-outcomes.js';
import { LanePosition } from './lane/lane-position.js';
import { LaneReading } from './lane/lane-reading.js';
import { LaneRows } from './lane/pending-budget.js';
import { FormerlySettled } from './settled-offsets.js';

/**
 * A lane holds the unfinished events of one subscription in one partition. This class creates the
 * lane's parts. Queues and webhooks can replace some steps through a `LaneKind`, so call a method
 * here rather than the part's method of the same name (docs/design/engine.md).
 *
 * A lane is pure: the caller passes the times, and sends and stores what the lane returns. `readAt`
 * and `readBefore` are monotonic milliseconds. `now` and due times are Unix milliseconds.
 */
export class Lane {
  readonly subscriptionUid: string;
  readonly position: LanePosition;
  readonly order: LaneOrder;
  readonly journal: LaneJournal;
  readonly rows: LaneRows;
  readonly contents: LaneContents;
  readonly floods: LaneFloods;
  readonly reading: LaneReading;
  readonly outcomes: LaneOutcomes;
  readonly checkpoints: LaneCheckpoints;
  readonly debounce: LaneDebounce;

  constructor(
    options: LaneOptions,
    readonly kind: LaneKind = {},
  ) {
    const { subscriptionUid, summarise, budget, row, startOffset, liveOffset } = options;
    const from = row === undefined ? startOffset : row.fromOffset;
    const putEpoch = row === undefined ? options.startEpoch : row.putEpoch;
    const keepsRecords = !kind.reliesOnLog;
    this.subscriptionUid = subscriptionUid;
    this.position = new LanePosition(from, row?.reason ?? 'start', liveOffset, putEpoch);
    if (row?.settled != null) this.position.formerlySettled = new FormerlySettled(row.settled);
    this.order = new LaneOrder(budget, this.position, kind, options.groups, options);
    this.journal = new LaneJournal({ subscriptionUid, summarise, keepsRecords });
    this.rows = new LaneRows(this.journal, this.order, budget);
    const basics = [this.position, this.order, this.journal] as const;
    this.contents = new LaneContents(options, kind, ...basics, this.rows);
    this.floods = new LaneFloods(options, kind, ...basics, this.rows, this.contents);
    this.reading = new LaneReading(options, ...basics, this.rows, this.contents, this.floods);
    this.outcomes = new LaneOutcomes(kind, ...basics, this.rows, this.contents, this.reading);
    this.checkpoints = new LaneCheckpoints(
      options,
      kind,
      ...basics,
      this.contents,
      this.reading,
      this.floods,
    );
    this.debounce = new LaneDebounce(options, this);
    this.order.beforeChoice = (now) => this.debounce.advance(now);
    if (row === undefined) this.journal.rowMoved();
  }

  /** When the next retry or debounced key is due, Unix milliseconds. */
  get nextDue(): number | undefined {
    const due = this.kind.nextDue ?? this.order.nextDue;
    const quietAt = this.debounce.nextDue;
    return quietAt === undefined ? due : Math.min(quietAt, due ?? Infinity);
  }

  /** Whether catching up may continue. */
  get wantsMore(): boolean {
    return this.kind.wantsMore ?? (!this.reading.halted && this.reading.hasRoomToCatchUp);
  }

  /** Takes an event from the live or the catch-up reader. */
  offer(offer: Offer, readAt: number): void {
    if (!this.floods.isOn) this.admit(offer, readAt);
    else if (!this.floods.takes(offer)) this.admitTracked(offer, readAt);
  }

  /** Takes the events that the reader of floods has found in a range of offsets. */
  feed(from: number, until: number, offers: Iterable<Offer>, readAt: number): void {
    this.floods.feed(from, until, offers, (offer) => this.admitTracked(offer, readAt));
  }

  /**
   * Floods may be fed up to this offset now. A fed event must not overtake one that the lane has
   * yet to read again, or that a newer filter may still match.
   */
  feedsUntil(liveOffset: number): number {
    if (this.kind.isSearching || !this.reading.hasRowsFor('feeding')) return 0;
    if (this.order.bursts.isFull || this.order.bursts.awaitsCheckpoint) return 0;
    return Math.min(liveOffset, this.position.followsLive ? Infinity : this.position.nextOffset);
  }

  /** Whether a flood has room for further events. */
  wantsFeeding(liveOffset: number): boolean {
    const { floods } = this;
    return !floods.isEmpty && floods.nextOffset(this.feedsUntil(liveOffset)) !== undefined;
  }

  /** Takes a pending record from Postgres: one that was stored earlier, or a user's redrive. */
  restore(stored: PendingRecord, readAt: number): void {
    if (this.kind.restore) this.kind.restore(stored, readAt);
    else this.contents.restore(stored, readAt);
    this.floods.restored(stored);
  }

  /** Lets a delivery skip its pause, because a user requested a retry. */
  retryNow(position: Pick<Delivery, 'topicId' | 'offset'>, operationId: string): void {
    if (this.kind.retryNow) this.kind.retryNow(position, operationId);
    else this.outcomes.retryNow(position, operationId);
    this.debounce.hurry(this.contents.deliveries.find(position));
  }

  /**
   * Prepares a checkpoint. Deliveries that were read before `readBefore` must stop holding the
   * floor. They get a pending record, or the lane goes behind and reads them again later.
   */
  review(readBefore: number, liveOffset: number): void {
    const before = readBefore - this.debounce.rowDelayMs;
    this.debounce.review(before);
    if (this.kind.review) this.kind.review(before, liveOffset);
    else this.reading.review(before, liveOffset);
  }

  /** Whether the lane may follow the live reader again. */
  canRejoin(liveOffset: number, readBefore: number): boolean {
    if (this.kind.canRejoin) return this.kind.canRejoin(liveOffset, readBefore);
    return this.reading.canRejoin(liveOffset, readBefore);
  }

  /** Stops sending and the retry clocks, because the subscription is paused or disabled. */
  halt(now: number, liveOffset: number): void {
    if (this.reading.haltedAt !== null) return;
    this.reading.haltedAt = now;
    this.reading.goBehind('halted', liveOffset);
  }

  resume(now: number): void {
    if (this.reading.haltedAt === null) return;
    const byMs = Math.max(0, now - this.reading.haltedAt);
    this.reading.haltedAt = null;
    this.journal.rowMoved();
    if (this.kind.postponeRetries) this.kind.postponeRetries(byMs);
    else this.outcomes.postponeRetries(byMs);
  }

  private admit(offer: Offer, readAt: number): void {
    if (this.kind.offer) this.kind.offer(offer, readAt);
    else this.contents.offer(offer, readAt);
    this.debounce.offered(offer);
  }

  private admitTracked(offer: Offer, readAt: number): void {
    this.admit(offer, readAt);
    this.floods.track(this.contents.deliveries.at(offer.offset));
  }
}
