import { nameOf } from '#engine/core/checkpoint.js';
import { NEAR_MS } from '#engine/core/delays/lane-delays.js';
import { STRETCH, type DelayedEvents } from '#engine/runtime/delayed-events.js';
import type { DelayedRow, KeyLine } from '#engine/runtime/ports.js';
import type { SubscriberServices } from '#engine/runtime/subscriber.js';
import { batched } from '#lib/async/group-commit.js';
import type { LaneLeases } from './lane-leases.js';
import type { OwnedQueue } from './queue-lanes.js';

/**
 * The time between two rounds of merging. Each round costs a query and two checkpoints, which all
 * duplicates that arrive in this time share.
 */
const ROUND_EVERY_MS = 250;
const KEYS_IN_A_ROUND = 500;
const ROWS_IN_A_ROUND = 5 * KEYS_IN_A_ROUND;

const rowsForEach = (keys: readonly KeyLine[]): number =>
  Math.min(STRETCH, Math.floor(ROWS_IN_A_ROUND / keys.length));

/**
 * Merges unique jobs that were evicted from memory and wait as `deferred` rows in Postgres. Only
 * jobs in memory can merge (`UniqueJobs`), so this loads a key's rows long before they are due. The
 * job that remains is treated like any other that is due much later: it is evicted again if the
 * lane has many of those.
 *
 * A lane notes a key when it reads a duplicate. A crash loses those notes, and the rows then merge
 * when they are nearly due, or when a user cancels or retries one of the jobs.
 */
export class DeferredDuplicates {
  /** When the next round may start, in monotonic milliseconds. It is Infinity during a round. */
  private nextRoundAt = -Infinity;
  /** Recalls rows of a key of one partition. Says whether it may have more; undefined if that failed. */
  private readonly recall = batched(async (lines: readonly KeyLine[]) => {
    const distinct = [...new Map(lines.map((line) => [line.orderKey, line])).values()];
    const cut = await this.delayed.recallUnique(distinct, rowsForEach(distinct));
    const keys = cut && new Set(cut.map(({ orderKey }) => orderKey));
    return lines.map(({ orderKey }) => keys?.has(orderKey));
  });

  constructor(
    private readonly queue: OwnedQueue,
    private readonly delayed: DelayedEvents,
    private readonly services: SubscriberServices,
  ) {}

  /**
   * When the queue's timer should next call `mergeNoted`, in monotonic milliseconds. It is Infinity
   * if no duplicates wait to be merged, or while a round is running.
   */
  get mergeAt(): number {
    for (const { lane } of this.queue.lanes.awake.values())
      if (lane.unique.keysToMerge.size > 0) return this.nextRoundAt;
    return Infinity;
  }

  /**
   * Starts a round of merging in the background, for the keys of which a lane has read a duplicate
   * while earlier jobs may wait as `deferred` rows. Does nothing if the last round is too recent.
   */
  mergeNoted(mono: number): void {
    if (mono < this.mergeAt) return;
    this.nextRoundAt = Infinity;
    void this.runRound()
      .catch((error: unknown) =>
        this.services.log.warn(`Unique jobs will merge only when they are due: ${String(error)}`),
      )
      .finally(() => {
        this.nextRoundAt = this.services.clock.monotonicMs() + ROUND_EVERY_MS;
        this.queue.pump();
      });
  }

  /**
   * Merges the waiting jobs of one key now, as far as its lane has read them. A cancellation needs
   * this first, or a duplicate would run in place of the cancelled job. Concurrent calls share their
   * queries and checkpoints. The caller saves the changes.
   * @returns false if it could not finish, because the store fails or a lane has closed
   * @throws an error of the store
   */
  async mergeKey({ lane, owned }: LaneLeases, orderKey: string): Promise<boolean> {
    const { name } = owned.owner;
    for (;;) {
      const hasRows = lane.delays.keys.mayHave(orderKey);
      const isCut = hasRows && (await this.recall(nameOf(name), { ...name, orderKey }));
      if (isCut === undefined) return false;
      lane.advance(this.delayed.now);
      if (!isCut) return true;
    }
  }

  private async runRound(): Promise<void> {
    if (!this.services.saves()) return;
    const lines = [];
    for (const { lane, owned } of this.queue.lanes.awake.values())
      for (const orderKey of lane.unique.keysToMerge) {
        if (lines.length === KEYS_IN_A_ROUND) break;
        lane.unique.keysToMerge.delete(orderKey);
        lines.push({ ...owned.owner.name, orderKey, lane });
      }
    // Leave a key whose first job is nearly due to the usual search for due rows. Loaded here, the
    // job would stay in memory, however many jobs already wait for a worker.
    const isWorthIt = ([first, second]: readonly DelayedRow[]): boolean =>
      first!.blocked || (second !== undefined && first!.due! > this.delayed.now + NEAR_MS);
    const rows = rowsForEach(lines);
    const unfinished = (await this.delayed.recallUnique(lines, rows, isWorthIt)) ?? lines;
    for (const { lane, orderKey } of unfinished) lane.unique.keysToMerge.add(orderKey);
  }
}
