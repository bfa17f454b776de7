import type { Delivery } from './delivery.js';
import { DueHeap } from './due-heap.js';
import { HeldKeys } from './held-keys.js';
import { KeyTable } from './key-table.js';
import { TenantTurns } from './tenant-turns.js';

/** Unix milliseconds: earlier than every scheduled time. */
const AT_ONCE = 0;

/** Whether a delivery waits for an attempt. */
export const isWaiting = ({ state }: Delivery): boolean =>
  state === 'ready' || state === 'blocked' || state === 'retrying';

function start(delivery: Delivery): void {
  delivery.state = 'in-flight';
  if (delivery.requestedRetry?.state === 'requested') delivery.setRetryState('running');
}

/**
 * Decides what a lane may send, and in which order: one delivery per key at a time, by offset,
 * whatever its source; tenants in turns; retries when they are due. Pure.
 */
export class LaneOrder {
  readonly held = new HeldKeys();
  private readonly ready = new TenantTurns();
  private readonly keys = new KeyTable<Delivery>();
  private readonly dues = new DueHeap<Delivery>();
  private retryTurn = false;
  private blockedBytes = 0;

  /** Bytes of the records that are ready or blocked. */
  get bytes(): number {
    return this.ready.bytes + this.blockedBytes;
  }

  /** Deliveries that are ready. */
  get size(): number {
    return this.ready.size;
  }

  /** Deliveries that wait for a time, or whose time has come. */
  get scheduled(): number {
    return this.dues.size;
  }

  /** The next delivery whose time has come. */
  nextScheduled(now: number): Delivery | undefined {
    return this.takeTurn(now, () => undefined);
  }

  /** The ready delivery whose turn is next. Without tenants, it has waited longest. */
  get first(): Delivery | undefined {
    return this.ready.first;
  }

  /** The delivery that became ready last. */
  get last(): Delivery | undefined {
    return this.ready.last;
  }

  /** The ready deliveries, oldest first within each tenant. */
  get waiting(): Iterable<Delivery> {
    return this.ready;
  }

  /** When the next retry is due, Unix milliseconds. */
  get nextDue(): number | undefined {
    return this.dues.nextDue;
  }

  /** Adds a delivery. It becomes ready, waits for its due time, or is `blocked` behind its key. */
  enter(delivery: Delivery): void {
    if (this.held.precedes(delivery)) this.held.add(delivery, delivery.rowState !== 'none');
    else if (this.keys.enter(delivery)) return this.turnOf(delivery);
    this.block(delivery);
  }

  /**
   * Lets earlier events of their keys pass these deliveries, until `releaseHeld`. Each has a row. A
   * running attempt keeps its key until it ends.
   */
  hold(deliveries: readonly Delivery[]): void {
    const waiting = new Set(deliveries.filter(isWaiting));
    this.drop(waiting);
    for (const delivery of waiting) this.block(delivery);
    for (const delivery of deliveries) this.held.add(delivery, true);
  }

  /** See `HeldKeys.release`. */
  releaseHeld(knownBelow: number): void {
    for (const delivery of this.held.release(knownBelow)) {
      if (this.keys.enter(delivery)) this.turnOf(delivery);
    }
  }

  /** Removes the delivery's record from memory. */
  unload(delivery: Delivery): void {
    const { record, bytes } = delivery;
    if (delivery.state === 'blocked') this.blockedBytes -= bytes;
    if (record !== undefined)
      delivery.formerRecord = { bytes: delivery.bytesInKafka, timestamp: record.timestamp };
    delivery.record = undefined;
  }

  /**
   * The next delivery to send. Due retries and ready deliveries alternate.
   * @param fits selects ready deliveries; undefined: all
   */
  next(now: number, fits?: (delivery: Delivery) => boolean): Delivery | undefined {
    return this.takeTurn(now, () =>
      fits === undefined ? this.ready.take() : this.ready.takeFirst(fits),
    );
  }

  /**
   * A delivery to probe with. It may be any ready one, because the receiver may never accept the
   * first.
   * @param random 0 to 1
   */
  any(now: number, random: number, fits?: (delivery: Delivery) => boolean): Delivery | undefined {
    const skipped = Math.floor(random * this.ready.size);
    let seen = 0;
    const mayGo = fits ?? (() => true);
    const chosen = (delivery: Delivery): boolean => seen++ >= skipped && mayGo(delivery);
    return this.takeTurn(now, () => this.ready.takeFirst(chosen) ?? this.ready.takeFirst(mayGo));
  }

  /** Puts the delivery before the other ready ones of its tenant. */
  putFirst(delivery: Delivery): void {
    if (this.held.has(delivery)) return this.giveWay(delivery);
    delivery.state = 'ready';
    this.ready.putFirst(delivery);
  }

  /** Waits until `due`, unless a user requested a retry. Other deliveries of the key wait too. */
  wait(delivery: Delivery, due: number): void {
    delivery.due = due;
    if (this.held.has(delivery)) return this.giveWay(delivery);
    delivery.state = 'retrying';
    this.dues.set(delivery, delivery.skipsSchedule ? AT_ONCE : due);
  }

  /** Takes a delivery that waits, whenever its turn would be. It keeps its key if it has it. */
  withdraw(delivery: Delivery): void {
    if (delivery.state === 'ready') this.ready.prune((each) => each !== delivery);
    if (delivery.state === 'blocked') {
      this.keys.withdraw(delivery);
      this.blockedBytes -= delivery.bytes;
    }
    this.dues.delete(delivery);
    delivery.state = 'in-flight';
  }

  /** Delays all retries. The caller changes the `due` of each delivery. */
  shift(byMs: number): void {
    this.dues.shift(byMs);
  }

  /** The delivery directly before this one in its key. */
  before(delivery: Delivery): Delivery | undefined {
    return this.keys.before(delivery);
  }

  /** Whether an unfinished delivery has this order key. */
  hasKey(orderKey: string): boolean {
    return this.keys.has(orderKey) || this.held.hasKey(orderKey);
  }

  followers(delivery: Delivery): readonly Delivery[] {
    return this.keys.followers(delivery);
  }

  /** Removes a finished delivery. @returns the next one of its key, which waits no more */
  leave(delivery: Delivery): Delivery | undefined {
    this.dues.delete(delivery);
    this.held.delete(delivery);
    const next = this.keys.leave(delivery);
    if (next !== undefined) this.turnOf(next);
    return next;
  }

  /** Drops deliveries that wait. The caller sets their state to `finished`. */
  drop(dropped: ReadonlySet<Delivery>): void {
    const promoted = this.keys.drop((delivery) => dropped.has(delivery));
    this.ready.prune((delivery) => !dropped.has(delivery));
    for (const delivery of dropped) {
      if (delivery.state === 'blocked') this.blockedBytes -= delivery.bytes;
      this.dues.delete(delivery);
      this.held.delete(delivery);
    }
    for (const delivery of promoted) this.turnOf(delivery);
  }

  /** Takes deliveries that are ready or wait for a time, to send them together. */
  takeAll(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      this.dues.delete(delivery);
      start(delivery);
    }
    this.ready.prune(({ state }) => state === 'ready');
  }

  /** Takes a due retry or a ready delivery, in turns. @param waiting takes the ready one */
  takeTurn(now: number, waiting: () => Delivery | undefined): Delivery | undefined {
    this.retryTurn = !this.retryTurn;
    const delivery = this.retryTurn
      ? (this.dues.take(now) ?? waiting())
      : (waiting() ?? this.dues.take(now));
    if (delivery !== undefined) start(delivery);
    return delivery;
  }

  private block(delivery: Delivery): void {
    delivery.state = 'blocked';
    this.blockedBytes += delivery.bytes;
  }

  /** The attempt of a held delivery has ended without a success, so it gives up its key. */
  private giveWay(delivery: Delivery): void {
    this.leave(delivery);
    this.held.add(delivery, true);
    this.block(delivery);
  }

  private turnOf(delivery: Delivery): void {
    if (delivery.state === 'blocked') this.blockedBytes -= delivery.bytes;
    if (delivery.due !== null) return this.wait(delivery, delivery.due);
    delivery.state = 'ready';
    this.ready.put(delivery);
  }
}
