import type { Priority } from '#model/events/priority.js';
import type { Delivery } from '../delivery.js';
import { DueHeap } from '../due-heap.js';
import type { GroupLimits } from '../limits/group-limits.js';
import { LaneLimiter } from '../limits/lane-limiter.js';
import { HeldKeys } from './held-keys.js';
import { KeyTable } from './key-table.js';
import type { LanePosition } from './lane-position.js';
import type { LaneRules } from './lane-rules.js';
import { RetryTurns } from './retry-turns.js';
import { TenantTurns } from './tenant-turns.js';
import type { MayGo, TurnName } from './turn.js';

/** Unix milliseconds: earlier than every scheduled time. */
const AT_ONCE = 0;

const hasRow = ({ rowState }: Delivery): boolean => rowState !== 'none';

/**
 * Decides which delivery of a lane (one subscription in one partition) may start next. Every
 * webhook request, probe, batch and lease takes its deliveries from here, so the rules for keys and
 * tenants exist only once. Pure.
 *
 * An ordered key has one delivery at a time, in the order of offsets, whether the event came from
 * the shared reader, from catch-up reading or from a manual retry. The key's other deliveries are
 * `blocked`. The first one waits for its due time, if it has one. Under `perKey` and `perTenant` it
 * then needs a slot of each limit, and waits for these in `limits`, outside the ready list. That
 * way, taking the next delivery does not have to search past limited ones. Tenants take turns
 * (round robin), and `RetryTurns` divides the attempts between due retries and new events.
 *
 * A delivery's "row" is its pending record in Postgres. When the subscription has used up its
 * budget of rows, a ready delivery starts only if it has a row, because a failure would need one.
 */
export class LaneOrder {
  /**
   * These deliveries wait because a changed filter may still match earlier events of their keys.
   */
  readonly held = new HeldKeys();
  readonly limits: LaneLimiter;
  /**
   * Deliveries that are first in their keys, but wait for the time that a rule such as debounce has
   * set (`LaneRule.dueOf`). Their state is `scheduled`.
   */
  readonly keptBack = new DueHeap<Delivery>();
  readonly retryTurns = new RetryTurns();
  private readonly ready = new TenantTurns();
  private readonly keys = new KeyTable<Delivery>();
  /**
   * Running deliveries that are not first in the line of their key. See `resume` and `lineUp`. The
   * first one stays `blocked` until they have ended, even if it has arrived after they began.
   */
  private readonly outOfTurn = new Set<Delivery>();
  /**
   * For each key, the last delivery that has ended behind its head. See `blockKeyUntilLeave`. Earlier
   * ones need no entry, because checkpoints store the ends in order.
   */
  private readonly endedBehind = new Map<string | null, Delivery>();
  private blockedBytes = 0;
  private lastSequence = 0;

  constructor(
    private readonly budget: { readonly exhausted: boolean },
    private readonly position: Pick<LanePosition, 'fromOffset' | 'isSearching'>,
    private readonly rules: LaneRules,
    groups?: GroupLimits,
  ) {
    this.limits = new LaneLimiter(groups, (delivery) => {
      if (delivery.state === 'ready') this.ready.put(delivery);
      else this.retryTurns.set(delivery, AT_ONCE);
    });
  }

  /**
   * Bytes of the records that are ready or blocked. The lane's limits on memory apply to this
   * number.
   */
  get bytes(): number {
    return this.ready.bytes + this.blockedBytes + this.limits.bytes;
  }

  /** Bytes of the records that are ready. */
  get readyBytes(): number {
    return this.ready.bytes;
  }

  /** Deliveries that are ready. */
  get size(): number {
    return this.ready.size;
  }

  /**
   * The ready delivery of the tenant that is next in the round robin. Without tenants, it is the
   * one that has waited longest.
   */
  get first(): Delivery | undefined {
    return this.ready.first;
  }

  /**
   * The first ready delivery that may start. While the subscription is at `maxPending`, that is the
   * first one with a pending record, because a failure of any other would need a new row.
   */
  get firstAllowed(): Delivery | undefined {
    return this.budget.exhausted ? [...this.ready].find(hasRow) : this.ready.first;
  }

  /**
   * The delivery that became ready last, for use as a probe. Undefined if the subscription is at
   * `maxPending`, or if `perKey` or `perTenant` does not let that delivery start.
   */
  get newest(): Delivery | undefined {
    const { last } = this.ready;
    return this.budget.exhausted || (last && this.limits.permitOf(last)?.mayStart) === false
      ? undefined
      : last;
  }

  /** The ready deliveries, oldest first within each tenant. */
  get waiting(): Iterable<Delivery> {
    return this.ready;
  }

  /** When the next retry is due, Unix milliseconds. */
  get nextDue(): number | undefined {
    return this.retryTurns.nextDue;
  }

  /** Adds a delivery. It becomes ready, waits for its due time, or is `blocked` behind its key. */
  enter(delivery: Delivery): void {
    if (this.held.precedes(delivery)) this.held.add(delivery, delivery.rowState !== 'none');
    else if (this.keys.enter(delivery)) return this.unblock(delivery);
    this.block(delivery);
  }

  /**
   * Blocks deliveries until `releaseHeld`, because a changed filter may still match earlier events
   * of their keys, which must go first. Each delivery must have a pending record. A running attempt
   * is not interrupted, and its key stays busy until it ends.
   */
  hold(deliveries: readonly Delivery[]): void {
    const waiting = new Set(deliveries.filter(({ isWaiting }) => isWaiting));
    this.drop(waiting);
    for (const delivery of waiting) this.block(delivery);
    for (const delivery of deliveries) this.held.add(delivery, true);
  }

  /**
   * Unblocks the deliveries that `hold` has blocked for a changed filter, once every event before
   * them is settled or has a pending record.
   */
  releaseHeld(): void {
    // A queue may still be searching for earlier events that only its new filter matches.
    if (this.held.isEmpty || this.position.isSearching) return;
    for (const delivery of this.held.release(this.position.fromOffset ?? Infinity)) {
      if (this.keys.enter(delivery)) this.unblock(delivery);
    }
  }

  /**
   * Makes deliveries that were unordered so far keep the order of their keys, as when debounce is
   * switched on. Running attempts continue.
   */
  lineUp(deliveries: Iterable<Delivery>): void {
    const blocked: Delivery[] = [];
    for (const each of [...deliveries].sort((one, other) => one.offset - other.offset)) {
      if (each.orderKey !== null || !each.isActive) continue;
      each.orderKey = each.recordKey;
      if (this.keys.enter(each)) continue;
      if (each.state === 'running') this.beginOutOfTurn(each);
      else blocked.push(each);
    }
    this.limits.releaseAll(blocked);
    for (const each of blocked) {
      this.retryTurns.delete(each);
      this.block(each);
    }
    this.ready.prune(({ state }) => state === 'ready');
  }

  /** Counts the lane's deliveries against limits that were just switched on. */
  applyLimits(deliveries: Iterable<Delivery>): void {
    for (const each of deliveries) if (each.state === 'running') this.limits.occupy(each);
    this.ready.prune(
      (each) => this.limits.permitOf(each) !== undefined || this.limits.request(each),
    );
  }

  /** Removes the delivery's record from memory. */
  unload(delivery: Delivery, summary = delivery.summary): void {
    const { bytes } = delivery;
    if (delivery.state === 'blocked') this.blockedBytes -= bytes;
    if (delivery.state === 'ready' && this.limits.waitsFor(delivery)) this.limits.bytes -= bytes;
    else if (delivery.state === 'ready') this.ready.resize(delivery, -bytes);
    delivery.unload(summary);
  }

  /**
   * Takes the next delivery to send. Due retries and ready deliveries take turns.
   * @param probe set if the attempt is a probe for an open breaker: a random number from 0 to 1
   *   that chooses among the ready deliveries
   */
  next(now: number, probe?: number): Delivery | undefined {
    if (probe !== undefined) this.retryTurns.beforeProbe();
    return this.takeTurn(now, () => {
      if (probe !== undefined) return this.takeAny(probe);
      return this.budget.exhausted ? this.ready.takeFirst(hasRow) : this.ready.take();
    });
  }

  /** Like `next` or `nextScheduled`, for a queue with `priorities`. */
  nextByPriority(now: number, onlyScheduled: boolean, mayGo: MayGo): Delivery | undefined {
    // A delivery of a higher priority may lack a row. It could not start, and would stop all others.
    if (this.budget.exhausted) return onlyScheduled ? this.nextScheduled(now) : this.next(now);
    return this.takeTurn(now, () => (onlyScheduled ? undefined : this.ready.take(mayGo)), mayGo);
  }

  /** Whether a delivery of this turn is ready or due. */
  hasWork(turn: TurnName, now: number): boolean {
    return this.ready.has(turn) || this.retryTurns.hasDue(turn, now);
  }

  /** Changes a delivery's priority. If it is ready, it goes to the back of its new turn. */
  setPriority(delivery: Delivery, priority: Priority | undefined): void {
    if (priority === delivery.priority) return;
    const isReady = delivery.state === 'ready';
    const isInRetryTurns = delivery.state === 'scheduled' && !this.rules.schedules(delivery);
    if (isReady || isInRetryTurns) this.unlist(delivery);
    delivery.priority = priority;
    if (isReady && this.limits.request(delivery)) this.ready.put(delivery);
    if (isInRetryTurns) this.retryTurns.set(delivery, delivery.startsAt);
  }

  /**
   * Like `next`, but takes only a delivery whose backoff or delay has ended, and never a new event.
   * A queue uses this for a retry that needs a response of its own.
   */
  nextScheduled(now: number): Delivery | undefined {
    return this.takeTurn(now, () => undefined);
  }

  /**
   * Whether a delivery could start now.
   * @param onlyScheduled whether to count only deliveries whose backoff or delay has ended
   */
  hasNext(now: number, onlyScheduled: boolean): boolean {
    this.limitDue(now);
    if ((this.nextDue ?? Infinity) <= now) return true;
    const { first } = this;
    return !onlyScheduled && first !== undefined && (hasRow(first) || !this.budget.exhausted);
  }

  /**
   * Returns a delivery to the front of its tenant's ready deliveries. Several returned deliveries
   * keep the order in which they were first taken.
   */
  putFirst(delivery: Delivery): void {
    if (this.held.has(delivery)) return this.giveWay(delivery);
    if (this.endOutOfTurn(delivery)) {
      this.limits.release(delivery);
      return this.returnToLine(delivery);
    }
    delivery.makeReady();
    this.giveSequence(delivery);
    this.limits.stop(delivery);
    if (this.limits.request(delivery)) this.ready.putFirst(delivery);
  }

  /**
   * Schedules a delivery for `due`, or sooner for a requested or early retry. The later deliveries
   * of its key stay blocked.
   */
  wait(delivery: Delivery, due: number): void {
    this.limits.release(delivery);
    delivery.reschedule(due);
    if (this.held.has(delivery)) return this.giveWay(delivery);
    if (this.endOutOfTurn(delivery)) return this.returnToLine(delivery);
    delivery.waitUntil(due);
    this.keptBack.delete(delivery);
    this.retryTurns.set(delivery, delivery.startsAt);
  }

  /**
   * Takes a delivery out of its list, so that the caller can end it or move it from memory to a
   * `deferred` row. If it is the first of its key, the later ones still wait for it. A running
   * delivery is in no list, and stays `running`.
   */
  withdraw(delivery: Delivery): void {
    if (delivery.state === 'running') return;
    this.unlist(delivery);
    delivery.withdraw();
  }

  /**
   * Takes many waiting deliveries out of their lists at once, so that the lane can drop them.
   * Unlike with `withdraw`, they also stop blocking the later deliveries of their keys.
   */
  withdrawAll(deliveries: ReadonlySet<Delivery>): void {
    this.drop(deliveries);
    for (const delivery of deliveries) delivery.withdraw();
  }

  /**
   * Makes a waiting delivery of a queue `running`, even if it is not the first of its key. That
   * is needed when an earlier lease continues, or when a worker gets several jobs of one key
   * together. The delivery keeps its position in the key's line.
   */
  resume(delivery: Delivery): void {
    if (delivery.state === 'blocked') {
      this.blockedBytes -= delivery.bytes;
      this.beginOutOfTurn(delivery);
    } else this.unlist(delivery);
    delivery.start();
    this.giveSequence(delivery);
  }

  /** Makes the first delivery of a key ready. It may still wait for `perKey` or `perTenant`. */
  makeReady(delivery: Delivery): void {
    delivery.makeReady();
    if (this.limits.request(delivery)) this.ready.put(delivery);
  }

  /**
   * Withdraws a ready delivery in favour of `next`, which has the same key. `next` takes over its
   * slots under `perKey` and `perTenant`, and its position among the waiting deliveries.
   */
  replace(delivery: Delivery, next: Delivery): void {
    this.keys.leave(delivery);
    this.blockedBytes -= next.bytes;
    if (!this.limits.waitsFor(delivery)) this.ready.replace(delivery, next);
    this.limits.passOn(delivery, next);
    delivery.withdraw();
    next.makeReady();
  }

  /**
   * Makes ready or due deliveries wait again, until the time that a rule sets (`LaneRule.dueOf`).
   * Debounce does this when a newer event may supersede them, or when their time has changed.
   */
  keepBack(deliveries: readonly Delivery[]): void {
    const hasReady = deliveries.some(({ state }) => state === 'ready');
    this.limits.releaseAll(deliveries);
    for (const delivery of deliveries) {
      this.retryTurns.delete(delivery);
      this.keepUntil(delivery, this.rules.dueOf(delivery)!);
    }
    if (hasReady) this.ready.prune(({ state }) => state === 'ready');
  }

  /**
   * The delivery directly ahead of `delivery` among those of its key. Returns undefined if there is
   * none.
   */
  before(delivery: Delivery): Delivery | undefined {
    return this.keys.before(delivery);
  }

  /**
   * Whether a delivery is running although it is not the first of its key. That can happen after
   * `resume` or `lineUp`. If such a delivery gets a pending record, the earlier ones of its key
   * need one too.
   */
  runsOutOfTurn(delivery: Delivery): boolean {
    return this.outOfTurn.size > 0 && this.outOfTurn.has(delivery);
  }

  /**
   * The delivery at the head of this delivery's key, for which the key's other deliveries wait. An
   * unordered delivery is its own head.
   */
  firstOf(delivery: Delivery): Delivery {
    return this.keys.firstOf(delivery) ?? delivery;
  }

  /**
   * The deliveries of a key, from the last in line to the first. Those in `held` are last in line.
   */
  *lastFirst(orderKey: string): IterableIterator<Delivery> {
    yield* this.held.of(orderKey).toReversed();
    yield* this.keys.lastFirst(orderKey);
  }

  followers(delivery: Delivery): readonly Delivery[] {
    return this.keys.followers(delivery);
  }

  /**
   * Keeps the later deliveries of a key waiting until `leave` is called for this ended one. The head
   * of a key does that anyway. But a delivery can also be cancelled or get a late ack while it waits
   * behind the head, or outside memory. It then becomes the head as soon as that place is free.
   */
  blockKeyUntilLeave(ended: Delivery): void {
    const first = this.keys.firstOf(ended);
    if (first === undefined) this.keys.enter(ended);
    else if (first !== ended && !this.runsOutOfTurn(ended))
      this.endedBehind.set(ended.orderKey, ended);
  }

  /** Frees a delivery's key and limits. @returns the next delivery of the key, now unblocked */
  leave(delivery: Delivery): Delivery | undefined {
    this.limits.release(delivery);
    this.retryTurns.delete(delivery);
    this.held.delete(delivery);
    if (this.endOutOfTurn(delivery)) {
      this.keys.withdraw(delivery);
      this.unblockFirst(delivery);
    }
    const ended = this.endedBehind.size > 0 ? this.endedBehind.get(delivery.orderKey) : undefined;
    if (ended === delivery) this.endedBehind.delete(ended.orderKey);
    else if (ended !== undefined && this.keys.firstOf(delivery) === delivery) {
      this.endedBehind.delete(ended.orderKey);
      this.keys.takeOver(ended);
      return undefined;
    }
    const next = this.keys.leave(delivery);
    if (next !== undefined) this.unblock(next);
    return next;
  }

  /**
   * Starts deliveries that the caller has chosen itself, for a batch or a probe. They must be ready
   * or wait for a due time.
   */
  takeAll(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      this.retryTurns.delete(delivery);
      this.start(delivery);
    }
    this.ready.prune(({ state }) => state === 'ready');
  }

  /**
   * Starts a due retry or a ready delivery. `RetryTurns` decides which of the two goes next, so
   * that neither starves the other.
   * @param waiting takes the next ready delivery
   */
  takeTurn(now: number, waiting: () => Delivery | undefined, mayGo?: MayGo): Delivery | undefined {
    const mayStart = (each: Delivery): boolean => this.limits.request(each);
    const delivery = this.retryTurns.take(now, this.ready, waiting, mayStart, mayGo);
    if (delivery !== undefined) this.start(delivery);
    return delivery;
  }

  private start(delivery: Delivery): void {
    delivery.start();
    this.giveSequence(delivery);
    this.limits.start(delivery);
    if (this.rules.schedules(delivery)) delivery.clearDue();
    if (delivery.requestedRetry?.state === 'requested') delivery.setRetryState('running');
  }

  private giveSequence(delivery: Delivery): void {
    delivery.sequence ||= this.lastSequence += 1;
  }

  /**
   * Requests slots under `perKey` and `perTenant` for due deliveries, until one is found that may
   * start. Those that get no slot wait in `limits` from now on.
   */
  private limitDue(now: number): void {
    while (this.limits.isOn && (this.nextDue ?? Infinity) <= now) {
      const delivery = this.retryTurns.anyDue(now)!;
      if (this.limits.request(delivery)) return;
      this.retryTurns.delete(delivery);
    }
  }

  /** Takes a random ready delivery as a probe, because the receiver may never accept the first. */
  private takeAny(random: number): Delivery | undefined {
    const skipped = Math.floor(random * this.ready.size);
    let seen = 0;
    const mayGo = this.budget.exhausted ? hasRow : () => true;
    const chosen = (delivery: Delivery): boolean => seen++ >= skipped && mayGo(delivery);
    return this.ready.takeFirst(chosen) ?? this.ready.takeFirst(mayGo);
  }

  /** Takes waiting deliveries out of all lists and lines. */
  private drop(dropped: ReadonlySet<Delivery>): void {
    this.limits.releaseAll(dropped);
    const promoted = this.keys.drop((delivery) => dropped.has(delivery));
    this.ready.prune((delivery) => !dropped.has(delivery));
    for (const delivery of dropped) {
      if (delivery.state === 'blocked') this.blockedBytes -= delivery.bytes;
      this.retryTurns.delete(delivery);
      this.held.delete(delivery);
    }
    for (const delivery of promoted) this.unblock(delivery);
  }

  private unlist(delivery: Delivery): void {
    if (delivery.state === 'ready' && !this.limits.waitsFor(delivery))
      this.ready.prune((each) => each !== delivery);
    this.limits.release(delivery);
    if (delivery.state === 'blocked') {
      this.keys.withdraw(delivery);
      this.blockedBytes -= delivery.bytes;
    }
    this.retryTurns.delete(delivery);
  }

  private keepUntil(delivery: Delivery, due: number): void {
    delivery.waitUntil(due);
    this.keptBack.set(delivery, due);
  }

  /** The first of its key may be waiting already, as when a new owner loads a follower's lease. */
  private beginOutOfTurn(delivery: Delivery): void {
    this.outOfTurn.add(delivery);
    const first = this.firstOf(delivery);
    if (first.state !== 'ready' && first.state !== 'scheduled') return;
    this.unlist(first);
    this.block(first);
  }

  private endOutOfTurn(delivery: Delivery): boolean {
    return this.outOfTurn.size > 0 && this.outOfTurn.delete(delivery);
  }

  /** Blocks a delivery whose attempt ran out of turn, and has not succeeded. */
  private returnToLine(delivery: Delivery): void {
    this.block(delivery);
    this.unblockFirst(delivery);
  }

  /** Lets the first delivery of a key go on, if it has waited only for this one's attempt. */
  private unblockFirst(ended: Delivery): void {
    const first = this.keys.firstOf(ended);
    if (first?.state === 'blocked') this.unblock(first);
  }

  private block(delivery: Delivery): void {
    delivery.block();
    this.blockedBytes += delivery.bytes;
  }

  /**
   * Handles an unsuccessful attempt of a delivery that was running when the filter changed (see
   * `hold`). Blocks the delivery and frees its key, so that earlier events which the new filter
   * matches can go first.
   */
  private giveWay(delivery: Delivery): void {
    this.leave(delivery);
    this.held.add(delivery, true);
    this.block(delivery);
  }

  /**
   * Called when no earlier delivery of its key is left. The delivery becomes ready, or waits until
   * it is due. It stays `blocked` while a later one of its key runs.
   */
  private unblock(delivery: Delivery): void {
    if (this.endOutOfTurn(delivery)) return;
    if (
      this.outOfTurn.size > 0 &&
      this.followers(delivery).some((each) => this.outOfTurn.has(each))
    )
      return;
    if (delivery.state === 'blocked') this.blockedBytes -= delivery.bytes;
    const keptUntil = this.rules.dueOf(delivery);
    if (keptUntil !== undefined) this.keepUntil(delivery, keptUntil);
    else if (delivery.due !== null) this.wait(delivery, delivery.due);
    else this.makeReady(delivery);
  }
}
