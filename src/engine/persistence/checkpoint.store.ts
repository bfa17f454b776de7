import type { DataSource, EntityManager } from 'typeorm';

import { keepSubscriptions } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import { stepOperations } from '#kits/subscriptions/persistence/operations.js';
import { waitAtMost } from '#lib/async/wait.js';
import { ROWS_PER_STATEMENT } from '#lib/collections/chunks-of.js';
import { meansDatabaseUnavailable } from '#lib/database/database.errors.js';
import { limitLockWaits } from '#lib/database/session.js';
import { errorCode } from '#lib/errors/error-code.js';
import {
  nameOf,
  type CheckpointStore,
  type AcquiredPartition,
  type CountedOnce,
  type PendingName,
  type KeptRecord,
  type LaneMove,
  type LanePage,
  type PartitionCheckpoint,
  type PartitionName,
  type PendingRecord,
  type ManualRetryRoom,
  type StoredRetry,
  type StoredSeek,
} from '../core/checkpoint.js';
import { coveredIn, coverLanes } from './covered-lanes.js';
import { unblockFirstRows } from './delayed.store.js';
import { storeEarlyEnds } from './early-ends.js';
import {
  lockFloor,
  raiseEpochs,
  storeFloors,
  type Statement,
  type StoredBefore,
} from './floors.js';
import { keptRecords, sharedRecordReads } from './kept-records.js';
import { limitRanges, rangeOfOne, type PageRange } from './lane-pages.js';
import { lanesOf, lanesWithFloors, storeLanes } from './lanes.js';
import { outcomesWithFloors } from './outcomes.js';
import {
  endPending,
  hasRequests,
  portionsOf,
  retireLost,
  shiftRetries,
  takePending,
  takeManualRetries,
} from './pending-records.js';
import { pendingWithFloors, storePending } from './pending-writes.js';
import { FOLLOW_INDEXES } from './plans.js';
import { requestedRetries, endRequestedRetries, retryOperations } from './requested-retries.js';
import { resultsWithFloors, storeResults } from './results.js';
import { moveLane, requestedSeeks, seekLane } from './seeks.js';

/**
 * The error codes for a statement timeout, a lack of memory, and `temp_file_limit`. They do not
 * prove an outage, because one large checkpoint can cause them too.
 */
const MAY_BE_CONTENT: ReadonlySet<string | undefined> = new Set(['57014', '53200', '53400']);
const PROBE_MS = 1_000;
/** Checkpoints and their triggers write to most of the schema's tables. */
const LOCK_TABLES = `DO $$ BEGIN EXECUTE (
  SELECT format('LOCK %s IN ROW EXCLUSIVE MODE', string_agg(quote_ident(tablename), ', '))
  FROM pg_tables WHERE schemaname = current_schema()); END $$`;

/**
 * Stores checkpoints in the schema of a module. A checkpoint is the progress that a process has
 * made in its partitions since the previous one.
 *
 * Transactions cannot deadlock, because all take their locks in the same order. They wait first for
 * a running deletion of a subscription, then for the rows of `partition_floors` by topic and
 * partition, and last for rows that are locked only by a partition's owner or by whoever has locked
 * its floor.
 */
export class PostgresCheckpointStore implements CheckpointStore {
  /**
   * The owner epoch with which this store acquired each partition. It may claim a partition's
   * `requested` rows only while that epoch is current.
   */
  private readonly epochs = new Map<string, number>();
  /**
   * The partitions for which the last `takeManualRetries` failed. Postgres may have marked rows as
   * taken although its response was lost.
   */
  private readonly unanswered = new Set<string>();
  private readonly readRecords: ReturnType<typeof sharedRecordReads>;

  constructor(private readonly dataSource: DataSource) {
    this.readRecords = sharedRecordReads(dataSource.manager);
  }

  async acquire(
    partitions: readonly PartitionName[],
    rows = ROWS_PER_STATEMENT,
  ): Promise<readonly AcquiredPartition[]> {
    const acquired = await this.dataSource.transaction(async (manager) => {
      const raised = await raiseEpochs(manager, partitions);
      const pages = await readPages(manager, partitions, rows);
      return raised.map((epoch) => ({ ...epoch, ...pages.get(nameOf(epoch))! }));
    });
    for (const partition of acquired) this.remember(partition);
    return acquired;
  }

  nextPage(acquired: AcquiredPartition, rows: number): Promise<LanePage | undefined> {
    const { topic, partition, nextCursor: after } = acquired;
    return this.dataSource.transaction(async (manager) => {
      // Reading a page also claims the manual retries in it. A former owner of the partition must
      // not do that, because the current owner would then never get them.
      if ((await lockFloor(manager, acquired)) !== acquired.ownerEpoch) return undefined;
      return (await readPages(manager, [{ topic, partition, after }], rows)).get(nameOf(acquired));
    });
  }

  /**
   * Stores the checkpoints in one transaction, or in just one statement for the usual acks and
   * nacks. A checkpoint's `shifts`, which postpone retries after a subscription was paused, apply
   * only to the retries that were stored before it. Writing the same checkpoint again changes
   * nothing.
   * @returns the partitions that were not written, for example because they have a newer owner
   */
  async write(checkpoints: readonly PartitionCheckpoint[]): Promise<readonly PartitionName[]> {
    const also = allWithFloors(checkpoints);
    const stored = also
      ? await storeFloors(this.dataSource.manager, checkpoints, also)
      : await this.dataSource.transaction((manager) => writeAll(manager, checkpoints));
    return checkpoints
      .filter((checkpoint) => !stored.has(nameOf(checkpoint)))
      .map(({ topic, partition }) => ({ topic, partition }));
  }

  /**
   * Whether a checkpoint failed because Postgres accepts no writes at present, and not because of
   * its content. In an outage the caller just repeats the write; otherwise it looks for the
   * partition at fault. If the error alone does not show an outage, this tests whether the table
   * locks that checkpoints need can be taken within `PROBE_MS`.
   */
  async isOutage(failure: unknown): Promise<boolean> {
    if (meansDatabaseUnavailable(failure) && !MAY_BE_CONTENT.has(errorCode(failure))) return true;
    const probe = this.dataSource.transaction(async (manager) => {
      await limitLockWaits(manager, PROBE_MS);
      await keepSubscriptions(manager);
      await manager.query(LOCK_TABLES);
      return true;
    });
    return !(await waitAtMost(PROBE_MS, probe).catch(() => false));
  }

  async records(
    { partition }: PartitionName,
    names: readonly PendingName[],
    maxBytes?: number,
  ): Promise<readonly (KeptRecord | undefined)[]> {
    if (names.length === 0) return [];
    const rows = names.map((name) => ({ ...name, partition }));
    return maxBytes === undefined || rows.length === 1
      ? this.readRecords(rows)
      : keptRecords(this.dataSource.manager, rows, maxBytes);
  }

  async hasRequests(): Promise<boolean> {
    return this.unanswered.size > 0 || hasRequests(this.dataSource);
  }

  /**
   * Claims waiting manual retries and resends (`requested` rows), so that the partitions' owner can
   * send them. Returns nothing for partitions that another store has acquired since. After a failed
   * call, it also returns the rows that are already claimed, because the caller may never have
   * received them.
   */
  async takeManualRetries(
    partitions: readonly PartitionName[],
    roomOf: ManualRetryRoom = (_, lanes) => lanes.map(() => ROWS_PER_STATEMENT),
  ): Promise<readonly PendingRecord[]> {
    const owned = partitions.flatMap((partition) => {
      const ownerEpoch = this.epochs.get(nameOf(partition));
      return ownerEpoch === undefined ? [] : [{ ...partition, ownerEpoch }];
    });
    if (owned.length === 0) return [];
    const again = owned.filter((each) => this.unanswered.has(nameOf(each)));
    const portions = await portionsOf(this.dataSource, owned, roomOf);
    for (const each of owned) this.unanswered.add(nameOf(each));
    const taken = await takeManualRetries(this.dataSource.manager, portions, again);
    for (const each of owned) this.unanswered.delete(nameOf(each));
    return taken;
  }

  async retryOperations(partitions: readonly PartitionName[]): Promise<readonly string[]> {
    return retryOperations(this.dataSource.manager, partitions);
  }

  async requestedRetries(
    ...[operationIds, partitions]: Parameters<CheckpointStore['requestedRetries']>
  ): Promise<readonly StoredRetry[]> {
    return requestedRetries(this.dataSource.manager, operationIds, partitions);
  }

  async seeks(partitions: readonly PartitionName[]): Promise<readonly StoredSeek[]> {
    return requestedSeeks(this.dataSource.manager, partitions);
  }

  async seek(move: LaneMove): Promise<readonly PendingRecord[] | undefined> {
    return this.dataSource.transaction(async (manager) =>
      (await seekLane(manager, move)) ? takePending(manager, [rangeOfOne(move.seek)]) : undefined,
    );
  }

  async move(move: LaneMove): ReturnType<CheckpointStore['move']> {
    const ranges = [rangeOfOne(move.seek)];
    return this.dataSource.transaction(async (manager) => {
      if (!(await moveLane(manager, move))) return undefined;
      const [stored] = await lanesOf(manager, ranges);
      // The subscription may have been deleted.
      return stored && { row: stored.lane, pending: await takePending(manager, ranges) };
    });
  }

  forget(topic: string): void {
    for (const names of [this.epochs, this.unanswered])
      for (const name of names.keys()) if (name.startsWith(`${topic}/`)) names.delete(name);
  }

  private remember(partition: AcquiredPartition): void {
    const key = nameOf(partition);
    this.epochs.set(key, Math.max(this.epochs.get(key) ?? 0, partition.ownerEpoch));
  }
}

const onlyUpserts = (checkpoint: PartitionCheckpoint): boolean =>
  checkpoint.retire === null &&
  [
    checkpoint.covered ?? [],
    checkpoint.ends,
    checkpoint.earlyEnds ?? [],
    checkpoint.freedKeys ?? [],
    checkpoint.shifts,
    checkpoint.gaps,
    checkpoint.operations,
    checkpoint.failedRetries,
  ].every((list) => list.length === 0);

/**
 * Returns all changes as statements that `storeFloors` runs in one round trip, or undefined if they
 * need a transaction.
 */
function allWithFloors(checkpoints: readonly PartitionCheckpoint[]): Statement[] | undefined {
  if (!checkpoints.every(onlyUpserts)) return undefined;
  const pending = pendingWithFloors(checkpoints);
  const lanes = pending && lanesWithFloors(checkpoints);
  return (
    lanes && [
      ...lanes,
      ...resultsWithFloors(checkpoints),
      ...pending,
      ...outcomesWithFloors(checkpoints),
    ]
  );
}

async function writeAll(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
): Promise<StoredBefore> {
  await keepSubscriptions(manager);
  const lanes = lanesWithFloors(checkpoints);
  const also = [...(lanes ?? []), ...outcomesWithFloors(checkpoints)];
  const stored = await storeFloors(manager, checkpoints, also);
  const held = checkpoints.flatMap((checkpoint) => {
    const before = stored.get(nameOf(checkpoint));
    return before === undefined ? [] : [onlyUncounted(checkpoint, before)];
  });
  if (lanes === undefined) await storeLanes(manager, held);
  await retireLost(manager, held);
  await recordGaps(manager, held);
  await storeResults(manager, held);
  await shiftRetries(manager, held);
  await storePending(manager, held);
  await storeEarlyEnds(manager, held);
  await endPending(manager, held);
  await unblockFirstRows(manager, held);
  const retried = await endRequestedRetries(manager, held);
  await stepOperations(manager, [...held.flatMap(({ operations }) => operations), ...retried]);
  await coverLanes(manager, held);
  return stored;
}

/**
 * Removes the changes that must be applied only once (postponements of retries, and progress of
 * operations) if they are already stored. A checkpoint that is repeated after a lost response would
 * otherwise add them twice.
 * @param before the sequence number of the partition's last stored checkpoint
 */
function onlyUncounted(checkpoint: PartitionCheckpoint, before: number): PartitionCheckpoint {
  const isNew = ({ since }: CountedOnce): boolean => since > before;
  const { shifts, operations } = checkpoint;
  return { ...checkpoint, shifts: shifts.filter(isNew), operations: operations.filter(isNew) };
}

/**
 * Loads one page of each partition's lanes and pending records for its new owner, keyed by
 * `nameOf`. The transaction must have locked the partitions' floors.
 */
async function readPages(
  manager: EntityManager,
  from: readonly PageRange[],
  rows: number,
): Promise<ReadonlyMap<string, LanePage>> {
  await manager.query(FOLLOW_INDEXES);
  const ranges = await limitRanges(manager, from, rows);
  const lanes = Map.groupBy(await lanesOf(manager, ranges), nameOf);
  const pending = Map.groupBy(await takePending(manager, ranges), nameOf);
  const covered = Map.groupBy(await coveredIn(manager, ranges), nameOf);
  const pageOf = (name: string, { until }: PageRange): LanePage => {
    const own = (lanes.get(name) ?? []).map(({ lane }) => lane);
    const withRow = new Set(own.map(({ subscriptionUid }) => subscriptionUid));
    return {
      lanes: own,
      covered: (covered.get(name) ?? []).map(({ filterRevision, uids }) => ({
        filterRevision,
        uids: uids.filter((uid) => !withRow.has(uid)),
      })),
      pending: pending.get(name) ?? [],
      nextCursor: until ?? undefined,
    };
  };
  return new Map(ranges.map((range) => [nameOf(range), pageOf(nameOf(range), range)]));
}
