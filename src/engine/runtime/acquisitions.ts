import { setTimeout as pause } from 'node:timers/promises';

import type { EventLog, PartitionGroup } from '#kafka/client/event-log.js';
import type { UnservedPartition } from '#kits/subscriptions/domain/unserved.js';
import { chunksOf } from '#lib/collections/chunks-of.js';
import { messageOf } from '#lib/errors/message-of.js';
import {
  nameOf,
  type CheckpointStore,
  type AcquiredPartition,
  type LanePage,
  type LaneRow,
  type PartitionCheckpoint,
  type PartitionName,
} from '../core/checkpoint.js';
import { unpackLeases } from '../core/packed-leases.js';
import { reconcileWithLog, type ReconciledState } from '../core/reconcile.js';
import { coveredRow } from '../core/sleeping-lane.js';
import { logBoundsOf } from './log-bounds.js';
import { FIRST_SEQUENCE, type Ownership } from './partition-owner.js';

/** Dependencies of `Acquisitions`. */
export interface AcquireServices {
  readonly eventLog: EventLog;
  readonly store: Pick<CheckpointStore, 'acquire' | 'nextPage' | 'write'>;
  /** Rejects if Kafka does not accept this process as a member of the group. */
  readonly commit: PartitionGroup['commit'];
  /** Whether this process knows that a subscription reads a topic. */
  readonly knows: (subscriptionUid: string, topic: string) => boolean;
  /** Starts an acquired partition. `Acquisitions` awaits this before it starts the next one. */
  readonly own: (ownership: Ownership) => Promise<void>;
}

/** The page size and the backoff of `Acquisitions`. */
export interface AcquireLimits {
  /**
   * How many lanes or pending records one page loads. The rows of one subscription are never split
   * across pages.
   */
  readonly rows: number;
  /** The backoff before a failed acquisition is tried again. */
  readonly retryMs: number;
}

/**
 * This many partitions are acquired together, so that thousands of small ones need few round trips.
 */
const ACQUIRED_AT_ONCE = 16;
const PAGE_GROWTH = 1.1;

/** A partition that this process is acquiring. */
interface Acquisition {
  readonly name: PartitionName;
  /** How many rows to request for the next page. */
  rows: number;
  /**
   * The partition's stored state, with its first page. Undefined until the owner epoch is raised.
   */
  acquired?: AcquiredPartition | undefined;
  pages: LanePage[];
  error?: string | undefined;
}

const isLoaded = ({ acquired, pages }: Acquisition): boolean =>
  acquired !== undefined && pages.at(-1)!.nextCursor === undefined;

const isSmall = (each: Acquisition): boolean => each.pages.length === 1 && isLoaded(each);

/**
 * Makes this process the owner of partitions, in steps of bounded size
 * (docs/design/start.md#work-in-bounded-steps):
 *
 * 1. It raises the partition's owner epoch, so the store rejects further writes of former owners.
 * 2. It loads the stored state in pages. After a failure, it keeps the pages that it has, and asks
 *    for smaller ones.
 * 3. It checks that state against the log, proves with a commit to Kafka that this process is still
 *    in the consumer group, and stores what the check has changed.
 *
 * Each partition starts as soon as it is ready. A partition that fails is tried again after the
 * others.
 */
export class Acquisitions {
  private readonly wanted = new Map<string, Acquisition>();
  private stopped = false;

  constructor(
    private readonly services: AcquireServices,
    private readonly limits: AcquireLimits,
  ) {}

  /**
   * The partitions that are not acquired yet, each with its progress and last error, so that the
   * log can tell operators why their events are not being delivered.
   */
  get unserved(): readonly UnservedPartition[] {
    return Array.from(this.wanted.values(), ({ name, pages, error }) => {
      const lists = pages.flatMap((page) => [page.lanes, ...page.covered.map(({ uids }) => uids)]);
      const lanes = lists.reduce((sum, { length }) => sum + length, 0);
      const progress = `acquiring, ${lanes} subscriptions loaded`;
      return { ...name, reason: error === undefined ? progress : `${progress}: ${error}` };
    });
  }

  /**
   * Resolves when each of these partitions has started or is cancelled. Never rejects.
   * @param afterMs how long to wait before the first step
   */
  async acquire(partitions: readonly PartitionName[], afterMs = 0): Promise<void> {
    const { rows, retryMs } = this.limits;
    let left = partitions.map((name): Acquisition => ({ name, rows, pages: [] }));
    for (const each of left) this.wanted.set(nameOf(each.name), each);
    if (afterMs > 0) await pause(afterMs, undefined, { ref: false });
    for (let round = 0; left.length > 0; round += 1) {
      if (round > 1) await pause(retryMs);
      // Every second round tries each partition alone, in case one makes its whole group fail.
      for (const group of chunksOf(left, round % 2 === 0 ? ACQUIRED_AT_ONCE : 1)) {
        await this.attempt(
          group.filter(({ acquired }) => acquired === undefined),
          this.begin,
        );
        await this.attempt(group.filter(isSmall), this.finish);
      }
      for (const each of left.filter((one) => !isSmall(one))) {
        await this.attempt([each], () => this.loadRest(each));
        await this.attempt([each].filter(isLoaded), this.finish);
      }
      left = left.filter(this.isWanted);
    }
  }

  /** Stops acquiring a partition, for example because it is no longer assigned to this process. */
  cancel(name: PartitionName): void {
    this.wanted.delete(nameOf(name));
  }

  /** Cancels all acquisitions, including those that are requested later. */
  stop(): void {
    this.stopped = true;
  }

  /** False once the acquisition is cancelled, or replaced by a later one of the same partition. */
  private readonly isWanted = (each: Acquisition): boolean =>
    !this.stopped && this.wanted.get(nameOf(each.name)) === each;

  /**
   * Runs a step for those acquisitions that are not cancelled. If it fails, they record the error
   * and halve their page size.
   */
  private async attempt(
    group: readonly Acquisition[],
    step: (wanted: readonly Acquisition[]) => Promise<void>,
  ): Promise<void> {
    const wanted = group.filter(this.isWanted);
    try {
      if (wanted.length > 0) await step(wanted);
    } catch (error) {
      for (const each of wanted) {
        each.error = messageOf(error);
        each.rows = Math.ceil(each.rows / 2);
      }
    }
  }

  /**
   * The first step of an acquisition. Raises the partitions' owner epochs, which makes the store
   * reject writes of former owners, and loads the first page of each one's stored state.
   */
  private readonly begin = async (group: readonly Acquisition[]): Promise<void> => {
    const rows = Math.ceil(group[0]!.rows / group.length);
    const byName = new Map(group.map((each) => [nameOf(each.name), each]));
    const names = group.map(({ name }) => name);
    for (const acquired of await this.services.store.acquire(names, rows))
      Object.assign(byName.get(nameOf(acquired))!, {
        acquired,
        pages: [acquired],
        error: undefined,
      });
  };

  private async loadRest(each: Acquisition): Promise<void> {
    while (this.isWanted(each) && each.acquired !== undefined && !isLoaded(each)) {
      const { nextCursor } = each.pages.at(-1)!;
      const page = await this.services.store.nextPage({ ...each.acquired, nextCursor }, each.rows);
      if (page === undefined) return fenced(each);
      each.pages.push(page);
      each.error = undefined;
      // Every failure halves the page size. Without growth, pages would stay small after an outage.
      each.rows = Math.min(Math.ceil(each.rows * PAGE_GROWTH), this.limits.rows);
    }
  }

  /**
   * The last step of an acquisition. Corrects the loaded state if the log was truncated, has
   * expired or was recreated, proves that this process is still in the consumer group, stores the
   * corrections, and starts the partitions.
   */
  private readonly finish = async (group: readonly Acquisition[]): Promise<void> => {
    const { eventLog, store, commit, knows, own } = this.services;
    // Read the log's first and end offsets only after raising the owner epochs. A former owner may
    // have stored progress until then, and an older end of the log would look like a truncation.
    const bounds = await logBoundsOf(
      eventLog,
      group.map(({ acquired }) => acquired!),
    );
    const checked = group.filter(this.isWanted).flatMap((each) => {
      const { name } = each;
      const log = bounds.get(nameOf(name));
      each.error = log === undefined ? 'Kafka does not return its offsets.' : undefined;
      if (log === undefined) return [];
      const loaded = joinPages(each);
      const unpacked = unpackLeases(loaded);
      const reconciled = leaveBehind(reconcileWithLog(unpacked, log), (uid) =>
        knows(uid, name.topic),
      );
      const { ownerEpoch } = unpacked;
      const { topicId, endOffset } = log;
      const ownership = { name, topicId, endOffset, ownerEpoch, reconciled };
      return [{ each, ownership, checkpoint: firstCheckpoint(ownership, loaded.lanes) }];
    });
    if (checked.length === 0) return;
    await commit(
      checked.map(({ each, checkpoint }) => ({ ...each.name, offset: checkpoint.floor })),
    );
    // The store also refuses this write if an earlier try was stored but its response was lost. The
    // loaded pages are then outdated, so the acquisition starts again.
    const refused = await store.write(checked.map(({ checkpoint }) => checkpoint));
    for (const { each, ownership } of checked) {
      if (refused.some((name) => nameOf(name) === nameOf(each.name))) fenced(each);
      else if (this.isWanted(each)) {
        this.cancel(each.name);
        await own(ownership);
      }
    }
  };
}

/**
 * Restarts an acquisition that the store has refused, because the stored state may have changed.
 */
function fenced(each: Acquisition): void {
  each.acquired = undefined;
  each.pages = [];
  each.error = 'Its stored state has changed meanwhile.';
}

const joinPages = ({ acquired, pages }: Acquisition): AcquiredPartition => ({
  ...acquired!,
  lanes: pages.flatMap(({ lanes }) => lanes),
  covered: pages.flatMap(({ covered }) => covered),
  pending: pages.flatMap(({ pending }) => pending),
});

/**
 * Switches the lanes of subscriptions that this process does not know yet to catch-up reading,
 * which gives each a stored offset of its own. The floor, the offset that all other lanes share,
 * moves on without these lanes, so they would otherwise lose events after a crash.
 */
function leaveBehind(
  reconciled: ReconciledState,
  knows: (subscriptionUid: string) => boolean,
): ReconciledState {
  const { floor } = reconciled;
  const behind = (lane: LaneRow): LaneRow => ({
    ...lane,
    fromOffset: floor,
    reason: 'start',
    isImplied: undefined,
  });
  const lanes = reconciled.lanes.map((lane) =>
    lane.fromOffset !== null || knows(lane.subscriptionUid) ? lane : behind(lane),
  );
  const covered = reconciled.covered.map(({ filterRevision, uids: all }) => {
    const uids: string[] = [];
    for (const uid of all) {
      if (knows(uid)) uids.push(uid);
      else lanes.push(behind(coveredRow(uid, filterRevision)));
    }
    return { filterRevision, uids };
  });
  return { ...reconciled, lanes, covered };
}

const differs = (lane: LaneRow, loaded: LaneRow | undefined): boolean =>
  (Object.keys(lane) as (keyof LaneRow)[]).some((field) => lane[field] !== loaded?.[field]);

/**
 * Builds a new owner's first checkpoint, which stores what has changed while the partition was
 * acquired.
 * @param loaded the lanes as the store returned them. A lane is written only if it differs from the
 *   lane at the same index here.
 */
const firstCheckpoint = (
  {
    name,
    topicId,
    ownerEpoch,
    reconciled: { floor, leaderEpoch, lanes, gaps, retire, pending },
  }: Ownership,
  loaded: readonly LaneRow[],
): PartitionCheckpoint => ({
  ...name,
  topicId,
  ownerEpoch,
  sequence: FIRST_SEQUENCE,
  floor,
  leaderEpoch,
  lanes: lanes.filter((lane, at) => differs(lane, loaded[at])),
  gaps,
  retire,
  writes: pending
    .filter(({ wasPacked }) => wasPacked)
    .map((one) => ({ ...one, record: null, summary: null, error: null })),
  ends: [],
  shifts: [],
  operations: [],
  failedRetries: [],
});
