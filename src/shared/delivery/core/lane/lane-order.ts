import { Bursts, type BurstOptions } from '../debounce/bursts.js';
import type { Delivery } from '../delivery.js';
import { DueHeap } from '../due-heap.js';
import type { GroupLimits } from '../limits/group-limits.js';
import { HeldKeys } from './held-keys.js';
import { KeyTable } from './key-table.js';
import { LaneLimiter } from '../limits/lane-limiter.js';
import { TenantTurns } from './tenant-turns.js';

/** Unix milliseconds: earlier than every scheduled time. */
const AT_ONCE = 0;

/** Whether a delivery waits for an attempt. */
export const isWaiting = ({ state }: Delivery): boolean =>
  state === 'ready' || state === 'blocked' || state === 'retrying';

const hasRow = ({ rowState }: Delivery): boolean => rowState !== 'none';

/**
 * Decides which delivery of a lane may go next, for webhooks and queues. A key has one delivery at
 * a time, by offset, whether it was read live, caught up with or redriven. Tenants take turns, and
 * retries wait until they are due. Under `perKey` and `perTenant`, a delivery whose turn has come
 * also needs its places. Until it has them, it is in none of the lists here. Pure.
 *
 * A delivery's "row" is its pending record in Postgres. When the subscription has used up its
 * budget of rows, a ready delivery goes only if it has a row, because a failure would need one.
 */
export class LaneOrder {
  /**
   * These deliveries wait because a changed filter may still match earlier events of their keys.
   */
  readonly held = new HeldKeys();
  readonly limits: LaneLimiter;
  readonly bursts: Bursts;
  /** Called before a delivery is chosen, while some are debounced. */
  beforeChoice: ((now: number) => void) | undefined;
  private readonly ready = new TenantTurns();
  private readonly keys = new KeyTable<Delivery>();
  private readonly dues = new DueHeap<Delivery>();
  /** These run although they still wait in the lines of their keys. See `resume`. */
  private readonly outOfTurn = new Set<Delivery>();
  private retryTurn = false;
  private blockedBytes = 0;

  constructor(
    private readonly budget: { readonly exhausted: boolean },
    private readonly position: { readonly fromOffset: number | null },
    private readonly kind: {
      readonly isSearching?: boolean;
      readonly hasUnknownKeys?: boolean;
      onLimited?(delivery: Delivery): void;
    },
    groups?: GroupLimits,
    options?: BurstOptions,
  ) {
    this.bursts = new Bursts(this.held.withRow, options);
    this.limits = new LaneLimiter(groups, (delivery) => {
      if (delivery.state === 'ready') this.ready.put(delivery);
      else this.dues.set(delivery, AT_ONCE);
    });
  }

  /** Bytes of the records that are ready or blocked. */
  get bytes(): number {
    return this.ready.bytes + this.blockedBytes + this.limits.bytes;
  }

  /** Deliveries that are ready. */
  get size(): number {
    return this.ready.size;
  }

  /** Deliveries that wait for a time, or whose time has come. */
  get scheduled(): number {
    return this.dues.size;
  }

  /** The ready delivery whose turn is next. Without tenants, it has waited longest. */
  get first(): Delivery | undefined {
    return this.ready.first;
  }

  /** The first ready delivery that the budget of rows allows to go. */
  get firstAllowed(): Delivery | undefined {
    return this.budget.exhausted ? [...this.ready].find(hasRow) : this.ready.first;
  }

  /** The delivery that became ready last, unless there is no room for its row. */
  get newest(): Delivery | undefined {
    const { last } = this.ready;
    return this.budget.exhausted || last?.claim?.mayStart === false ? undefined : last;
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
    else if (this.keys.enter(delivery)) return this.unblock(delivery);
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

  /** Puts deliveries that have kept no order into the lines of their keys. Running ones go on. */
  lineUp(deliveries: Iterable<Delivery>): void {
    const blocked: Delivery[] = [];
    for (const each of [...deliveries].sort((one, other) => one.offset - other.offset)) {
      if (each.orderKey !== null || !(isWaiting(each) || each.state === 'in-flight')) continue;
      each.orderKey = each.recordKey;
      if (this.keys.enter(each)) continue;
      if (each.state === 'in-flight') this.outOfTurn.add(each);
      else blocked.push(each);
    }
    this.limits.releaseAll(blocked);
    for (const each of blocked) {
      this.dues.delete(each);
      this.block(each);
    }
    this.ready.prune(({ state }) => state === 'ready');
  }

  /** Counts the lane's deliveries against limits that were just switched on. */
  applyLimits(deliveries: Iterable<Delivery>): void {
    for (const each of deliveries) if (each.state === 'in-flight') this.limits.occupy(each);
    this.ready.prune((each) => each.claim !== undefined || this.limits.reserve(each));
  }

  /** Removes the delivery's record from memory. */
  unload(delivery: Delivery): void {
    const { record, bytes } = delivery;
    if (delivery.state === 'blocked') this.blockedBytes -= bytes;
    if (delivery.state === 'ready' && delivery.waitsFor) this.limits.bytes -= bytes;
    else if (delivery.state === 'ready') this.ready.resize(delivery, -bytes);
    if (record !== undefined)
      delivery.formerRecord = { bytes: delivery.bytesInKafka, timestamp: record.timestamp };
    delivery.record = undefined;
  }

  /**
   * Takes the next delivery to send. Due retries and ready deliveries alternate.
   * @param probe if set, any delivery will do; this number from 0 to 1 chooses it
   */
  next(now: number, probe?: number): Delivery | undefined {
    return this.takeTurn(now, () => {
      if (probe !== undefined) return this.takeAny(probe);
      return this.budget.exhausted ? this.ready.takeFirst(hasRow) : this.ready.take();
    });
  }

  /** Takes the next delivery whose time has come. */
  nextScheduled(now: number): Delivery | undefined {
    return this.takeTurn(now, () => undefined);
  }

  /** Whether a delivery may go now. @param onlyScheduled whether new events must wait */
  hasNext(now: number, onlyScheduled: boolean): boolean {
    this.prepareChoice(now);
    if (this.kind.hasUnknownKeys) return false;
    this.limitDue(now);
    if ((this.nextDue ?? Infinity) <= now) return true;
    const { first } = this;
    return !onlyScheduled && first !== undefined && (hasRow(first) || !this.budget.exhausted);
  }

  /** Whether a delivery is ready or due, whatever the limits. */
  hasReady(now: number): boolean {
    this.prepareChoice(now);
    return this.size > 0 || (this.nextDue ?? Infinity) <= now;
  }

  /** Puts the delivery before the other ready ones of its tenant. */
  putFirst(delivery: Delivery): void {
    if (this.held.has(delivery)) return this.giveWay(delivery);
    if (this.endOutOfTurn(delivery)) {
      this.limits.release(delivery);
      return this.block(delivery);
    }
    delivery.state = 'ready';
    this.limits.stop(delivery);
    if (this.limits.reserve(delivery)) this.ready.putFirst(delivery);
  }

  /** Waits until `due`, unless its retry is requested or early. Other deliveries of the key wait too. */
  wait(delivery: Delivery, due: number): void {
    this.limits.release(delivery);
    delivery.due = due;
    if (this.held.has(delivery)) return this.giveWay(delivery);
    if (this.endOutOfTurn(delivery)) return this.block(delivery);
    delivery.state = 'retrying';
    if (delivery.burst !== null) this.bursts.waiting.delete(delivery);
    const at = typeof delivery.earlyAt === 'number' ? Math.min(delivery.earlyAt, due) : due;
    this.dues.set(delivery, delivery.skipsSchedule ? AT_ONCE : at);
  }

  /**
   * Makes a waiting delivery `in-flight` out of turn. If it is the first of its key, the later ones
   * still wait for it.
   */
  withdraw(delivery: Delivery): void {
    if (delivery.state === 'ready' && !delivery.waitsFor)
      this.ready.prune((each) => each !== delivery);
    if (delivery.state !== 'in-flight') this.limits.release(delivery);
    if (delivery.state === 'blocked') {
      this.keys.withdraw(delivery);
      this.blockedBytes -= delivery.bytes;
    }
    this.dues.delete(delivery);
    delivery.state = 'in-flight';
  }

  /**
   * Makes a restored delivery `in-flight`, because its lease goes on. A key can have several leases
   * from before it was ordered. Each keeps its place in the key's line.
   */
  resume(delivery: Delivery): void {
    if (delivery.state !== 'blocked') return this.withdraw(delivery);
    this.blockedBytes -= delivery.bytes;
    this.outOfTurn.add(delivery);
    delivery.state = 'in-flight';
  }

  /** The first delivery of a key has nothing more to wait for, except its limits and its turn. */
  makeReady(delivery: Delivery): void {
    delivery.state = 'ready';
    if (this.limits.reserve(delivery)) this.ready.put(delivery);
  }

  /** Withdraws a ready delivery, and gives its key, its places and its turn to the next of its key. */
  replace(delivery: Delivery, next: Delivery): void {
    this.keys.leave(delivery);
    this.blockedBytes -= next.bytes;
    if (!delivery.waitsFor) this.ready.replace(delivery, next);
    this.limits.passOn(delivery, next);
    delivery.state = 'in-flight';
    next.state = 'ready';
  }

  /** Lets debounced deliveries that are ready or scheduled wait for their keys to be quiet again. */
  debounceAgain(deliveries: readonly Delivery[]): void {
    const hasReady = deliveries.some(({ state }) => state === 'ready');
    this.limits.releaseAll(deliveries);
    for (const delivery of deliveries) {
      this.dues.delete(delivery);
      this.bursts.wait(delivery);
    }
    if (hasReady) this.ready.prune(({ state }) => state === 'ready');
  }

  /** Lets all debounced deliveries wait until the lane has read to the end of the log again. */
  debounceReady(): void {
    this.bursts.readTo = undefined;
    this.debounceAgain([...this.bursts.all].filter(({ state }) => state === 'ready'));
  }

  /** Delays all retries. The caller changes the `due` of each delivery. */
  shift(byMs: number): void {
    this.dues.shift(byMs);
  }

  /** The delivery directly before this one in its key. */
  before(delivery: Delivery): Delivery | undefined {
    return this.keys.before(delivery);
  }

  /** The delivery of the same key whose turn it is. */
  firstOf(delivery: Delivery): Delivery {
    return this.keys.firstOf(delivery) ?? delivery;
  }

  /** The deliveries of a key, from the last in line to the first. Held ones are last in line. */
  *lastFirst(orderKey: string): IterableIterator<Delivery> {
    yield* this.held.of(orderKey).toReversed();
    yield* this.keys.lastFirst(orderKey);
  }

  followers(delivery: Delivery): readonly Delivery[] {
    return this.keys.followers(delivery);
  }

  /** Removes a finished delivery. @returns the next one of its key, which waits no more */
  leave(delivery: Delivery): Delivery | undefined {
    this.limits.release(delivery);
    this.dues.delete(delivery);
    this.held.delete(delivery);
    if (this.endOutOfTurn(delivery)) this.keys.withdraw(delivery);
    const next = this.keys.leave(delivery);
    if (next !== undefined) this.unblock(next);
    return next;
  }

  /** Drops deliveries that wait. The caller sets their state to `finished`. */
  drop(dropped: ReadonlySet<Delivery>): void {
    this.limits.releaseAll(dropped);
    const promoted = this.keys.drop((delivery) => dropped.has(delivery));
    this.ready.prune((delivery) => !dropped.has(delivery));
    for (const delivery of dropped) {
      if (delivery.state === 'blocked') this.blockedBytes -= delivery.bytes;
      this.dues.delete(delivery);
      this.held.delete(delivery);
    }
    for (const delivery of promoted) this.unblock(delivery);
  }

  /** Takes deliveries that are ready or wait for a time, to send them together. */
  takeAll(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      this.dues.delete(delivery);
      this.start(delivery);
    }
    this.ready.prune(({ state }) => state === 'ready');
  }

  /** Takes a due retry or a ready delivery, in turns. @param waiting takes the ready one */
  takeTurn(now: number, waiting: () => Delivery | undefined): Delivery | undefined {
    this.prepareChoice(now);
    if (this.kind.hasUnknownKeys) return undefined;
    this.retryTurn = !this.retryTurn;
    for (;;) {
      const delivery = this.retryTurn
        ? (this.dues.take(now) ?? waiting())
        : (waiting() ?? this.dues.take(now));
      if (delivery === undefined) return undefined;
      if (!this.reserve(delivery)) continue;
      this.start(delivery);
      return delivery;
    }
  }

  private start(delivery: Delivery): void {
    delivery.state = 'in-flight';
    this.limits.start(delivery);
    if (delivery.burst !== null) delivery.due = null;
    if (delivery.requestedRetry?.state === 'requested') delivery.setRetryState('running');
  }

  private reserve(delivery: Delivery): boolean {
    if (this.limits.reserve(delivery)) return true;
    if (delivery.state === 'retrying') this.kind.onLimited?.(delivery);
    return false;
  }

  /** Lets due deliveries wait for their limits, up to the first that may go. */
  private limitDue(now: number): void {
    while (this.limits.isOn && (this.nextDue ?? Infinity) <= now) {
      const delivery = this.dues.first!;
      if (this.reserve(delivery)) return;
      this.dues.delete(delivery);
    }
  }

  /** A probe may be any ready delivery, because the receiver may never accept the first. */
  private takeAny(random: number): Delivery | undefined {
    const skipped = Math.floor(random * this.ready.size);
    let seen = 0;
    const mayGo = this.budget.exhausted ? hasRow : () => true;
    const chosen = (delivery: Delivery): boolean => seen++ >= skipped && mayGo(delivery);
    return this.ready.takeFirst(chosen) ?? this.ready.takeFirst(mayGo);
  }

  private prepareChoice(now: number): void {
    this.releaseHeld();
    if (this.bursts.all.size > 0) this.beforeChoice?.(now);
  }

  /** Lets held deliveries go on once the lane knows all events before them. */
  private releaseHeld(): void {
    // A queue may still be searching for earlier events that only its new filter matches.
    if (this.held.isEmpty || this.kind.isSearching) return;
    for (const delivery of this.held.release(this.position.fromOffset ?? Infinity)) {
      if (this.keys.enter(delivery)) this.unblock(delivery);
    }
  }

  /** @returns whether the delivery ran out of turn */
  private endOutOfTurn(delivery: Delivery): boolean {
    return this.outOfTurn.size > 0 && this.outOfTurn.delete(delivery);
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

  /** No earlier delivery of the key is left, so this one becomes ready or waits until it is due. */
  private unblock(delivery: Delivery): void {
    if (this.endOutOfTurn(delivery)) return;
    if (delivery.state === 'blocked') this.blockedBytes -= delivery.bytes;
    if (delivery.burst !== null) this.bursts.wait(delivery);
    else if (delivery.due !== null) this.wait(delivery, delivery.due);
    else this.makeReady(delivery);
  }
}
