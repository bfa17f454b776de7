import type { Burst, PendingRecord } from '../checkpoint.js';
import { isAhead } from '../clock-steps.js';
import type { Delivery } from '../delivery.js';
import type { LaneChanges } from '../lane/lane-journal.js';
import type { Offer } from '../lane/lane-options.js';
import type { LaneParts } from '../lane/lane-parts.js';
import type { LaneRule } from '../lane/lane-rules.js';
import { isPartition } from '../order-key.js';
import { Bursts, quietAt, type DebounceOptions } from './bursts.js';
import { supersede } from './supersede.js';

/**
 * How often a due key checks the readers' progress. It has to poll, because events that do not
 * match the filter do not notify the lane.
 */
const CHECK_AGAIN_MS = 50;
const BACKLOG_ROW_DELAY_MS = 10_000;

/** Whether the lane's readers will bring further events soon. */
interface Readers {
  catchesUp(): boolean;
  /** Whether the reader of overflow ranges is about to bring events from before this offset. */
  feeds(before: number): boolean;
}

/** Deliveries of one key that may be merged, and the earliest `firstAt` of their bursts. */
interface Stretch {
  readonly members: Delivery[];
  firstAt: number;
}

/**
 * Debounces the keys of a lane. `LaneOrder` queues the events of each key as usual. This class
 * collapses a key's queue, so that its newest event supersedes the others, and makes that event
 * ready once the key is quiet (see `quietAt`). The checkpoint that ends the superseded events also
 * stores a row (a pending record) for their successor, so neither a crash nor a changed filter can
 * lose the successor (docs/design/engine.md). Pure.
 */
export class LaneDebounce implements LaneRule {
  readonly bursts: Bursts;
  /** New deliveries directly behind a ready one of their key. They must supersede the ready one. */
  private readonly behindReady: Delivery[] = [];
  private checksAgainAt = 0;
  /**
   * No key becomes ready before the lane has read up to this offset. Undefined until a key is due.
   */
  private readTo: number | undefined;
  /**
   * Whether debounce was on at the last `switchOn`. It starts as true, because a new lane has no
   * deliveries to put in order.
   */
  private wasOn = true;

  constructor(
    private readonly options: DebounceOptions,
    private readonly parts: LaneParts,
    private readonly readers: Readers,
  ) {
    this.bursts = new Bursts(parts.order.lines.held, options);
  }

  /**
   * When a debounced delivery may be sent under the present settings, in Unix milliseconds (see
   * `quietAt`). Returns undefined if the delivery is not debounced.
   */
  dueOf(delivery: Delivery): number | undefined {
    const burst = this.bursts.of(delivery);
    return burst && quietAt(burst, this.options.debounce?.settings());
  }

  get readsAhead(): 'records' | undefined {
    return this.bursts.isOn ? 'records' : undefined;
  }

  get stopsReading(): boolean {
    return this.bursts.isFull || this.bursts.awaitsCheckpoint;
  }

  /**
   * Debounced deliveries get rows even beyond `maxPending`, so a full lane must leave the
   * partition's shared reader.
   */
  get overflows(): boolean {
    return this.bursts.isOn && (this.bursts.isFull || this.parts.rows.full);
  }

  entered(delivery: Delivery, source: Offer | PendingRecord): void {
    if (!('state' in source)) {
      if (delivery.orderKey !== null && this.bursts.isOn)
        this.bursts.begin(delivery, source.record.timestamp);
    } else if (source.burst) this.bursts.add(delivery, source.burst);
  }

  failed(delivery: Delivery): void {
    this.left(delivery);
  }

  left(delivery: Delivery): void {
    if (this.bursts.delete(delivery)) this.parts.order.keptBack.delete(delivery);
  }

  /**
   * Stops debouncing a delivery that is evicted to a `deferred` row.
   * @returns the times of its burst, which the row stores so that debouncing can continue later
   */
  takeBurst(delivery: Delivery): Burst | undefined {
    const burst = this.bursts.of(delivery);
    this.left(delivery);
    return burst;
  }

  /**
   * A dropped event may supersede a ready one, so ready keys wait until the lane has read the
   * dropped events again.
   */
  dropped(deliveries: ReadonlySet<Delivery>): void {
    for (const delivery of deliveries) this.left(delivery);
    // A full lane reads again only after it has delivered some keys, so ready keys must stay ready.
    if (this.bursts.isFull || this.parts.rows.full) return;
    this.readTo = undefined;
    this.parts.order.keepBack([...this.bursts.all.keys()].filter(({ state }) => state === 'ready'));
  }

  collect(changes: LaneChanges): LaneChanges {
    if (this.bursts.all.size === 0) return changes;
    for (const [index, delivery] of changes.written.entries()) {
      // A worker may release a leased job, which then waits with its burst again.
      if (delivery.isWaiting || delivery.leased === 'now')
        Object.assign(changes.writes[index]!, { burst: this.bursts.of(delivery) });
    }
    return changes;
  }

  stored(): void {
    this.bursts.stored();
  }

  /** When `advance` may make the next delivery ready, Unix milliseconds. */
  get nextDue(): number | undefined {
    const { nextDue } = this.parts.order.keptBack;
    return nextDue === undefined ? undefined : Math.max(nextDue, this.checksAgainAt);
  }

  /**
   * The extra time before a delivery needs a row. A lane that reads a backlog does not hold back
   * the partition's floor, and a newer event may still supersede the delivery.
   */
  get rowDelayMs(): number {
    const log = this.bursts.isOn && this.options.debounce!.log();
    const isReading =
      log && this.parts.position.isBefore(log.liveOffset) && this.readers.catchesUp();
    return isReading ? BACKLOG_ROW_DELAY_MS : 0;
  }

  /** Checks whether an event that the lane has just read supersedes earlier ones of its key. */
  offered({ offset, recordKey }: Offer): void {
    if (this.bursts.all.size === 0 || recordKey === null) return;
    const { contents, order, rows, kind } = this.parts;
    const delivery = contents.deliveries.at(offset);
    if (delivery && order.lines.before(delivery)?.state === 'ready')
      this.behindReady.push(delivery);
    const wasSent = delivery
      ? !this.isUntried(delivery) && delivery.keepsOrder && rows.has(delivery)
      : contents.skips(offset);
    if (!wasSent || kind.mayCancel || !this.bursts.isOn) return;
    // The lane has sent this event before, and now reads it again, for example for a new filter.
    // Older events of the key are superseded, or they would arrive after the newer one.
    const older = order.lines
      .membersOf(recordKey)
      .filter((each) => each.offset < offset)
      .toReversed();
    for (const each of older.filter((one) => this.isUntried(one))) this.end(each, offset);
  }

  /**
   * Makes the newest delivery of each key ready once its debounce time is over, and ends the older
   * ones as superseded. Call it before a delivery is chosen.
   */
  advance(now: number): void {
    if (this.bursts.all.size === 0) return;
    const waiting = this.parts.order.keptBack;
    if (this.behindReady.length > 0) this.collapse(this.behindReady.splice(0));
    if ((waiting.nextDue ?? Infinity) <= now && !this.knowsNewest()) {
      this.checksAgainAt = now + CHECK_AGAIN_MS;
      return;
    }
    this.readTo = undefined;
    this.checksAgainAt = 0;
    for (let first; (first = waiting.take(now));) {
      if (this.parts.order.lines.around(first).length > 1) this.collapse([first]);
      if (first.state === 'scheduled') this.parts.order.makeReady(first);
    }
  }

  /**
   * Prepares a checkpoint. A key is collapsed only when one of its events needs a row, or when
   * memory is short. So a burst writes only about one row a second.
   * @param readBefore see `Lane.review`
   */
  review(readBefore: number): void {
    const { fresh, awaitsCheckpoint } = this.bursts;
    // Force a checkpoint: `awaitsCheckpoint` stops the reader until one has been stored.
    if (awaitsCheckpoint) this.parts.journal.rowMoved();
    if (fresh.size + this.behindReady.length === 0) return;
    const { position, contents } = this.parts;
    const isCrowded = position.followsLive
      ? contents.withoutRow.size > this.options.limits.maxWaiting / 2
      : !this.readers.catchesUp();
    const before = awaitsCheckpoint || isCrowded ? Infinity : readBefore;
    const old = [...fresh].filter((each) => each.readAt <= before && each.isWaiting);
    this.collapse([...this.behindReady.splice(0), ...old]);
    for (const delivery of old) if (fresh.has(delivery)) this.store(delivery);
  }

  /**
   * Ends the debounce wait of a delivery, because a user has asked to send it now. A newer event
   * that supersedes it does not wait either.
   */
  hurry(delivery: Delivery | undefined): void {
    const burst = delivery && this.bursts.of(delivery);
    if (!burst || !this.isUntried(delivery)) return;
    this.bursts.all.set(delivery, { ...burst, firstAt: 0, notBefore: 0 });
    if (delivery.state === 'scheduled') this.parts.order.keepBack([delivery]);
  }

  /**
   * Whether debounce was switched on since the last call. The lane must then read its waiting events
   * again to debounce them.
   */
  switchOn(): boolean {
    const isNew = this.bursts.isOn && !this.wasOn;
    this.wasOn = this.bursts.isOn;
    return isNew;
  }

  /** Restarts the bursts whose last event came before the clock went back. */
  followClock(now: number): void {
    const ahead = [...this.bursts.all].filter(([, { lastAt }]) => isAhead(lastAt, now));
    for (const [delivery, { notBefore }] of ahead)
      this.bursts.all.set(delivery, { firstAt: Math.max(now, notBefore), lastAt: now, notBefore });
    if (ahead.length > 0) this.reschedule();
  }

  /**
   * Recomputes the due times of the debounced deliveries, after the debounce settings or the clock
   * have changed.
   */
  reschedule(): void {
    for (const delivery of this.parts.order.keptBack.items) {
      if (delivery.state !== 'scheduled' || delivery.due === this.dueOf(delivery)) continue;
      this.parts.order.keepBack([delivery]);
      this.parts.rows.update(delivery);
    }
  }

  /**
   * Whether due keys may become ready: the lane has read up to `readTo`, so it knows their newest
   * events, or it cannot read further until it has delivered some. `readTo` does not move with the
   * end of the log, or a busy log would delay the keys for ever.
   */
  private knowsNewest(): boolean {
    const { bursts } = this;
    if (!bursts.isOn) return true;
    const { position, order, contents, rows } = this.parts;
    const log = this.options.debounce!.log();
    this.readTo = log && Math.min(this.readTo ?? Infinity, log.endOffset);
    if (log === undefined || this.readers.feeds(this.readTo!)) return false;
    if (position.followsLive) return log.liveOffset >= this.readTo!;
    if (position.nextOffset >= this.readTo! || rows.full) return true;
    if (this.readers.catchesUp() || bursts.awaitsCheckpoint) return false;
    for (const each of contents.withoutRow) {
      // A tenant that waits for its limit must not hold up the keys of others.
      const goesSoon = each.isWaiting && each.state !== 'blocked' && !order.limits.waitsFor(each);
      const makesRoom = goesSoon && !bursts.isFull;
      if (makesRoom || rows.has(each) || (bursts.fresh.has(each) && each.isWaiting)) return false;
    }
    return true;
  }

  /**
   * Debounces the keys of these deliveries: the newest delivery without an attempt supersedes the
   * older ones, and gets a pending record. Job delays can split a key into several such groups (see
   * `stretchesOf`).
   */
  private collapse(deliveries: readonly Delivery[]): void {
    if (!this.bursts.isOn) return;
    const { order } = this.parts;
    const keys = new Set(deliveries.map(({ orderKey }) => orderKey));
    const now = this.options.debounce!.now();
    const stretches = [...keys].flatMap((key) => this.stretchesOf(key, now));
    const lines = stretches.flatMap(({ members, firstAt }) => {
      const [newest, ...older] = members.toReversed();
      const burst = newest && this.bursts.of(newest);
      if (!burst || older.length === 0) return [];
      this.bursts.all.set(newest, { ...burst, firstAt });
      return [{ newest, older }];
    });
    const notQuiet = lines.filter(({ newest }) => this.dueOf(newest)! > now);
    const outdated = notQuiet.flatMap(({ older }) => older);
    order.keepBack(outdated.filter((each) => each.state === 'ready' && this.bursts.of(each)));
    for (const { newest, older } of lines) {
      for (const delivery of older) this.end(delivery, newest.offset, newest);
      this.store(newest);
    }
  }

  /**
   * Splits a key's untried deliveries, oldest first, into stretches that may each collapse. A
   * delivery begins a new stretch if its delay would make earlier ones wait beyond `maxSeconds`.
   */
  private stretchesOf(orderKey: string | null, now: number): readonly Stretch[] {
    const maxMs = this.options.debounce!.settings()!.maxSeconds * 1_000;
    const line = this.lineOf(orderKey).filter((one) => this.isUntried(one));
    const stretches: Stretch[] = [];
    for (const delivery of line.sort((one, other) => one.offset - other.offset)) {
      const { firstAt = Infinity, notBefore = 0 } = this.bursts.of(delivery) ?? {};
      let stretch = stretches.at(-1);
      if (stretch === undefined || notBefore > Math.max(now, stretch.firstAt + maxMs))
        stretches.push((stretch = { members: [], firstAt }));
      stretch.members.push(delivery);
      stretch.firstAt = Math.min(stretch.firstAt, firstAt);
    }
    return stretches;
  }

  /**
   * Whether a delivery certainly has had no attempt, so that it may supersede others or be
   * superseded. That is not certain if it has a due time but no burst, because a former owner may
   * have sent it.
   */
  private isUntried(delivery: Delivery): boolean {
    const { isWaiting, keepsOrder, attempts, leased, due } = delivery;
    const isUntouched = isWaiting && keepsOrder && attempts === 0 && leased === 'never';
    return isUntouched && (due === null || this.bursts.all.has(delivery));
  }

  private end(delivery: Delivery, successorOffset: number, heir?: Delivery): void {
    supersede(this.parts, delivery, successorOffset, this.bursts.of(delivery) && heir);
    this.options.debounce!.onSuperseded();
  }

  /** Gives rows to all deliveries of a key, so that a new owner keeps their order. */
  private store(delivery: Delivery): void {
    const { order, rows, journal } = this.parts;
    this.bursts.fresh.delete(delivery);
    if (order.lines.isHeld(delivery)) return;
    delivery.delayUntil(this.dueOf(delivery)!);
    rows.keep(delivery);
    for (const each of this.lineOf(delivery.orderKey)) {
      this.bursts.fresh.delete(each);
      if (each.rowState === 'none' && each.state !== 'finished') rows.renew(each);
    }
    // Store the settled offsets too, or a new owner could repeat an older event after this one.
    journal.rowMoved();
  }

  /**
   * A key's deliveries, last first. Omits those that are held for a changed filter, because the
   * lane may still find events before them.
   */
  private lineOf(orderKey: string | null): Delivery[] {
    const { order } = this.parts;
    // Events from when the subscription was ordered by partition may still be waiting. They share
    // an order key, but are not duplicates.
    return orderKey === null || isPartition(orderKey)
      ? []
      : order.lines
          .membersOf(orderKey)
          .filter((each) => !order.lines.isHeld(each))
          .toReversed();
  }
}
