import type { PendingBudget } from '#shared/delivery/core/pending-budget.js';
import type { DelayedCounts, DelayedRows } from '#shared/delivery/engine/ports.js';
import type { SubscriberServices } from '#shared/delivery/engine/subscriber.js';
import type { DelayKeeper } from '../core/lane-delays.js';
import type { LaneLeases } from './lane-leases.js';

/** A message stays in memory, or returns to it, if it is due within this time. */
const NEAR_MS = 5_000;
/** The earliest row is recalled this long before it is due, together with all that are near. */
const RECALL_AHEAD_MS = 3_000;
const TRY_AGAIN_MS = 1_000;
/** The pause before another search for rows that their lanes could not take yet. */
const SEARCH_AGAIN_MS = 250;

/** The queue whose delayed messages they are. */
export interface DelayedQueue {
  readonly uid: string;
  readonly budget: PendingBudget;
  readonly partitions: ReadonlyMap<number, LaneLeases>;
  /** Serves waiting workers, and plans the next call of `recall`. */
  pump(): void;
}

/** The messages of a queue that are only rows. Recalls them in parts when they are nearly due. */
export class DelayedMessages implements DelayKeeper {
  /** No row is due earlier; Infinity: all rows, if any, wait for their keys. */
  private earliest = -Infinity;
  private failedAt = -Infinity;
  private running = false;
  /** Whether the store may still show recalled rows as `delayed`. */
  private isUnsaved = false;

  constructor(
    private readonly queue: DelayedQueue,
    private readonly services: SubscriberServices & { readonly delayedRows: DelayedRows },
  ) {}

  get nearUntil(): number {
    return this.now + NEAR_MS;
  }

  get isRecalling(): boolean {
    return this.running;
  }

  /** Whether a row is known to be due. */
  get hasDue(): boolean {
    return this.earliest > -Infinity && this.earliest <= this.now;
  }

  /** When `recall` has work, Unix milliseconds. */
  get recallAt(): number {
    return Math.max(this.earliest - RECALL_AHEAD_MS, this.failedAt + TRY_AGAIN_MS);
  }

  deferred(due: number): void {
    this.earliest = Math.min(this.earliest, due);
  }

  /** The rows may be due at any time: a lane is new, or a user has ended delays. */
  lookAgain(): void {
    this.earliest = -Infinity;
  }

  /** Starts to recall rows if some are nearly due, and there is room for them. */
  recall(now: number): void {
    if (now < this.recallAt || this.running) return;
    // Even a full queue must learn whether rows are due, to say why they wait.
    const room = Math.max(this.room, this.earliest === -Infinity ? 1 : 0);
    if (room <= 0 || this.queue.partitions.size === 0) return;
    this.running = true;
    void this.recallUpTo(room).finally(() => {
      this.running = false;
      this.queue.pump();
    });
  }

  /** Counts the rows. @throws an error of the store */
  async count(): Promise<DelayedCounts> {
    const hasKeys = [...this.queue.partitions.values()].some(
      ({ lane }) => !lane.delays.keys.isEmpty,
    );
    if (this.earliest === Infinity && !this.running && !hasKeys)
      return { due: 0, notDue: 0, blocked: 0 };
    return this.services.delayedRows.count(this.queue.uid, this.now);
  }

  private get now(): number {
    return this.services.clock.now().getTime();
  }

  /** Recalled messages leave rows for others. The next part comes when half of them are gone. */
  private get room(): number {
    const { budget, partitions } = this.queue;
    const most = Math.ceil(this.services.maxPending / 2);
    let recalled = 0;
    for (const { lane } of partitions.values()) recalled += lane.delays.recalledCount;
    return recalled > most / 2 ? 0 : Math.min(most - recalled, budget.maximum - budget.held);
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
        this.services.log.warn(`Delayed messages of ${this.queue.uid} wait: ${String(error)}`);
      this.failedAt = this.now;
      this.deferred(earliest);
    }
  }

  private async takeRows(limit: number): Promise<void> {
    const { delayedRows, clock } = this.services;
    const { uid, partitions } = this.queue;
    const lanes = new Map(partitions);
    for (const { lane } of lanes.values()) lane.delays.keys.beginSearch();
    const found = delayedRows.dueUntil(uid, [...lanes.keys()], this.nearUntil, limit);
    // Rows that are stored from now on lower it again.
    this.earliest = Infinity;
    const { records, nextDue } = await found;
    let isAnyLeft = false;
    for (const record of records) {
      const leases = lanes.get(record.partition);
      // A seek may have replaced the lane and deleted its rows meanwhile.
      if (leases === undefined || leases !== partitions.get(record.partition)) continue;
      if (!leases.lane.mayRecall(record, leases.unreadFrom)) {
        isAnyLeft = true;
        continue;
      }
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
