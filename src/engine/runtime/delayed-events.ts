import type { PartitionName, PendingRecord } from '../core/checkpoint.js';
import { isAhead } from '../core/clock-steps.js';
import { NEAR_MS, type DelayKeeper } from '../core/delays/lane-delays.js';
import { SEARCH_EVERY_MS, SearchPlan, type Search } from '../core/delays/search-plan.js';
import type { Delivery } from '../core/delivery.js';
import type { FailureShare } from '../core/failure-shares.js';
import type { Lane } from '../core/lane.js';
import type { PendingBudget } from '../core/lane/pending-budget.js';
import type { GroupLimits } from '../core/limits/group-limits.js';
import { isJoining, isUnique } from '../core/order-key.js';
import type { RetrySchedule } from '../core/retry-schedule.js';
import type { LaneOwner } from './lane-owner.js';
import type {
  DelayedCounts,
  DelayedRow,
  DelayedRows,
  DeliveryLog,
  EventPosition,
  KeyLine,
} from './ports.js';

/**
 * With `perTenant` or `perKey`, a search reads only this many rows, because most of them may exceed
 * the share of their tenant or key, and the read would be wasted.
 */
const ROWS_WITH_LIMITS = 250;

/**
 * At most this many rows that wait behind a key's first row are loaded together with it. Each such
 * stretch costs a search and two checkpoints.
 */
export const STRETCH = 250;

/**
 * Whether a row is a unique job that merges with its duplicates, whatever their due times. Such a
 * duplicate is loaded even if it is not nearly due, because merging happens in memory.
 */
const merges = ({ orderKey, burst, operationId }: PendingRecord): boolean =>
  !burst && operationId === null && isUnique(orderKey?.toString('latin1') ?? null);

/** A lane that takes the rows which are loaded back into memory. */
interface RecallingLane {
  readonly lane: Lane;
  readonly owner: Pick<LaneOwner, 'name' | 'topicId' | 'liveOffset' | 'ownerEpoch'>;
  progressed(): void;
}

/** The members of `Subscriber` that `DelayedEvents` needs. */
interface RecallingSubscriber extends Pick<DelayKeeper, 'isDown' | 'keeps'> {
  readonly state: { readonly uid: string; readonly id: string };
  readonly budget: PendingBudget;
  readonly groups: GroupLimits;
  readonly hasPriorities: boolean;
  readonly partitions: readonly PartitionName[];
  readonly scheduleOfWaiting: RetrySchedule | undefined;
  readonly failureShare: FailureShare | undefined;
  laneIn(name: PartitionName): RecallingLane | undefined;
  /** Starts the deliveries that may start, and also schedules the next call of `recall`. */
  pump(): void;
}

/** The services that `DelayedEvents` needs. */
export interface RecallServices {
  readonly clock: LaneOwner['services']['clock'];
  readonly log: DeliveryLog;
  readonly delayedRows: DelayedRows;
  readonly maxPending: number;
  /** Whether progress can be saved at present. */
  readonly saves: () => boolean;
  /**
   * Saves the present state of these partitions with the next checkpoint.
   * @returns whether that succeeded
   */
  readonly save: (partitions: readonly PartitionName[]) => Promise<boolean>;
  /**
   * Makes the engine read users' retry requests again. Call it when an event has entered memory,
   * because its lane may not know that a retry was requested for it.
   */
  readonly readRetriesAgain: () => void;
}

/**
 * Brings a subscription's delayed events back into memory when they are nearly due. An event with a
 * long delay or backoff, and the events that wait behind it in its key, are evicted from memory
 * ("deferred") and exist only as `deferred` rows in `pending_records`. Otherwise a large number of
 * events for next week would fill the subscription's limits. This class runs the searches that its
 * `SearchPlan` names, and hands the rows to their lanes. The code calls this "recalling" them.
 *
 * No row may be recalled twice, or after its event has finished. So searches run one at a time, and
 * each waits until a checkpoint has stored the rows that the previous one recalled. A search
 * discards its result if a lane was closed meanwhile.
 */
export class DelayedEvents implements DelayKeeper {
  private readonly plan: SearchPlan;
  /** Whether a seek or another owner may have deleted rows that the running search has read. */
  private isOutdated = false;
  /** When a poll last found manual retries that were waiting to be loaded. */
  private manualRetryAt = -Infinity;
  /** Resolves when the running search or `withRows` call has ended. */
  private running: Promise<void> | undefined;
  /** Whether the store may still show recalled rows as `deferred`. */
  private isUnsaved = false;

  constructor(
    private readonly subscriber: RecallingSubscriber,
    private readonly lanes: ReadonlySet<RecallingLane>,
    private readonly services: RecallServices,
  ) {
    this.plan = new SearchPlan(subscriber, lanes, services.maxPending, this);
  }

  get isDown(): boolean {
    return this.subscriber.isDown;
  }

  get hasRows(): boolean {
    return this.isRecalling || this.plan.expectsRows;
  }

  /** Whether a lane cannot read on before the next search, even if nothing may be sent. */
  get isAwaited(): boolean {
    return this.lanes.values().some(({ lane }) => lane.orderChange.awaitsRows);
  }

  get isRecalling(): boolean {
    return this.running !== undefined;
  }

  /**
   * Whether an event that exists only as a `deferred` row is known to be due. A queue counts it as a
   * waiting job when it decides whether it is stalled.
   */
  get hasDue(): boolean {
    return this.plan.hasDue;
  }

  /** When `recall` next has something to do, in Unix milliseconds. */
  get recallAt(): number {
    return this.plan.nextAt;
  }

  keeps(delivery: Delivery): boolean {
    return this.subscriber.keeps(delivery);
  }

  /**
   * Makes a running search for `deferred` rows discard its result. Call it when a lane has closed or
   * a partition is lost, because a seek or another owner may then delete the rows that the search
   * has read.
   */
  outdate(): void {
    this.isOutdated = true;
  }

  deferred(due: number): void {
    this.plan.expect(due);
  }

  /**
   * Forces a new search for due rows, for example because a partition was acquired or a user has
   * ended delays early.
   */
  lookAgain(): void {
    this.plan.force();
  }

  /**
   * Called when the wall clock has gone back. The noted times of earlier searches now lie in the
   * future and would postpone the next search, so this forgets them, and forces a search if there
   * are `deferred` rows.
   */
  followClock(): void {
    if (this.hasRows) this.lookAgain();
    this.plan.forgetTimes();
  }

  /**
   * Starts loading delayed events from the store back into their lanes, if some are nearly due and
   * memory has capacity for them.
   * @param now Unix milliseconds
   */
  recall(now: number): void {
    const search = this.isRecalling ? undefined : this.plan.next(now);
    if (search) void this.runAlone(() => this.recallRows(search));
  }

  /**
   * Lets `end` apply a late ack, another settlement or a cancellation to jobs that have left
   * memory, and may exist only as `deferred` rows. No search for due rows runs meanwhile, so no row
   * is loaded twice. The caller must save the result. `end` is not called if the present state
   * cannot be saved first.
   * @param end gets each job with its `deferred` row, if it has one. A job that is named again
   *   comes without its row, because the store does not show yet what the first call has done.
   * @throws an error of the store
   */
  withRows<Message extends EventPosition>(
    messages: readonly Message[],
    end: (message: Message, row: DelayedRow | undefined) => void,
  ): Promise<void> {
    return this.runAlone(async () => {
      if (!(await this.services.save(this.subscriber.partitions))) return;
      for (const { lane } of this.lanes) lane.delays.beginSearch();
      const rows = await this.services.delayedRows.find(this.subscriber.state.uid, messages);
      const seen = new Set<string>();
      for (const [at, message] of messages.entries()) {
        const name = `${message.topicId}/${message.partition}/${message.offset}`;
        const row = seen.has(name) ? undefined : rows[at];
        seen.add(name);
        end(message, row);
        this.isUnsaved = true;
      }
    });
  }

  /**
   * Loads ("recalls") the first `deferred` rows of these unique jobs' keys back into memory, whether
   * or not they are due, so that their lanes can merge the duplicates.
   * @param limit the most rows to recall for each key
   * @param isWanted decides from a key's rows whether to recall them
   * @returns the keys for which `limit` rows were recalled, and which may therefore have more; or
   *   undefined if the present state cannot be saved or a lane has closed
   * @throws an error of the store
   */
  recallUnique<Key extends KeyLine>(
    keys: readonly Key[],
    limit: number,
    isWanted: (line: readonly DelayedRow[]) => boolean = () => true,
  ): Promise<Key[] | undefined> {
    return this.runAlone(async () => {
      const { state, partitions } = this.subscriber;
      if (!(await this.services.save(partitions))) return undefined;
      this.isOutdated = false;
      for (const { lane } of this.lanes) lane.delays.beginSearch();
      const lines = await this.services.delayedRows.linesOf(state.uid, keys, limit);
      if (this.isOutdated) return undefined;
      const cut = keys.filter((_, at) => {
        const line = lines[at]!;
        if (line.length === 0 || !isWanted(line)) return false;
        return line.every((row) => merges(row) && this.take(row)) && line.length === limit;
      });
      for (const owned of this.isUnsaved ? this.lanes : []) owned.progressed();
      return (await this.trySave()) ? cut : undefined;
    });
  }

  /**
   * Call this before loading the dead letters that a user wants retried. Such manual retries may
   * use a quarter of `maxPending`. If over half of that is used, this evicts from memory those
   * whose tenant or key is at its limit, so that others can be loaded.
   * @returns how many more manual retries may be loaded into memory
   */
  makeRoomForManualRetries(): number {
    const { budget, groups, isDown } = this.subscriber;
    this.manualRetryAt = this.now;
    // Manual retries that have failed again, or wait behind a failed one, normally do not count.
    // Otherwise a few failing keys could hold up the operation until their retries have ended.
    const countsFailed = isDown || budget.isCrowded;
    const most = Math.ceil(this.services.maxPending / 4);
    let held = 0;
    for (const { lane } of this.lanes)
      held += lane.delays.manualRetries.filter(
        (each) => countsFailed || !lane.delays.holdsUp(each),
      ).length;
    for (const owned of groups.isOn && held > most / 2 ? this.lanes : []) {
      held -= owned.lane.delays.deferLimitedManualRetries();
      owned.progressed();
    }
    return Math.max(0, most - Math.max(0, held));
  }

  /**
   * Counts the `deferred` rows in the partitions of this process. A queue adds them to its counts of
   * the jobs in memory.
   * @throws an error of the store
   */
  async count(): Promise<DelayedCounts> {
    const hasManualRetry = this.now < this.manualRetryAt + SEARCH_EVERY_MS;
    if (!this.hasRows && !hasManualRetry) return { due: 0, notDue: 0, retrying: 0, blocked: 0 };
    const numbers = this.subscriber.partitions.map(({ partition }) => partition);
    const { state, hasPriorities } = this.subscriber;
    return this.services.delayedRows.count(state.uid, this.now, numbers, hasPriorities);
  }

  get now(): number {
    return this.services.clock.now().getTime();
  }

  /**
   * Runs searches and `withRows` calls one at a time. Otherwise each could make the rows that the
   * other has read stale.
   */
  private async runAlone<Result>(work: () => Promise<Result>): Promise<Result> {
    while (this.running !== undefined) await this.running;
    let end!: () => void;
    this.running = new Promise((resolve) => (end = resolve));
    try {
      return await work();
    } finally {
      this.running = undefined;
      end();
      // Start deliveries only in a microtask, so that a waiting `withRows` call runs before the
      // next search can start.
      queueMicrotask(() => this.subscriber.pump());
    }
  }

  private async recallRows(search: Search): Promise<void> {
    try {
      // First store that the rows of the last search are in memory now. Otherwise this search could
      // load them again, even after their events have finished.
      await this.save();
      await this.lineUpRows();
      await this.learnOffsets();
      await this.takeRows(search);
      await this.save();
      this.plan.succeeded();
    } catch (error) {
      if (!this.plan.isFailing && this.services.saves())
        this.services.log.warn(
          `Retries and delayed events of ${this.subscriber.state.id} wait: ${String(error)}`,
          {
            id: this.subscriber.state.id,
            did: 'could not load retries or delayed events',
          },
        );
      this.plan.failed();
    }
  }

  /** Puts the `deferred` rows of lanes whose order was just turned on into the lines of their keys. */
  private async lineUpRows(): Promise<void> {
    for (const owned of Array.from(this.lanes)) {
      const { lane, owner } = owned;
      if (!lane.orderChange.awaitsRows) continue;
      // The count must include the rows that are on their way out of memory.
      this.isUnsaved = true;
      await this.save();
      const { delayedRows } = this.services;
      const hashes = await delayedRows.lineUp(lane.subscriptionUid, owner.name, owner.ownerEpoch);
      if (hashes === undefined) throw new Error('The partition has a newer owner.');
      lane.delays.keys.hashes = hashes;
      lane.orderChange.awaitsRows = false;
      lane.orderChange.review();
      owned.progressed();
    }
  }

  /**
   * Tells each lane that is about to read a part of the log again which offsets have `deferred`
   * rows, so that it skips those events.
   */
  private async learnOffsets(): Promise<void> {
    for (const owned of Array.from(this.lanes)) {
      const { delays, subscriptionUid } = owned.lane;
      const { topicId, name } = owned.owner;
      const offset = delays.unknownFrom;
      if (offset === undefined) continue;
      const from = { ...name, topicId, offset };
      delays.learn(offset, await this.services.delayedRows.offsetsFrom(subscriptionUid, from));
      owned.progressed();
    }
  }

  private async takeRows(search: Search): Promise<void> {
    const { subscriber, plan, now: began } = this;
    const { kind, room, priority, withoutTenants = [] } = search;
    const limit = subscriber.groups.isOn ? Math.min(room, ROWS_WITH_LIMITS) : room;
    const { state, partitions, failureShare, scheduleOfWaiting: schedule } = subscriber;
    const until = this.now + NEAR_MS;
    const shares = plan.begin(search);
    const { crowded } = shares;
    this.isOutdated = false;
    for (const { lane } of this.lanes) {
      lane.delays.beginSearch();
      if (lane.delays.unknownFrom !== undefined || lane.orderChange.awaitsRows) this.lookAgain();
    }
    const skipped = { ...crowded, tenants: [...crowded.tenants, ...withoutTenants] };
    const only = { skipped, onlyUntried: kind === 'untried', priority };
    const query = { partitions, until, limit, schedule, failureShare, ...only };
    const { records, nextDue } = await this.services.delayedRows.dueUntil(state.uid, query);
    plan.took(search, this.now - began);
    const followers = await this.followersOf(records);
    if (this.isOutdated) return this.lookAgain();
    plan.found();
    // Nothing notifies us when storage for failures becomes free, so search again regularly.
    if (failureShare !== undefined) plan.expect(this.now + SEARCH_EVERY_MS);
    let isAnyLeft = false;
    for (const record of records) {
      const recordKey = record.orderKey?.toString('latin1') ?? null;
      const member = { tenant: record.tenant, recordKey };
      if (!shares.hasRoomFor(member)) plan.leftBehind(record.due!);
      else if (!this.take(record)) isAnyLeft = true;
      else {
        shares.add(member);
        for (const next of followers.get(record) ?? []) {
          const isNear = next.due! <= until || isAhead(next.timedAt, this.now);
          if (!(isNear || merges(next)) || !this.take(next)) break;
        }
      }
    }
    for (const owned of this.isUnsaved ? this.lanes : []) owned.progressed();
    if (isAnyLeft) plan.refused();
    else if (records.length === limit) plan.cutShort(search, records.at(-1)!.due!);
    else plan.expect(nextDue ?? Infinity);
  }

  /**
   * For each of these due rows, loads the next rows of the same key, so that a key's events do not
   * need one search each. It does so only for events without a failed attempt. The rows behind a
   * retry stay in the store, because the retry will probably fail again. Duplicates that join it
   * are an exception.
   */
  private async followersOf(
    records: readonly PendingRecord[],
  ): Promise<ReadonlyMap<PendingRecord, readonly PendingRecord[]>> {
    const { room, reserved } = this.subscriber.budget;
    const firsts = records.filter(
      (each) =>
        each.keyHash !== undefined &&
        (each.attempts === 0 || isJoining(each.orderKey!.toString('latin1'))),
    );
    const [unique, others] = [firsts.filter(merges), firsts.filter((each) => !merges(each))];
    return new Map([
      // Duplicates of a unique job end as soon as they are recalled, so the budget does not limit
      // them.
      ...(await this.stretchesBehind(unique, this.plan.mostRecalled)),
      ...(await this.stretchesBehind(others, (room - reserved) / 2)),
    ]);
  }

  /**
   * Loads the next rows of the key of each row in `firsts`.
   * @param rows how many rows may be loaded for all these keys together
   */
  private async stretchesBehind(
    firsts: readonly PendingRecord[],
    rows: number,
  ): Promise<ReadonlyMap<PendingRecord, readonly PendingRecord[]>> {
    const limit = Math.min(STRETCH, Math.floor(rows / firsts.length));
    if (firsts.length === 0 || limit < 1) return new Map();
    const lines = await this.services.delayedRows.followers(firsts, limit);
    return new Map(lines.map((line, at) => [firsts[at]!, line]));
  }

  /**
   * Hands a `deferred` row to its lane, which makes it a delivery in memory again.
   * @returns false if the lane cannot take it yet
   */
  private take(record: PendingRecord): boolean {
    const owned = this.subscriber.laneIn(record);
    if (!owned?.lane.delays.mayRecall(record, owned.owner.liveOffset)) return false;
    this.isUnsaved = true;
    if (record.requestedBy) this.plan.requested();
    return owned.lane.recall(record, this.services.clock.monotonicMs());
  }

  private async save(): Promise<void> {
    if (!(await this.trySave())) throw new Error('Their rows cannot be saved.');
  }

  private async trySave(): Promise<boolean> {
    if (!this.isUnsaved) return true;
    if (!(await this.services.save(this.subscriber.partitions))) return false;
    this.isUnsaved = false;
    this.services.readRetriesAgain();
    return true;
  }
}
