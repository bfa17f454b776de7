import { groupBy } from '#lib/collections/group-by.js';
import type { PartitionName, PendingRecord } from '../core/checkpoint.js';
import { isAhead } from '../core/clock-steps.js';
import { NEAR_MS, type DelayKeeper } from '../core/delays/lane-delays.js';
import { RecallShares } from '../core/delays/recall-shares.js';
import type { Delivery } from '../core/delivery.js';
import type { FailureShare } from '../core/failure-shares.js';
import type { Lane } from '../core/lane.js';
import type { PendingBudget } from '../core/lane/pending-budget.js';
import type { GroupLimits } from '../core/limits/group-limits.js';
import { isUnique } from '../core/order-key.js';
import type { RetrySchedule } from '../core/retry-schedule.js';
import type { LaneOwner } from './lane-owner.js';
import type {
  DelayedCounts,
  DelayedRow,
  DelayedRows,
  DeliveryLog,
  EventPosition,
  KeyLine,
  SkippedGroups,
} from './ports.js';

/** The earliest row is recalled this long before it is due, together with all that are near. */
const RECALL_AHEAD_MS = 3_000;
const TRY_AGAIN_MS = 1_000;
/** The pause before another search for rows that their lanes could not take yet. */
const SEARCH_AGAIN_MS = 250;
/**
 * The longest pause between searches if a row can become due unannounced: any process may remove a
 * key's expired first row or request further retries, and
 * under a shortened schedule a Retry-After may end.
 */
const SEARCH_EVERY_MS = 15_000;
/** The pause between two searches of one kind while the room is full. See `extraSearch`. */
const EXTRA_SEARCH_MS = 1_000;
/** A search without some tenants passes all their due rows. It pauses this many times its duration. */
const PAUSE_PER_SEARCH = 20;
/** With limits, a search reads few rows, because most may exceed their group's share. */
const ROWS_WITH_LIMITS = 250;
/** How often to check whether a group that the last search skipped has room again. */
const CHECK_SHARES_MS = 50;

/** A key's line returns in stretches of this length. Each costs a search and two checkpoints. */
export const STRETCH = 250;

const namesOf = ({ tenants, keys }: SkippedGroups): string[] => [
  ...tenants.map((name) => `t${name}`),
  ...keys.map((name) => `k${name}`),
];

/** Whether a row is a unique job that merges with its duplicates, whatever their times. */
const merges = ({ orderKey, burst, operationId }: PendingRecord): boolean =>
  !burst && operationId === null && isUnique(orderKey?.toString('latin1') ?? null);

/** How many rows a search may recall, and which. */
interface Search {
  readonly room: number;
  readonly onlyUntried?: true;
  readonly withoutTenants?: readonly string[];
}

/** A lane that takes recalled rows. */
interface RecallingLane {
  readonly lane: Lane;
  readonly owner: Pick<LaneOwner, 'name' | 'topicId' | 'liveOffset'>;
  progressed(): void;
}

/** The members of `Subscriber` that recalling needs. */
interface RecallingSubscriber extends Pick<DelayKeeper, 'isDown' | 'keeps'> {
  readonly state: { readonly uid: string; readonly id: string };
  readonly budget: PendingBudget;
  readonly groups: GroupLimits;
  readonly partitions: readonly PartitionName[];
  readonly scheduleOfWaiting: RetrySchedule | undefined;
  readonly failureShare: FailureShare | undefined;
  laneIn(name: PartitionName): RecallingLane | undefined;
  /** It also plans the next call of `recall`. */
  pump(): void;
}

/** The services that recalling needs. */
export interface RecallServices {
  readonly clock: LaneOwner['services']['clock'];
  readonly log: DeliveryLog;
  readonly delayedRows: DelayedRows;
  readonly maxPending: number;
  /** Whether progress can be saved at present. */
  readonly saves: () => boolean;
  /** Saves the present state of these partitions with the next write. @returns whether that succeeded */
  readonly save: (partitions: readonly PartitionName[]) => Promise<boolean>;
  /** Call it when an event in memory may have a requested retry that its lane does not know. */
  readonly readRetriesAgain: () => void;
}

/** Recalls a subscription's `delayed` rows into memory when they are nearly due, some at a time. */
export class DelayedEvents implements DelayKeeper {
  /** No row is due earlier; Infinity: all rows, if any, wait for their keys. */
  private earliest = Infinity;
  /** Whether a seek or another owner may have deleted rows that the running search has read. */
  private isOutdated = false;
  private failedAt = -Infinity;
  /** When a poll last found redriven rows that wait for room. */
  private manualRetryAt = -Infinity;
  /** When a requested retry was last recalled. Further parts of its operation may follow soon. */
  private requestedAt = -Infinity;
  private searchedAt = -Infinity;
  private untriedAt = -Infinity;
  private otherTenantsAt = -Infinity;
  /** Resolves when the running search or `withRows` call has ended. */
  private running: Promise<void> | undefined;
  /** Whether the store may still show recalled rows as `delayed`. */
  private isUnsaved = false;
  /** The groups whose rows the last search left out, and when to check them again. */
  private skipped: SkippedGroups | undefined;
  private checkSharesAt = Infinity;

  constructor(
    private readonly subscriber: RecallingSubscriber,
    private readonly lanes: ReadonlySet<RecallingLane>,
    private readonly services: RecallServices,
  ) {}

  get isDown(): boolean {
    return this.subscriber.isDown;
  }

  get hasRows(): boolean {
    return this.earliest < Infinity || this.isRecalling || this.hasKeys || !!this.skipped;
  }

  get isRecalling(): boolean {
    return this.running !== undefined;
  }

  /** Whether a row is known to be due. */
  get hasDue(): boolean {
    return this.earliest > -Infinity && this.earliest <= this.now;
  }

  /** When `recall` has work, Unix milliseconds. */
  get recallAt(): number {
    return Math.min(this.searchAt, this.checkSharesAt);
  }

  private get searchAt(): number {
    if (this.earliest === Infinity && this.searchedAt === -Infinity) return Infinity;
    const isRequested = this.searchedAt < this.requestedAt + SEARCH_EVERY_MS;
    const everyMs = isRequested ? SEARCH_AGAIN_MS : SEARCH_EVERY_MS;
    const latest = this.earliest < Infinity || this.hasKeys ? this.searchedAt + everyMs : Infinity;
    return Math.max(
      Math.min(this.earliest - RECALL_AHEAD_MS, latest),
      this.failedAt + TRY_AGAIN_MS,
    );
  }

  keeps(delivery: Delivery): boolean {
    return this.subscriber.keeps(delivery);
  }

  /** A lane has closed, or a partition is lost. */
  outdate(): void {
    this.isOutdated = true;
  }

  deferred(due: number): void {
    this.earliest = Math.min(this.earliest, due);
  }

  /** Forces a new search for due rows, because a partition is new or a user has ended delays. */
  lookAgain(): void {
    this.earliest = -Infinity;
  }

  /** Forgets the times from before the clock went back, and searches for the rows from then. */
  followClock(): void {
    if (this.hasRows) this.lookAgain();
    this.failedAt = this.requestedAt = this.searchedAt = -Infinity;
    this.untriedAt = this.otherTenantsAt = -Infinity;
  }

  /** Starts to recall rows if some are nearly due, and there is room for them. */
  recall(now: number): void {
    if (this.isRecalling) return;
    if (now >= this.checkSharesAt) this.checkShares(now);
    if (now < this.searchAt) return;
    // Even a full queue must learn whether rows are due, to say why they wait.
    const usual = Math.max(this.room, this.earliest === -Infinity ? 1 : 0);
    const search = usual > 0 ? { room: usual } : this.extraSearch(now);
    if (search === undefined || search.room <= 0 || this.subscriber.partitions.length === 0) return;
    void this.runAlone(() => this.recallRows(search));
  }

  /**
   * Lets `end` finish messages that may be only rows, while no search runs. The caller saves that.
   * `end` is not called if the present state cannot be saved first.
   * @param end gets each message with its `delayed` row, if it has one
   * @throws an error of the store
   */
  withRows<Message extends EventPosition>(
    messages: readonly Message[],
    end: (message: Message, row: DelayedRow | undefined) => void,
  ): Promise<void> {
    return this.runAlone(async () => {
      if (!(await this.services.save(this.subscriber.partitions))) return;
      for (const { lane } of this.lanes) lane.delays.beginSearch();
      for (const message of messages) {
        end(message, await this.services.delayedRows.find(this.subscriber.state.uid, message));
        this.isUnsaved = true;
      }
    });
  }

  /**
   * Recalls the first rows of unique keys, whatever their times, so that their lanes can merge them.
   * @param limit the rows of each key
   * @param isWanted chooses among the keys that have rows
   * @returns the keys that have returned `limit` rows, and so may have more; undefined: the
   *   present state cannot be saved, or a lane has closed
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

  /** @returns how many more redriven rows may enter memory. They get a quarter of `maxPending`. */
  makeRoomForManualRetries(): number {
    const { budget, groups, isDown } = this.subscriber;
    this.manualRetryAt = this.now;
    // Otherwise, a few failing keys could stop the redrive until their retries have ended.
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

  /** Counts the rows of the partitions in this process. @throws an error of the store */
  async count(): Promise<DelayedCounts> {
    const hasManualRetry = this.now < this.manualRetryAt + SEARCH_EVERY_MS;
    if (!this.hasRows && !hasManualRetry) return { due: 0, notDue: 0, retrying: 0, blocked: 0 };
    const numbers = this.subscriber.partitions.map(({ partition }) => partition);
    return this.services.delayedRows.count(this.subscriber.state.uid, this.now, numbers);
  }

  private get hasKeys(): boolean {
    for (const { lane } of this.lanes) if (!lane.delays.keys.isEmpty) return true;
    return false;
  }

  get now(): number {
    return this.services.clock.now().getTime();
  }

  /** Recalled events have room of their own, so neither they nor new events can starve the others. */
  private get mostRecalled(): number {
    return Math.ceil(this.services.maxPending / 2);
  }

  /**
   * How many rows to recall now; 0 until half of `mostRecalled` is free. With limits, a tenth is
   * enough, because messages that wait for a limit stay in memory for long.
   */
  private get room(): number {
    const { groups } = this.subscriber;
    const most = this.mostRecalled;
    let recalled = 0;
    for (const { lane } of this.lanes) recalled += lane.delays.recalled.size;
    if (recalled > most * (groups.isOn ? 0.9 : 0.5)) return 0;
    return most - recalled;
  }

  /**
   * Failing retries may fill the room for hours, because they get few turns. Untried events then get
   * a tenth in addition, and so do the retries of the other tenants. Asking plans the next such search.
   */
  private extraSearch(now: number): Search | undefined {
    if (now < Math.min(this.untriedAt, this.otherTenantsAt)) return undefined;
    const tenth = Math.ceil(this.mostRecalled / 10);
    const recalled = [...this.lanes].flatMap(({ lane }) => [...lane.delays.recalled]);
    const retries = recalled.filter(({ attempts }) => attempts > 0);
    if (now >= this.untriedAt) {
      this.untriedAt = now + EXTRA_SEARCH_MS;
      return { room: tenth - (recalled.length - retries.length), onlyUntried: true };
    }
    this.otherTenantsAt = now + EXTRA_SEARCH_MS;
    const withoutTenants: string[] = [];
    let room = tenth;
    for (const [tenant, { length }] of groupBy(retries, (each) => each.tenant))
      if (tenant !== undefined && length > tenth / 10) withoutTenants.push(tenant);
      else room -= length;
    // One tenant after the other could otherwise grow into the extra room.
    const mayGrow = withoutTenants.length > 0 && recalled.length < 2 * this.mostRecalled;
    return mayGrow ? { room, withoutTenants } : undefined;
  }

  private get shares(): RecallShares {
    const { groups } = this.subscriber;
    const shares = new RecallShares(groups.settings, this.mostRecalled);
    for (const { lane } of groups.isOn ? this.lanes : [])
      for (const delivery of lane.delays.recalled) shares.add(delivery);
    return shares;
  }

  /** Plans a search if a skipped group has room again. */
  private checkShares(now: number): void {
    const crowded = new Set(namesOf(this.shares.crowded));
    if (namesOf(this.skipped!).some((name) => !crowded.has(name))) this.deferred(now);
    this.checkSharesAt = now + CHECK_SHARES_MS;
  }

  /** Runs searches and `withRows` one at a time, or each would outdate the other's rows. */
  private async runAlone<Result>(work: () => Promise<Result>): Promise<Result> {
    while (this.running !== undefined) await this.running;
    let end!: () => void;
    this.running = new Promise((resolve) => (end = resolve));
    try {
      return await work();
    } finally {
      this.running = undefined;
      end();
      // Pump later, so that a waiting `withRows` call runs before the next search can start.
      queueMicrotask(() => this.subscriber.pump());
    }
  }

  private async recallRows(search: Search): Promise<void> {
    try {
      // The checkpoint comes first. Otherwise the row of a finished message could be recalled
      // again.
      await this.save();
      await this.learnOffsets();
      await this.takeRows(search);
      await this.save();
      this.failedAt = -Infinity;
    } catch (error) {
      if (this.failedAt === -Infinity && this.services.saves())
        this.services.log.warn(
          `Retries and delayed events of ${this.subscriber.state.id} wait: ${String(error)}`,
          {
            id: this.subscriber.state.id,
            did: 'could not load retries or delayed events',
          },
        );
      this.failedAt = this.now;
      this.lookAgain();
    }
  }

  /** Tells the lanes that are about to read again which events they must leave to their rows. */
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

  private async takeRows({ room, onlyUntried, withoutTenants }: Search): Promise<void> {
    const { shares, subscriber, now: began } = this;
    const limit = subscriber.groups.isOn ? Math.min(room, ROWS_WITH_LIMITS) : room;
    const { state, partitions, failureShare, scheduleOfWaiting: schedule } = subscriber;
    const { crowded } = shares;
    const until = this.now + NEAR_MS;
    this.skipped = namesOf(crowded).length > 0 ? crowded : undefined;
    this.checkSharesAt = this.skipped ? this.now + CHECK_SHARES_MS : Infinity;
    // Reset before the await, so that rows deferred during the search can lower `earliest` again.
    // An extra search leaves due retries behind, so their time must stay.
    if (!onlyUntried && !withoutTenants) this.earliest = Infinity;
    this.isOutdated = false;
    for (const { lane } of this.lanes) {
      lane.delays.beginSearch();
      if (lane.delays.unknownFrom !== undefined) this.lookAgain();
    }
    const skipped = withoutTenants
      ? { ...crowded, tenants: [...crowded.tenants, ...withoutTenants] }
      : this.skipped;
    const search = { partitions, until, limit, schedule, failureShare, skipped, onlyUntried };
    const { records, nextDue } = await this.services.delayedRows.dueUntil(state.uid, search);
    if (withoutTenants) this.otherTenantsAt += PAUSE_PER_SEARCH * Math.max(0, this.now - began);
    const followers = await this.followersOf(records);
    if (this.isOutdated) return this.lookAgain();
    this.searchedAt = this.now;
    const atOnce = this.now + RECALL_AHEAD_MS;
    // Room for failures comes unannounced.
    if (failureShare !== undefined) this.deferred(this.now + SEARCH_EVERY_MS);
    let isAnyLeft = false;
    for (const record of records) {
      const recordKey = record.orderKey?.toString('latin1') ?? null;
      const member = { tenant: record.tenant, recordKey };
      if (!shares.hasRoomFor(member)) this.deferred(Math.min(record.due!, atOnce));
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
    if (isAnyLeft) return this.deferred(atOnce + SEARCH_AGAIN_MS);
    const isCut = records.length === limit;
    this.deferred(isCut ? Math.min(records.at(-1)!.due!, atOnce) : (nextDue ?? Infinity));
  }

  /** The rows behind untried ones. Those behind a retry stay, because it will probably fail again. */
  private async followersOf(
    records: readonly PendingRecord[],
  ): Promise<ReadonlyMap<PendingRecord, readonly PendingRecord[]>> {
    const { room, reserved } = this.subscriber.budget;
    const firsts = records.filter((each) => each.keyHash !== undefined && each.attempts === 0);
    const [unique, others] = [firsts.filter(merges), firsts.filter((each) => !merges(each))];
    return new Map([
      // Duplicates end as soon as they have returned, so they need no room in the budget.
      ...(await this.stretchesBehind(unique, this.mostRecalled)),
      ...(await this.stretchesBehind(others, (room - reserved) / 2)),
    ]);
  }

  /** @param rows how many may return behind all of them together */
  private async stretchesBehind(
    firsts: readonly PendingRecord[],
    rows: number,
  ): Promise<ReadonlyMap<PendingRecord, readonly PendingRecord[]>> {
    const limit = Math.min(STRETCH, Math.floor(rows / firsts.length));
    if (firsts.length === 0 || limit < 1) return new Map();
    const lines = await this.services.delayedRows.followers(firsts, limit);
    return new Map(lines.map((line, at) => [firsts[at]!, line]));
  }

  /** @returns false if the row's lane cannot take it yet */
  private take(record: PendingRecord): boolean {
    const owned = this.subscriber.laneIn(record);
    if (!owned?.lane.delays.mayRecall(record, owned.owner.liveOffset)) return false;
    this.isUnsaved = true;
    if (record.requestedBy) this.requestedAt = this.now;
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
