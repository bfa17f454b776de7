import type { Priority } from '#model/events/priority.js';
import type { Delivery } from '../delivery.js';
import { DueHeap } from '../due-heap.js';
import type { GroupLimits } from '../limits/group-limits.js';
import { LaneLimiter } from '../limits/lane-limiter.js';
import type { KeyLine } from './key-line.js';
import { KeyLines } from './key-lines.js';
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
 * A delivery is `blocked` unless the rule of its key's line lets it start (`KeyLine.mayStart`).
 * Otherwise it waits for its due time, if it has one. Under `perKey` and `perTenant` it
 * then needs a slot of each limit, and waits for these in `limits`, outside the ready list. That
 * way, taking the next delivery does not have to search past limited ones. Tenants take turns
 * (round robin), and `RetryTurns` divides the attempts between due retries and new events.
 *
 * A delivery's "row" is its pending record in Postgres. When the subscription has used up its
 * budget of rows, a ready delivery starts only if it has a row, because a failure would need one.
 */
export class LaneOrder {
  readonly lines = new KeyLines();
  readonly limits: LaneLimiter;
  /**
   * Deliveries that are first in their keys, but wait for the time that a rule such as debounce has
   * set (`LaneRule.dueOf`). Their state is `scheduled`.
   */
  readonly keptBack = new DueHeap<Delivery>();
  readonly retryTurns = new RetryTurns();
  private readonly ready = new TenantTurns();
  /** The position at which held deliveries were last checked. */
  private releasedAt: number | undefined;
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

  /** Whether the delivery that has become ready last is a manual retry or a resend. */
  get endsWithResend(): boolean {
    return this.ready.last?.sharesTurn === true;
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
    // A recalled delivery has had its place since `Lane.recall`.
    const { lines } = this;
    const line = delivery.state === 'recalling' ? lines.of(delivery.orderKey) : lines.add(delivery);
    if (line?.mayStart(delivery) ?? true) this.unblock(delivery);
    else this.block(delivery);
  }

  /**
   * Blocks deliveries until `releaseHeld`, because the lane may still find earlier events of their
   * keys. Each delivery must be ordered, and have a pending record. A running attempt goes on.
   */
  hold(deliveries: readonly Delivery[]): void {
    const firsts = deliveries.map((each) => this.lines.around(each)[0]!);
    const lines = new Set(deliveries.map((each) => this.lines.hold(each)));
    this.blockAll(firsts);
    for (const line of lines) this.advance(line);
    this.releasedAt = undefined;
  }

  /**
   * Lets held deliveries go on once every event before them is settled or has a pending record.
   * @param always whether to check them although the lane's position has not moved
   */
  releaseHeld(always = false): void {
    // A queue may still be searching for earlier events that only its new filter matches.
    if (this.lines.held.size === 0 || this.position.isSearching) return;
    const knownBelow = this.position.fromOffset ?? Infinity;
    if (knownBelow === this.releasedAt && !always) return;
    this.releasedAt = knownBelow;
    const goes = (each: Delivery): boolean =>
      each.offset <= knownBelow && (each.keepsOrder || !this.rules.precedes(each));
    for (const line of this.lines.release(goes)) this.advance(line);
  }

  /** Puts unordered deliveries into the lines of their keys. Running attempts continue. */
  lineUp(deliveries: Iterable<Delivery>): void {
    const all = [...deliveries].sort((one, other) => one.offset - other.offset);
    for (const each of all) {
      if (each.orderKey !== null || !(each.isActive || each.state === 'recalling')) continue;
      each.orderKey = each.recordKey;
      this.lines.add(each);
    }
    this.blockAll(all);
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
    if (!this.lines.mayStart(delivery)) return this.returnToLine(delivery);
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
    if (!this.lines.mayStart(delivery)) return this.returnToLine(delivery);
    delivery.waitUntil(due);
    this.keptBack.delete(delivery);
    this.retryTurns.set(delivery, delivery.startsAt);
  }

  /**
   * Takes a delivery out of its list, so that the caller can end it or move it from memory to a
   * `deferred` row. The later ones of its key still wait for it. A running delivery is in no list,
   * and stays `running`.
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
    this.unlistAll(deliveries, (each) => each.withdraw());
    // Backwards, so that a long line need not be searched or shifted.
    const lines = new Set([...deliveries].toReversed().map((each) => this.lines.remove(each)));
    for (const line of lines) this.advance(line);
  }

  /**
   * Makes a waiting delivery of a queue `running`, even if it is not the first of its key. That
   * is needed when an earlier lease continues, or when a worker gets several jobs of one key
   * together. The delivery keeps its position in the key's line.
   */
  resume(delivery: Delivery): void {
    this.unlist(delivery);
    delivery.start();
    this.giveSequence(delivery);
    const line = this.lines.of(delivery.orderKey);
    if (line === undefined || line.members[0] === delivery) return;
    line.mayRunBehind = true;
    // The first may be waiting already, as when a new owner loads a follower's lease.
    if (line.members[0]!.isWaiting) this.blockAll([line.members[0]!]);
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
    this.lines.remove(delivery);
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
   * Frees a delivery's place in its line, and its limits.
   * @returns the next delivery of the key, if that may start now
   */
  leave(delivery: Delivery): Delivery | undefined {
    this.limits.release(delivery);
    this.retryTurns.delete(delivery);
    return this.advance(this.lines.remove(delivery));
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

  private unlist(delivery: Delivery): void {
    if (delivery.state === 'ready' && !this.limits.waitsFor(delivery))
      this.ready.prune((each) => each !== delivery);
    if (delivery.state === 'blocked') this.blockedBytes -= delivery.bytes;
    this.limits.release(delivery);
    this.retryTurns.delete(delivery);
  }

  /** Like `unlist`, with one pass over the ready list. @param move gives each its next state */
  private unlistAll(deliveries: ReadonlySet<Delivery>, move: (each: Delivery) => void): void {
    if (deliveries.size === 0) return;
    this.limits.releaseAll(deliveries);
    this.ready.prune((each) => !deliveries.has(each));
    for (const each of deliveries) {
      if (each.state === 'blocked') this.blockedBytes -= each.bytes;
      this.retryTurns.delete(each);
      this.keptBack.delete(each);
      move(each);
    }
  }

  private keepUntil(delivery: Delivery, due: number): void {
    delivery.waitUntil(due);
    this.keptBack.set(delivery, due);
  }

  private block(delivery: Delivery): void {
    delivery.block();
    this.blockedBytes += delivery.bytes;
  }

  /** Blocks those of these deliveries that are ready or scheduled, but may no longer start. */
  private blockAll(deliveries: readonly Delivery[]): void {
    const losesTurn = (each: Delivery): boolean =>
      each.isWaiting && each.state !== 'blocked' && !this.lines.mayStart(each);
    this.unlistAll(new Set(deliveries.filter(losesTurn)), (each) => this.block(each));
  }

  /** Blocks a delivery whose attempt has not succeeded, and whose turn it is not. */
  private returnToLine(delivery: Delivery): void {
    this.limits.release(delivery);
    this.block(delivery);
    this.advance(this.lines.of(delivery.orderKey));
  }

  /** Unblocks a line's first member, if the rule lets it start. @returns that member */
  private advance(line: KeyLine | undefined): Delivery | undefined {
    const first = line?.members[0];
    if (first?.state !== 'blocked' || !line!.mayStart(first)) return undefined;
    this.blockedBytes -= first.bytes;
    this.unblock(first);
    return first;
  }

  /** Makes a delivery whose turn it is ready, or lets it wait until it is due. */
  private unblock(delivery: Delivery): void {
    const keptUntil = this.rules.dueOf(delivery);
    if (keptUntil !== undefined) this.keepUntil(delivery, keptUntil);
    else if (delivery.due !== null) this.wait(delivery, delivery.due);
    else this.makeReady(delivery);
  }
}
