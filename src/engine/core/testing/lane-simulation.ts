/** Plays the whole engine around one lane: reader, sender, checkpoints and owners. */
import type { BehindReason } from '#model/deliveries/delivery-shapes.js';
import type { LaneRow, PartitionCheckpoint, PendingRecord } from '../checkpoint.js';
import type { Delivery } from '../delivery.js';
import { Lane } from '../lane.js';
import type { LaneChanges } from '../lane/lane-journal.js';
import type { LaneLimits } from '../lane/lane-options.js';
import { PendingBudget, type PendingShare } from '../lane/pending-budget.js';
import { reconcileWithLog } from '../reconcile.js';
import { notBeforeOf, backoffAfter, type RetrySchedule } from '../retry-schedule.js';
import { FilterModel } from './filter-model.js';
import { Ledger, promise } from './ledger.js';
import { LogModel, type ModelEvent } from './log-model.js';
import { PARTITION, StoreModel, type ModelRow } from './store-model.js';
import './check-transitions.js';

/** Settings of a run. */
export interface SimulationOptions {
  readonly ordered: boolean;
  readonly maxPending: number;
  readonly concurrency: number;
  /** Whether events have tenants, which take turns. */
  readonly hasTenants?: boolean;
}

/** The result of a checkpoint. `lost`: it is stored, but the response does not arrive. */
export type Answer = 'stored' | 'refused' | 'lost';

interface Checkpoint {
  readonly number: number;
  readonly reviewedAt: number;
  /** Attempts that have run longer than the settle time. */
  readonly late: readonly Delivery[];
  readonly written: PartitionCheckpoint;
  readonly changes: LaneChanges | undefined;
  applied: boolean;
}

const UID = 'subscription';
const KEEPS_UP_MS = 500;
const ATTEMPT_MS = 300;
const FAULT = { code: 'TEST.FAILED', message: 'failed' };
const SUMMARY = { messageId: '', eventId: '', source: '', type: '', key: null };

export const limits: LaneLimits = {
  maxWaiting: 6,
  maxWaitingBytes: 1_000,
  catchUpWaiting: 4,
  catchUpBytes: 1_000,
  searchBytes: 1_000,
  catchUpReady: Infinity,
  lookAhead: 9,
  keptRetries: 0,
  overflowWindow: 2,
  settleWithinMs: 1_000,
  askRegistryAgainMs: 0,
  maxRepeated: 0,
  sleepAfterMs: 0,
};

/**
 * A lane with a log, a store and an owner that may crash. A test chooses the engine's steps, and
 * the simulation checks the promises at each of them.
 */
export class LaneSimulation {
  readonly log = new LogModel();
  readonly store = new StoreModel();
  private readonly filters = new FilterModel(this.log.topicId);
  readonly ledger: Ledger;
  now = 10_000;
  lane!: Lane;
  budget!: PendingShare;
  private schedule: RetrySchedule = { backoffsMs: [300, 1_000], jitter: 0 };
  private halted = false;
  private open = false;
  /** Whether the lane has stopped for a seek. */
  private stopsForSeek = false;
  private seeks = 0;
  /** The log's end at the last seek. */
  private soughtWithin = 0;
  private reads = 0;
  private lastEpoch = -1;
  private storedFloor = 0;
  private acquiredFloor = 0;
  private othersHold: number | undefined;
  private unanswered: Checkpoint | undefined;
  private checkpoints = 0;
  private lastStored = 0;
  private rejoins = 0;
  /** Number of deliveries per operation. */
  private readonly operations = new Map<string, number>();
  /** Operations whose retries the lane knows. */
  private retried = new Set<string>();
  /** Rows of resends and manual retries, which come on top of the lane's limit. */
  private resent = 0;
  /** The most rows that were held at once, and so did not count. */
  private mostHeld = 0;

  constructor(readonly options: SimulationOptions) {
    this.ledger = new Ledger(this.log, this.store, options.ordered, this.filters);
    this.own();
  }

  // The log

  publish(key: string | null, skipped: number): void {
    this.log.publish(key, skipped);
  }

  /** Live reading takes a slice and offers it if the lane follows live. */
  readLive(count: number): void {
    const { log, lane } = this;
    for (let loss = log.lossAt(this.reads); loss !== undefined; loss = log.lossAt(this.reads)) {
      const gap = { topicId: log.topicId, from: this.reads, ...loss };
      if (lane.position.followsLive) lane.recordGap(gap);
      this.reads = loss.to;
    }
    const { events, nextOffset } = log.read(this.reads, count);
    if (lane.position.followsLive) for (const event of events) this.offer(event);
    this.reads = nextOffset;
    this.lastEpoch = Math.max(this.lastEpoch, events.at(-1)?.epoch ?? -1);
  }

  /** The lane reads a slice itself, up to the live offset, or rejoins live. */
  catchUp(count: number): void {
    const { lane, log } = this;
    this.rejoin();
    const at = lane.position.nextOffset;
    if (
      lane.position.followsLive ||
      at >= this.reads ||
      !lane.wantsMore ||
      this.open ||
      this.stopsForSeek
    )
      return;
    const loss = log.lossAt(at);
    if (loss !== undefined) {
      const to = Math.min(loss.to, this.reads);
      lane.recordGap({ reason: loss.reason, topicId: log.topicId, from: at, to });
      lane.position.passTo(to);
      return;
    }
    const { events, nextOffset } = log.read(at, count);
    for (const event of events) if (event.offset < this.reads) this.offer(event);
    lane.position.passTo(Math.min(Math.max(nextOffset, at), this.reads));
  }

  compact(index: number): void {
    const event = this.log.nth(index);
    if (event !== undefined) this.log.compact(event);
  }

  /** Makes an event unreadable. */
  damage(index: number): void {
    const event = this.log.nth(index);
    if (event !== undefined) this.log.damage(event);
  }

  /** Retention deletes this many offsets from the start. */
  expire(offsets: number): void {
    this.log.expire(this.log.start + offsets);
  }

  /** The log loses this many offsets from its end, and may grow again before that is detected. */
  cut(offsets: number, grown: number): void {
    const { topicId } = this.log;
    const rows = [...this.store.rows.values()].filter(
      (row) => row.topicId === topicId && row.state !== 'requested',
    );
    const known = Math.max(
      this.store.partition?.floor ?? 0,
      ...rows.map(({ offset }) => offset + 1),
    );
    this.log.cut(this.log.end - offsets);
    this.ledger.excuse((event) => event.topicId === topicId && event.offset >= known);
    this.soughtWithin = Math.min(this.soughtWithin, this.log.end);
    // Nobody checks a seek that waits during a truncation.
    if (this.store.wanted !== undefined)
      this.seek(Math.min(this.store.wanted.offset, this.log.end));
    // Without an epoch, nobody could detect that the log has grown again.
    const most = (this.store.partition?.leaderEpoch ?? -1) >= 0 ? grown : 0;
    for (let made = 0; made < most; made += 1) this.publish('a', 0);
    this.crash();
  }

  /** Recreates the topic with this many events, of which some have expired already. */
  remake(grown: number): void {
    this.log.remake();
    this.soughtWithin = 0;
    this.ledger.excuse(() => false);
    for (let made = 0; made < grown; made += 1) this.publish('a', 0);
    this.log.expire(grown - 2);
    this.crash();
  }

  // Sending

  /** @param probe if set, one delivery is sent although the breaker is open */
  send(count: number, probe?: number): void {
    const { concurrency } = this.options;
    for (let sent = 0; sent < count; sent += 1) {
      if (this.halted || this.stopsForSeek || (this.open && probe === undefined)) return;
      if (this.ledger.underWay.length >= concurrency) return;
      this.mostHeld = Math.max(this.mostHeld, this.budget.exempt());
      const delivery = this.lane.next(this.now, probe);
      if (delivery === undefined) return;
      delivery.startedAt = this.now;
      this.load(delivery);
    }
  }

  succeed(index: number): void {
    const delivery = this.underWay(index);
    if (delivery === undefined) return;
    this.open = false;
    this.ledger.delivered(delivery, this.now, this.checkpoints + 1);
    this.lane.outcomes.delivered(delivery);
  }

  /** @param retryAfterMs the pause that the receiver asks for */
  fail(index: number, retryAfterMs: number): void {
    const delivery = this.underWay(index);
    if (delivery === undefined) return;
    if (delivery.isRequestedAttempt) this.failRequestedRetry(delivery, retryAfterMs);
    else if (this.open) {
      this.ledger.abandoned(delivery);
      this.lane.outcomes.putBack(delivery, this.now);
    } else return this.failScheduled(delivery, retryAfterMs);
    if (!this.open || this.stopsForSeek) return;
    this.lane.goBehind('breaker', this.reads);
    this.lane.outcomes.giveUpRetries();
  }

  private failRequestedRetry(delivery: Delivery, retryAfterMs: number): void {
    const { attempts, due } = delivery;
    const notBefore = notBeforeOf(this.now, retryAfterMs);
    this.ledger.abandoned(delivery);
    this.lane.outcomes.retryFailed(delivery, notBefore, FAULT);
    const isAsBefore =
      delivery.attempts === attempts && delivery.due === Math.max(due!, notBefore ?? 0);
    promise(isAsBefore, `a requested retry used up an attempt of ${delivery.offset}`);
  }

  private failScheduled(delivery: Delivery, retryAfterMs: number): void {
    this.ledger.failed(delivery, this.checkpoints + 1);
    const asked = { random: 0, retryAfterMs };
    const backoff = backoffAfter(this.schedule, delivery.attempts + 1, this.now, asked);
    if (backoff === undefined) this.lane.outcomes.deadLetter(delivery, FAULT);
    else this.lane.outcomes.retry(delivery, backoff, FAULT);
  }

  refuse(index: number): void {
    const delivery = this.underWay(index);
    if (delivery === undefined) return;
    this.ledger.failed(delivery, this.checkpoints + 1);
    this.lane.outcomes.deadLetter(delivery, FAULT);
  }

  putBack(index: number): void {
    const delivery = this.underWay(index);
    if (delivery === undefined) return;
    this.ledger.abandoned(delivery);
    this.lane.outcomes.putBack(delivery, this.now + 100);
  }

  // What happens to the subscription

  goBehind(reason: BehindReason): void {
    this.open ||= reason === 'breaker';
    if (this.stopsForSeek) return;
    this.lane.goBehind(reason, this.reads);
  }

  closeBreaker(): void {
    this.open = false;
  }

  halt(): void {
    this.halted = true;
    if (!this.stopsForSeek) this.lane.halt(this.now, this.reads);
  }

  resume(): void {
    this.halted = false;
    if (!this.stopsForSeek) this.lane.resume(this.now);
  }

  /** Changes the retry schedule. */
  reschedule(...backoffsMs: readonly number[]): void {
    this.schedule = { backoffsMs, jitter: 0 };
    if (!this.stopsForSeek) this.lane.outcomes.reschedule();
  }

  /** A newer filter became valid at an earlier offset, before its owner learned of it. */
  rematch(back: number): void {
    // A filter begins at the log's end, so none begins before the position of an earlier seek.
    this.filters.change(Math.max(this.reads - back, this.soughtWithin));
    if (!this.stopsForSeek) this.learnFilters();
  }

  /** A user moves the subscription to any offset up to the log's end. */
  seek(to: number): void {
    const { topicId, end } = this.log;
    this.seeks += 1;
    this.store.wanted = { topicId, offset: to % (end + 1), number: this.seeks };
    this.soughtWithin = end;
  }

  /** The lane stops, and another one replaces it when all attempts have ended. */
  takeSeek(): void {
    const { store, lane } = this;
    if (this.unanswered !== undefined || store.wanted?.topicId !== this.log.topicId) return;
    // As the engine does. It also counts the rows again, which this model does not.
    this.takeManualRetries();
    if (!this.stopsForSeek) lane.goBehind('seek', this.reads);
    this.stopsForSeek = true;
    if (this.ledger.underWay.length > 0 || lane.checkpoints.hasChanges) return;
    const { topicId, offset } = store.wanted;
    const position = { fromOffset: offset, reason: 'seek', haltedAt: null, settled: null } as const;
    const sought = { seek: store.wanted.number, putAt: offset, putEpoch: this.log.epoch };
    const row = {
      subscriptionUid: UID,
      filterRevision: this.filters.newest,
      ...position,
      ...sought,
    };
    const kept = store.seek(row);
    this.ledger.sought(topicId, offset);
    this.retried = new Set();
    this.replaceLane(row, kept);
  }

  // Dead letters

  retryDead(which: (row: ModelRow) => boolean): void {
    const dead = [...this.store.rows.values()].filter((row) => row.state === 'dead' && which(row));
    const operationId = `retry ${this.operations.size}`;
    this.operations.set(operationId, dead.length);
    this.resent += dead.length;
    for (const row of dead) {
      this.store.retryDead(row, operationId, this.now);
      this.ledger.manualRetries(this.eventOf(row));
    }
  }

  /** Requests retries of waiting events. */
  retryNow(which: (row: ModelRow) => boolean): void {
    const operationId = `retry ${this.operations.size}`;
    this.operations.set(operationId, this.store.ask(which, operationId));
  }

  /** Passes requested retries to the lane, which sends one delivery despite its breaker. */
  takeRetries(): void {
    const asked = [...this.store.asked].filter(([, id]) => !this.retried.has(id));
    for (const [name, operationId] of asked) {
      const row = this.store.rows.get(name);
      promise(row !== undefined, `a retry of ${name} is requested, which is over`);
      this.lane.retryNow(row, operationId);
    }
    for (const [, operationId] of asked) this.retried.add(operationId);
    if (asked.length > 0) this.send(1, 0);
  }

  resend(index: number): void {
    const event = this.log.nth(index);
    if (event === undefined) return;
    const { topicId, offset, record } = event;
    if (offset >= this.reads || topicId !== this.log.topicId) return;
    const name = { subscriptionUid: UID, topicId, offset, orderKey: record.key, record };
    const rest = { attempts: 0, due: this.now, backoff: null, summary: SUMMARY, error: null };
    const operationId = `resend ${this.operations.size}`;
    if (!this.store.resend({ ...name, ...rest, operationId })) return;
    this.operations.set(operationId, 1);
    this.resent += 1;
    this.ledger.manualRetries(event);
  }

  /** Not during a checkpoint, which may end a row that is being revived. */
  takeManualRetries(): void {
    if (this.unanswered !== undefined) return;
    for (const one of this.store.takeManualRetries()) this.lane.restore(one, this.now, this.reads);
  }

  // Checkpoints

  /** Another subscription holds the partition's floor at the live offset. */
  holdFloor(): void {
    this.othersHold ??= this.reads;
  }

  freeFloor(): void {
    this.othersHold = undefined;
  }

  /** Reviews and collects the changes, unless another checkpoint is under way. */
  begin(): void {
    if (this.unanswered !== undefined) return;
    const { lane, now } = this;
    this.mostHeld = Math.max(this.mostHeld, this.budget.exempt());
    const readBefore = now - limits.settleWithinMs;
    lane.review(readBefore, this.reads);
    const late = this.ledger.underWay.filter(({ startedAt }) => startedAt <= readBefore);
    this.checkMemory();
    const floor = this.presentFloor();
    lane.checkpoints.reviewSettled(floor);
    const moved = floor !== this.storedFloor;
    const isChanged = lane.checkpoints.hasChanges || (moved && lane['journal'].hasDone);
    this.rejoins = 0;
    if (!isChanged && !moved) return;
    const number = (this.checkpoints += 1);
    const moment = { floor, sequence: number, runningDue: now + ATTEMPT_MS };
    const changes = isChanged ? lane.checkpoints.collect(moment) : undefined;
    const written = this.checkpointOf(floor, changes);
    this.unanswered = { number, reviewedAt: now, late, written, changes, applied: false };
  }

  /** The store writes the checkpoint before the response arrives. */
  apply(): void {
    const { unanswered, options } = this;
    if (unanswered === undefined || unanswered.applied) return;
    unanswered.applied = true;
    this.store.write(unanswered.written);
    this.lastStored = unanswered.number;
    this.ledger.checkStored();
    const most = options.maxPending + options.concurrency + this.resent + this.mostHeld;
    promise(this.store.counted <= most, `${this.store.counted} rows`);
  }

  answer(answer: Answer): void {
    if (answer !== 'refused') this.apply();
    const { unanswered, lane } = this;
    this.unanswered = undefined;
    if (unanswered === undefined) return;
    if (answer !== 'stored' && unanswered.changes) lane.checkpoints.notStored(unanswered.changes);
    if (answer !== 'stored') return;
    this.storedFloor = unanswered.written.floor;
    if (unanswered.changes !== undefined) lane.checkpoints.stored(unanswered.changes);
    this.checkHold(unanswered);
  }

  checkpoint(answer: Answer): void {
    this.begin();
    this.answer(answer);
  }

  // Owners

  /** The owner crashes, perhaps during a checkpoint. Another one takes over. */
  crash(): void {
    this.ledger.crashed(this.lastStored);
    this.unanswered = undefined;
    this.own();
  }

  /** From here on everything succeeds, until no work is left. */
  comeToRest(): void {
    this.answer('stored');
    this.freeFloor();
    if (this.halted) this.resume();
    for (let round = 0; !this.atRest(); round += 1) {
      if (round === 400) promise(false, `it does not come to rest: ${this.describe()}`);
      this.now += round % 10 === 9 ? 1_000 : 50;
      this.open = false;
      this.takeManualRetries();
      this.takeRetries();
      this.takeSeek();
      this.readLive(3);
      this.catchUp(3);
      this.send(Infinity);
      while (this.ledger.underWay.length > 0) this.succeed(0);
      this.checkpoint('stored');
      // Deliveries that the row limit blocks can proceed only when dead letters are retried.
    }
    this.checkRest();
  }

  private own(): void {
    const ownership = this.store.acquire();
    const reconciled = reconcileWithLog(
      ownership,
      this.log.bounds(ownership.stored?.leaderEpoch ?? -1),
    );
    const { floor, leaderEpoch, lanes, pending, gaps, retire } = reconciled;
    Object.assign(this, { reads: floor, storedFloor: floor, acquiredFloor: floor });
    this.lastEpoch = leaderEpoch;
    Object.assign(this, { othersHold: undefined, open: false, retried: new Set() });
    this.store.write({ ...this.checkpointOf(floor, undefined), lanes, gaps, retire });
    this.replaceLane(lanes[0], pending);
  }

  private replaceLane(row: LaneRow | undefined, pending: readonly PendingRecord[]): void {
    const { options, log } = this;
    this.stopsForSeek = false;
    this.budget = new PendingBudget(options.maxPending).share();
    this.lane = new Lane({
      subscriptionUid: UID,
      topicId: log.topicId,
      ordered: () => options.ordered,
      schedule: () => this.schedule,
      budget: this.budget,
      takesTurns: () => true,
      // With tenants, most deliveries that are read ahead have no record.
      limits: options.hasTenants ? { ...limits, catchUpBytes: 3 } : limits,
      summarise: () => SUMMARY,
      row,
      startOffset: 0,
      liveOffset: this.reads,
      filterRevision: this.filters.newest,
    });
    const inOrder = pending.toSorted((one, other) => one.offset - other.offset);
    for (const one of inOrder) this.lane.restore(one, this.now);
    this.lane.restored(this.reads);
    if (this.halted) this.halt();
    else this.resume();
    this.learnFilters();
    this.checkPut();
  }

  /** As CatchUp does before its first read. */
  private checkPut(): void {
    const { lane, log } = this;
    const { putEpoch, nextOffset, reason } = lane.position;
    const from = putEpoch === undefined ? undefined : log.bounds(putEpoch).epochEnd;
    if (from === undefined || from >= lane.position.putAt) return;
    lane.recordGap({ reason: 'truncated', topicId: log.topicId, from, to: lane.position.putAt });
    lane.position.forgetPut();
    lane.jump(Math.min(from, nextOffset), reason ?? 'start', from);
  }

  /** As OwnedLane does. */
  private learnFilters(): void {
    const { lane, filters, log } = this;
    const { position } = lane;
    const { filterRevision } = lane.position;
    if (filterRevision === filters.newest) return;
    const reads = position.followsLive ? this.reads : position.readUntil;
    const matchedUntil = Math.max(reads, lane.position.matchedUntil);
    const from = filters.rematchFrom(log.topicId, matchedUntil, filterRevision);
    const readAgain = from < reads ? Math.min(from, position.lowestUnsettled ?? from) : undefined;
    this.ledger.rematched(readAgain ?? from);
    lane.useFilter(filters.newest, from, this.reads);
    if (readAgain === undefined) return;
    lane.jump(readAgain, 'filter', from);
  }

  private offer(event: ModelEvent): void {
    if (!this.filters.wants(event)) return;
    const { offset, key: recordKey, record } = event;
    const tenant = this.options.hasTenants ? (recordKey ?? `t${event.id % 2}`) : undefined;
    this.lane.offer({ offset, recordKey, tenant, record }, this.now);
  }

  private underWay(index: number): Delivery | undefined {
    const { underWay } = this.ledger;
    return underWay[index % Math.max(1, underWay.length)];
  }

  /** Loads the record as the engine does, and starts an attempt. */
  private load(delivery: Delivery): void {
    const { topicId, offset } = delivery;
    if (delivery.record === undefined && delivery.rowHasRecord) {
      const record = this.store.row(topicId, offset)?.record;
      promise(record != null, `the row of ${offset} keeps no record`);
      delivery.record = record;
    }
    delivery.record ??= this.log.at(topicId, offset)?.record;
    if (delivery.record === undefined) {
      const lost = this.log.published.some(
        (event) => event.topicId === topicId.split('#')[0] && event.offset === offset && event.gone,
      );
      promise(lost, `${offset} is not found, though the log has it`);
      this.lane.outcomes.skipAsGap(delivery, 'expired', this.reads);
      return;
    }
    const event = this.log.eventOf(delivery.record);
    promise(event?.offset === offset, `${offset} is another event`);
    this.ledger.sending(delivery, event);
  }

  private eventOf({ record, offset }: ModelRow): ModelEvent {
    const event = record === null ? undefined : this.log.eventOf(record);
    promise(event !== undefined, `the row of ${offset} keeps no record`);
    return event;
  }

  private rejoin(): void {
    if (this.open || this.stopsForSeek || !this.lane.canRejoin(this.reads, this.now - KEEPS_UP_MS))
      return;
    this.lane.rejoin(this.reads);
    this.rejoins += 1;
  }

  private presentFloor(): number {
    const bounds = [this.reads, this.lane.position.liveBound, this.othersHold];
    const floor = Math.min(...bounds.map((bound) => bound ?? Infinity));
    return Math.max(floor, this.storedFloor);
  }

  private checkpointOf(floor: number, changes: LaneChanges | undefined): PartitionCheckpoint {
    return {
      ...PARTITION,
      topicId: this.log.topicId,
      ownerEpoch: 0,
      sequence: this.checkpoints,
      floor,
      leaderEpoch: this.lastEpoch,
      retire: null,
      lanes: changes?.row === undefined ? [] : [changes.row],
      writes: changes?.writes ?? [],
      ends: changes?.ends ?? [],
      shifts: (changes?.shifts ?? []).map((shift) => ({ ...shift, subscriptionUid: UID })),
      gaps: changes?.gaps ?? [],
      operations: changes?.operations ?? [],
      failedRetries: changes?.failedRetries ?? [],
    };
  }

  /** After a stored checkpoint, only a delivery younger than the settle time may hold the floor. */
  private checkHold({ reviewedAt, late }: Checkpoint): void {
    for (const { offset, rowState } of late)
      promise(rowState === 'stored', `${offset} has no row in time`);
    const { position } = this.lane;
    const held = position.lowestUnsettled;
    if (!position.followsLive || this.rejoins > 0 || held === undefined) return;
    const readAt = this.lane['contents'].deliveries.at(held)?.readAt ?? -Infinity;
    promise(readAt > reviewedAt - limits.settleWithinMs, `${held} holds the floor too long`);
  }

  private checkMemory(): void {
    const { concurrency } = this.options;
    const ahead = this.options.hasTenants ? limits.lookAhead : limits.catchUpWaiting;
    const most = limits.maxWaiting + ahead + concurrency + 5;
    const withoutRow = this.lane['contents'].withoutRow.size;
    promise(withoutRow <= most, `${withoutRow} deliveries without a row`);
  }

  private atRest(): boolean {
    const { lane, log, store } = this;
    const rows = [...store.rows.values()];
    return (
      this.reads === log.end &&
      store.wanted?.topicId !== log.topicId &&
      lane.position.followsLive &&
      lane.position.fromOffset === null &&
      [...lane['contents'].deliveries].length === 0 &&
      !lane.checkpoints.hasChanges &&
      this.storedFloor === this.reads &&
      rows.every((row) => row.state === 'dead' || this.waitsForFloor(row))
    );
  }

  /** The row was done before its owner came, and is deleted when the floor moves next. */
  private waitsForFloor({ state, topicId, offset }: ModelRow): boolean {
    return state === 'done' && (topicId !== this.log.topicId || offset < this.acquiredFloor);
  }

  private checkRest(): void {
    this.ledger.checkNothingLost();
    const moment = { sequence: this.checkpoints, runningDue: this.now };
    this.lane.checkpoints.stored(this.lane.checkpoints.collect({ floor: this.reads, ...moment }));
    promise(this.lane['contents'].withoutRow.size === 0, 'deliveries without a row are left');
    promise(this.lane['contents']['skip'].size === 0, 'offsets to skip are left');
    promise(!this.lane['journal'].hasDone, 'rows must still be deleted');
    const held = this.budget.rows.size;
    const isExact = held === this.store.counted;
    for (const [name, total] of this.operations) {
      const ended = this.store.ended.get(name) ?? 0;
      promise(ended === total, `${name}: ${ended} of ${total}`);
    }
    promise(isExact, `${held} rows counted, ${this.store.counted} stored`);
  }

  private describe(): string {
    const { lane } = this;
    const { fromOffset, reason, nextOffset, liveBound } = lane.position;
    const entries = [...lane['contents'].deliveries].map(
      ({ offset, state, rowState, holdsFloor, due }) =>
        `${offset} ${state} ${rowState} ${holdsFloor} ${due}`,
    );
    const rows = [...this.store.rows.values()].map(({ offset, state }) => `${offset} ${state}`);
    const at = { reads: this.reads, end: this.log.end, floor: this.storedFloor, now: this.now };
    const position = { fromOffset, reason, nextOffset, liveBound, halted: lane['reading'].halted };
    return JSON.stringify({ ...at, ...position, held: this.budget.rows.size, entries, rows });
  }
}
