import type { PendingRecord } from '#shared/delivery/core/checkpoint.js';
import type { PendingBudget } from '#shared/delivery/core/lane/pending-budget.js';
import type { GroupLimits } from '#shared/delivery/core/limits/group-limits.js';
import type { DelayedCounts, DelayedRows, SkippedGroups } from '#shared/delivery/engine/ports.js';
import type { SubscriberServices } from '#shared/delivery/engine/subscriber.js';
import type { DelayKeeper } from '../core/lane-delays.js';
import { RecallShares } from '../core/recall-shares.js';
import type { QueueLanes } from './queue-lanes.js';

/** A message stays in memory, or returns to it, if it is due within this time. */
const NEAR_MS = 5_000;
/** The earliest row is recalled this long before it is due, together with all that are near. */
const RECALL_AHEAD_MS = 3_000;
const TRY_AGAIN_MS = 1_000;
/** The pause before another search for rows that their lanes could not take yet. */
const SEARCH_AGAIN_MS = 250;
/** Any process may remove a key's expired first row. The owner finds the next within this time. */
const SEARCH_KEYS_MS = 15_000;
/** With limits, a search reads few rows, because most may exceed their group's share. */
const ROWS_WITH_LIMITS = 250;
/** How often to check whether a group that the last search skipped has room again. */
const CHECK_SHARES_MS = 50;

/** Where a message is in the log. */
export interface EventPosition {
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
}

const namesOf = ({ tenants, keys }: SkippedGroups): string[] => [
  ...tenants.map((name) => `t${name}`),
  ...keys.map((name) => `k${name}`),
];

/** The view of a queue that recalling, settling and cancelling need. */
export interface DelayedQueue {
  readonly uid: string;
  readonly budget: PendingBudget;
  readonly groups: GroupLimits;
  readonly lanes: QueueLanes;
  /** Serves waiting workers, and plans the next call of `recall`. */
  pump(): void;
}

/** Recalls a queue's `delayed` rows into memory when they are nearly due, some at a time. */
export class DelayedMessages implements DelayKeeper {
  /** No row is due earlier; Infinity: all rows, if any, wait for their keys. */
  private earliest = -Infinity;
  private failedAt = -Infinity;
  private searchedAt = -Infinity;
  /** Resolves when the running search or `withRows` call has ended. */
  private running: Promise<void> | undefined;
  /** Whether the store may still show recalled rows as `delayed`. */
  private isUnsaved = false;
  /** The groups whose rows the last search left out, and when to check them again. */
  private skipped: SkippedGroups | undefined;
  private checkSharesAt = Infinity;

  constructor(
    private readonly queue: DelayedQueue,
    private readonly services: SubscriberServices & { readonly delayedRows: DelayedRows },
  ) {}

  get nearUntil(): number {
    return this.now + NEAR_MS;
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
    const latest = this.hasKeys ? this.searchedAt + SEARCH_KEYS_MS : Infinity;
    return Math.max(
      Math.min(this.earliest - RECALL_AHEAD_MS, latest),
      this.failedAt + TRY_AGAIN_MS,
    );
  }

  deferred(due: number): void {
    this.earliest = Math.min(this.earliest, due);
  }

  /** Forces a new search for due rows, because a partition is new or a user has ended delays. */
  lookAgain(): void {
    this.earliest = -Infinity;
  }

  /** Starts to recall rows if some are nearly due, and there is room for them. */
  recall(now: number): void {
    if (this.isRecalling) return;
    if (now >= this.checkSharesAt) this.checkShares(now);
    if (now < this.searchAt) return;
    // Even a full queue must learn whether rows are due, to say why they wait.
    const room = Math.max(this.room, this.earliest === -Infinity ? 1 : 0);
    if (room <= 0 || this.queue.lanes.partitions.length === 0) return;
    void this.runAlone(() =>
      this.recallUpTo(this.queue.groups.isOn ? Math.min(room, ROWS_WITH_LIMITS) : room),
    );
  }

  /**
   * Lets `end` finish messages that may be only rows, while no search runs. The caller saves that.
   * `end` is not called if the present state cannot be saved first.
   * @param end gets each message with its `delayed` row, if it has one
   * @throws an error of the store
   */
  withRows<Message extends EventPosition>(
    messages: readonly Message[],
    end: (message: Message, row: PendingRecord | undefined) => void,
  ): Promise<void> {
    return this.runAlone(async () => {
      if (!(await this.services.save())) return;
      for (const message of messages) {
        end(message, await this.services.delayedRows.find(this.queue.uid, message));
        this.isUnsaved = true;
      }
    });
  }

  /** Counts the rows of the partitions in this process. @throws an error of the store */
  async count(): Promise<DelayedCounts> {
    if (this.earliest === Infinity && !this.isRecalling && !this.hasKeys && !this.skipped)
      return { due: 0, notDue: 0, blocked: 0 };
    return this.services.delayedRows.count(this.queue.uid, this.now, this.queue.lanes.partitions);
  }

  private get hasKeys(): boolean {
    for (const { lane } of this.queue.lanes.awake.values())
      if (!lane.delays.keys.isEmpty) return true;
    return false;
  }

  private get now(): number {
    return this.services.clock.now().getTime();
  }

  /** Recalled messages may use only half of `maxPending`, so that other messages can get rows. */
  private get mostRecalled(): number {
    return Math.ceil(this.services.maxPending / 2);
  }

  /**
   * How many rows to recall now; 0 until half of `mostRecalled` is free. With limits, a tenth is
   * enough, because messages that wait for a limit stay in memory for long.
   */
  private get room(): number {
    const { budget, groups, lanes } = this.queue;
    const most = this.mostRecalled;
    let recalled = 0;
    for (const { lane } of lanes.awake.values()) recalled += lane.delays.recalledCount;
    if (recalled > most * (groups.isOn ? 0.9 : 0.5)) return 0;
    return Math.min(most - recalled, budget.maximum - budget.held);
  }

  private get shares(): RecallShares {
    const { groups, lanes } = this.queue;
    const shares = new RecallShares(groups.settings, this.mostRecalled);
    for (const { lane } of groups.isOn ? lanes.awake.values() : [])
      for (const delivery of lane.delays.allRecalled) shares.add(delivery);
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
      queueMicrotask(() => this.queue.pump());
    }
  }

  private async recallUpTo(limit: number): Promise<void> {
    const { earliest } = this;
    try {
      // The checkpoint comes first. Otherwise the row of a finished message could be recalled
      // again.
      await this.save();
      await this.takeRows(limit);
      await this.save();
      this.failedAt = -Infinity;
    } catch (error) {
      if (this.failedAt === -Infinity && this.services.saves())
        this.services.log.warn(`Delayed messages of ${this.queue.uid} wait: ${String(error)}`, {
          id: this.queue.uid,
          did: 'could not load delayed messages',
        });
      this.failedAt = this.now;
      this.deferred(earliest);
    }
  }

  private async takeRows(limit: number): Promise<void> {
    const { delayedRows, clock } = this.services;
    const { uid, lanes } = this.queue;
    const { partitions, closings } = lanes;
    for (const { lane } of lanes.awake.values()) lane.delays.keys.beginSearch();
    const { shares } = this;
    const { crowded } = shares;
    this.skipped = namesOf(crowded).length > 0 ? crowded : undefined;
    this.checkSharesAt = this.skipped ? this.now + CHECK_SHARES_MS : Infinity;
    const found = delayedRows.dueUntil(uid, partitions, this.nearUntil, limit, this.skipped);
    // Reset before the await, so that rows deferred during the search can lower `earliest` again.
    this.earliest = Infinity;
    const { records, nextDue } = await found;
    // A seek or another owner may have deleted some of these rows meanwhile.
    if (lanes.closings !== closings) return this.lookAgain();
    this.searchedAt = this.now;
    let isAnyLeft = false;
    for (const record of records) {
      const leases = lanes.wake(record.partition);
      if (leases === undefined) continue;
      if (!leases.lane.mayRecall(record, leases.unreadFrom)) {
        isAnyLeft = true;
        continue;
      }
      const recordKey = record.orderKey?.toString('latin1') ?? null;
      const member = { tenant: record.tenant, recordKey };
      if (!shares.hasRoomFor(member)) {
        this.deferred(record.due ?? 0);
        continue;
      }
      shares.add(member);
      leases.lane.recall(record, clock.monotonicMs());
      leases.owned.progressed();
      this.isUnsaved = true;
    }
    if (isAnyLeft) return this.deferred(this.now + RECALL_AHEAD_MS + SEARCH_AGAIN_MS);
    const last = records.length === limit ? records.at(-1) : undefined;
    this.deferred(last?.due ?? nextDue ?? Infinity);
  }

  private async save(): Promise<void> {
    if (!this.isUnsaved) return;
    if (!(await this.services.save())) throw new Error('Their rows cannot be saved.');
    this.isUnsaved = false;
  }
}
