import type { Bursts } from './bursts.js';
import type { Delivery } from '../delivery.js';
import type { LaneContents } from '../lane/lane-contents.js';
import type { LaneJournal } from '../lane/lane-journal.js';
import type { LaneKind, LaneOptions, Offer } from '../lane/lane-options.js';
import { isWaiting, type LaneOrder } from '../lane/lane-order.js';
import type { LaneOutcomes } from '../lane/lane-outcomes.js';
import type { LanePosition } from '../lane/lane-position.js';
import type { LaneRows } from '../lane/pending-budget.js';

/** A due key waits for the readers, and they wake nobody for events that do not match. */
const CHECK_AGAIN_MS = 50;
const BACKLOG_ROW_DELAY_MS = 10_000;

/** The parts of a lane that debouncing uses. */
interface DebouncedLane {
  readonly kind: LaneKind;
  readonly position: LanePosition;
  readonly order: LaneOrder;
  readonly journal: LaneJournal;
  readonly rows: LaneRows;
  readonly contents: LaneContents;
  readonly outcomes: LaneOutcomes;
  readonly wantsMore: boolean;
  wantsFeeding(liveOffset: number): boolean;
}

/** Deliveries of one key, and the earliest `firstAt` of their bursts. */
interface Part {
  readonly members: Delivery[];
  firstAt: number;
}

/**
 * Whether a delivery may supersede others, or be superseded. A due time without a burst may belong
 * to an attempt of a former owner.
 */
const isUntried = (delivery: Delivery): boolean =>
  isWaiting(delivery) &&
  delivery.keepsOrder &&
  delivery.attempts === 0 &&
  (delivery.lastLease ?? delivery.endedLease) === null &&
  (delivery.burst !== null || delivery.due === null);

/**
 * Debounces the keys of a lane. `LaneOrder` lines up the events of a key as usual. This class
 * collapses each line to its newest event, and makes that ready once the key is quiet. The
 * checkpoint that ends the superseded events also stores the row of their successor, so neither a
 * crash nor a changed filter can lose it (docs/design/engine.md). Pure.
 */
export class LaneDebounce {
  private readonly bursts: Bursts;
  /** New deliveries whose keys have a ready one, which must not go in their place. */
  private readonly behindReady: Delivery[] = [];
  private checksAgainAt = 0;

  constructor(
    private readonly options: LaneOptions,
    private readonly lane: DebouncedLane,
  ) {
    this.bursts = lane.order.bursts;
  }

  /** When `advance` may make the next delivery ready, Unix milliseconds. */
  get nextDue(): number | undefined {
    const { nextDue } = this.bursts.waiting;
    return nextDue === undefined ? undefined : Math.max(nextDue, this.checksAgainAt);
  }

  /** Rows can wait while the lane reads a backlog: it holds no floor, and successors may follow. */
  get rowDelayMs(): number {
    const log = this.bursts.isOn && this.options.debounce!.log();
    const isReading = log && this.lane.position.isBefore(log.liveOffset) && this.lane.wantsMore;
    return isReading ? BACKLOG_ROW_DELAY_MS : 0;
  }

  /** Notes an event that the lane has just read. */
  offered({ offset, recordKey }: Offer): void {
    if (this.bursts.all.size === 0 || recordKey === null) return;
    const { contents, order, rows, kind } = this.lane;
    const delivery = contents.deliveries.at(offset);
    if (delivery && order.before(delivery)?.state === 'ready') this.behindReady.push(delivery);
    const wasSent = delivery
      ? !isUntried(delivery) && delivery.keepsOrder && rows.has(delivery)
      : contents.skips(offset);
    if (!wasSent || kind.mayCancel || !this.bursts.isOn) return;
    // The lane reads again, for example for a new filter. No older event may follow this one.
    const older = [...order.lastFirst(recordKey)].filter((each) => each.offset < offset);
    for (const each of older.filter(isUntried)) {
      order.withdraw(each);
      this.end(each, offset);
    }
  }

  /** Makes the deliveries of quiet keys ready. `LaneOrder` calls it before it chooses one. */
  advance(now: number): void {
    const { waiting } = this.bursts;
    if (this.behindReady.length > 0) this.collapse(this.behindReady.splice(0));
    if ((waiting.nextDue ?? Infinity) <= now && !this.knowsNewest()) {
      this.checksAgainAt = now + CHECK_AGAIN_MS;
      return;
    }
    this.bursts.readTo = undefined;
    this.checksAgainAt = 0;
    for (let first; (first = waiting.take(now));) {
      if (this.lane.order.followers(first).length > 0) this.collapse([first]);
      if (first.state === 'retrying') this.lane.order.makeReady(first);
    }
  }

  /**
   * Prepares a checkpoint. A key collapses only when one of its events needs a row, or memory is
   * short. So a burst writes one row a second. @param readBefore see `Lane.review`
   */
  review(readBefore: number): void {
    const { fresh, awaitsCheckpoint } = this.bursts;
    // The size includes records that have gone, and only a stored checkpoint resets it.
    if (awaitsCheckpoint) this.lane.journal.rowMoved();
    if (fresh.size + this.behindReady.length === 0) return;
    const { position, contents } = this.lane;
    const isCrowded = position.followsLive
      ? contents.withoutRow.size > this.options.limits.maxWaiting / 2
      : !this.lane.wantsMore;
    const before = awaitsCheckpoint || isCrowded ? Infinity : readBefore;
    const old = [...fresh].filter((each) => each.readAt <= before && isWaiting(each));
    this.collapse([...this.behindReady.splice(0), ...old]);
    for (const delivery of old) if (fresh.has(delivery)) this.store(delivery);
  }

  /** Ends the wait of a delivery and of its successors, because a user requested a retry. */
  hurry(delivery: Delivery | undefined): void {
    if (delivery?.burst == null || !isUntried(delivery)) return;
    delivery.burst = { ...delivery.burst, firstAt: 0, notBefore: 0 };
    if (delivery.state === 'retrying') this.lane.order.debounceAgain([delivery]);
  }

  /** Applies the present settings to the waiting deliveries. */
  reschedule(): void {
    for (const delivery of this.bursts.waiting.items) {
      if (delivery.state !== 'retrying' || delivery.due === this.bursts.dueOf(delivery)) continue;
      this.bursts.wait(delivery);
      if (this.lane.rows.has(delivery)) this.lane.rows.keep(delivery);
    }
  }

  /**
   * Whether the lane has read what the log had when a key became due, or cannot read on before it
   * has delivered some keys. The goal is fixed, because a busy log always has a further event.
   */
  private knowsNewest(): boolean {
    const { bursts } = this;
    if (!bursts.isOn) return true;
    const { position, contents, rows } = this.lane;
    const log = this.options.debounce!.log();
    bursts.readTo = log && Math.min(bursts.readTo ?? Infinity, log.endOffset);
    if (log === undefined || this.lane.wantsFeeding(bursts.readTo!)) return false;
    if (position.followsLive) return log.liveOffset >= bursts.readTo!;
    if (position.nextOffset >= bursts.readTo! || rows.full) return true;
    if (this.lane.wantsMore || bursts.awaitsCheckpoint) return false;
    for (const each of contents.withoutRow) {
      // A tenant that waits for its limit must not hold up the keys of others.
      const goesSoon = isWaiting(each) && each.state !== 'blocked' && !each.waitsFor;
      const makesRoom = goesSoon && !bursts.isFull;
      if (makesRoom || rows.has(each) || (bursts.fresh.has(each) && isWaiting(each))) return false;
    }
    return true;
  }

  /** Supersedes the untried deliveries of the same keys, except the newest of each part. */
  private collapse(deliveries: readonly Delivery[]): void {
    if (!this.bursts.isOn) return;
    const { order } = this.lane;
    const keys = new Set(deliveries.map(({ orderKey }) => orderKey));
    const now = this.options.debounce!.now();
    const parts = [...keys].flatMap((key) => this.partsOf(key, now));
    const lines = parts.flatMap(({ members, firstAt }) => {
      const [newest, ...older] = members.toReversed();
      if (newest?.burst == null || older.length === 0) return [];
      newest.burst = { ...newest.burst, firstAt };
      return [{ newest, older }];
    });
    const notQuiet = lines.filter(({ newest }) => this.bursts.dueOf(newest) > now);
    const outdated = notQuiet.flatMap(({ older }) => older);
    order.debounceAgain(outdated.filter(({ state, burst }) => state === 'ready' && burst !== null));
    for (const { newest, older } of lines) {
      for (const delivery of older) this.supersede(delivery, newest);
      this.store(newest);
    }
  }

  /**
   * Splits a key's untried deliveries, oldest first, into parts that may each collapse. A delivery
   * begins a new part if its delay would keep the earlier ones waiting beyond `maxSeconds`.
   */
  private partsOf(orderKey: string | null, now: number): readonly Part[] {
    const maxMs = this.options.debounce!.settings()!.maxSeconds * 1_000;
    const line = this.lineOf(orderKey).filter(isUntried);
    const parts: Part[] = [];
    for (const delivery of line.sort((one, other) => one.offset - other.offset)) {
      const { firstAt = Infinity, notBefore = 0 } = delivery.burst ?? {};
      let part = parts.at(-1);
      if (part === undefined || notBefore > Math.max(now, part.firstAt + maxMs))
        parts.push((part = { members: [], firstAt }));
      part.members.push(delivery);
      part.firstAt = Math.min(part.firstAt, firstAt);
    }
    return parts;
  }

  private supersede(delivery: Delivery, newest: Delivery): void {
    const { order } = this.lane;
    // At the end of the ready list, a key that keeps changing would never get its turn.
    const isNext = order.before(newest) === delivery && newest.tenant === delivery.tenant;
    if (delivery.state === 'ready' && delivery.burst !== null && isNext)
      order.replace(delivery, newest);
    else order.withdraw(delivery);
    this.end(delivery, newest.offset);
  }

  private end(delivery: Delivery, successorOffset: number): void {
    this.lane.outcomes.endEarly(delivery, successorOffset);
    // Nobody has had it, so its key need not wait for a checkpoint.
    this.lane.contents.leave(delivery);
    this.options.debounce!.onSuperseded();
  }

  /** Gives rows to a delivery and to all others of its key, so that a new owner keeps their order. */
  private store(delivery: Delivery): void {
    const { order, rows, journal } = this.lane;
    this.bursts.fresh.delete(delivery);
    if (order.held.has(delivery)) return;
    delivery.due = this.bursts.dueOf(delivery);
    rows.keep(delivery);
    for (const each of this.lineOf(delivery.orderKey)) {
      this.bursts.fresh.delete(each);
      if (each.rowState === 'none' && each.state !== 'finished') rows.renew(each);
    }
    // A new owner must not repeat a delivered event of the key after this one.
    journal.rowMoved();
  }

  /** Held deliveries are left out, because the lane may yet find events before them. */
  private lineOf(orderKey: string | null): Delivery[] {
    const { order } = this.lane;
    return orderKey === null
      ? []
      : [...order.lastFirst(orderKey)].filter((each) => !order.held.has(each));
  }
}
