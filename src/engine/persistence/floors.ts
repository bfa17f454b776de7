import type { EntityManager } from 'typeorm';

import { KEEP_SUBSCRIPTIONS } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { prepared } from '#lib/database/session.js';
import {
  nameOf,
  type AcquiredPartition,
  type PartitionCheckpoint,
  type PartitionName,
} from '../core/checkpoint.js';
import { ALL_LANES } from './lane-positions.js';

/** Columns of partitions, for unnest($1::text[], $2::int[]). */
export const namesOf = (partitions: readonly PartitionName[]): unknown[][] =>
  columnsOf(partitions, 'topic', 'partition');

/**
 * SQL that turns array parameters of equal length into rows. `FROM unnest(a, b)` gives the same
 * rows, but sets up a tuple store for each array, which is a quarter of Postgres's work for a small
 * checkpoint. The inner SELECT hides the arrays' length from the planner. Otherwise a plan for few
 * rows looks so much cheaper than the prepared one that Postgres plans the statement again each
 * time.
 * @param first the number of the first parameter
 */
export const rowsOfArrays = (types: readonly string[], first = 1): string =>
  `(SELECT ${types.map((type, index) => `unnest((SELECT $${first + index}::${type}[]))`).join()})`;

/** The sequence number of each partition's previous checkpoint, keyed by `nameOf`. */
export type StoredBefore = ReadonlyMap<string, number>;

/** SQL, and the values of its parameters from $1 on. */
export interface Statement {
  /** Identifies the SQL text, which is cached by name. Different texts need different names. */
  readonly name: string;
  readonly sql: string;
  readonly parameters: readonly unknown[];
}

/**
 * SQL: restricts a statement that `storeFloors` runs to the partitions whose checkpoints it
 * accepts.
 */
export const IS_OWNED = '(topic, partition) IN (SELECT topic, partition FROM owned)';

/** The SQL texts of `storeFloors` by name, one for each combination of extra statements. */
const texts = new Map<string, string>();

/**
 * Stores the floors (the lowest unsettled offsets) of the partitions whose owner epoch is still
 * current, and locks their rows until the transaction ends. All callers lock them in the same
 * order. A checkpoint changes nothing if it arrives after a newer one from the same owner, or if it
 * builds on a checkpoint that the database has lost. If there are extra statements, this also takes
 * the lock of `keepSubscriptions`.
 * @param also extra statements for the same round trip, which must restrict themselves as
 *   `IS_OWNED` does. None of them sees the rows that another one writes.
 * @returns for each stored partition, keyed by `nameOf`, the sequence number of its previous
 *   checkpoint
 */
export async function storeFloors(
  manager: EntityManager,
  checkpoints: readonly PartitionCheckpoint[],
  also: readonly Statement[] = [],
): Promise<StoredBefore> {
  const name = ['floors', ...also.map((each) => each.name)].join('-');
  const [rows] = await manager.query<[(PartitionName & { readonly before: string })[], number]>(
    texts.getOrInsertComputed(name, () => prepared(name, floorsWith(also))),
    [
      ...also.flatMap(({ parameters }) => parameters),
      ...columnsOf(
        checkpoints,
        'topic',
        'partition',
        'ownerEpoch',
        'topicId',
        'floor',
        'leaderEpoch',
        'sequence',
      ),
      checkpoints.map(({ buildsOn = 0 }) => buildsOn),
    ],
  );
  return new Map(rows.map((row) => [nameOf(row), Number(row.before)]));
}

function floorsWith(also: readonly Statement[]): string {
  const queries = also.length > 0 ? [`, kept AS (${KEEP_SUBSCRIPTIONS})`] : [];
  let used = 0;
  for (const { name, sql, parameters } of also) {
    const renumbered = sql.replaceAll(/(?<=\$)\d+/g, (number) => String(used + Number(number)));
    queries.push(`, stored_${name} AS (${renumbered})`);
    used += parameters.length;
  }
  const types = ['text', 'int', 'bigint', 'text', 'bigint', 'int', 'bigint', 'bigint'];
  // The result has casts, because a prepared statement fails for good once a migration changes the
  // type of its result.
  return `WITH owned AS (
       SELECT topic, partition, c.topic_id, c.floor, c.leader_epoch, c.sequence,
         f.sequence AS before
       FROM partition_floors f
         JOIN ${rowsOfArrays(types, used + 1)}
           AS c (topic, partition, owner_epoch, topic_id, floor, leader_epoch, sequence, builds_on)
           USING (topic, partition)
       WHERE f.owner_epoch = c.owner_epoch AND f.sequence >= c.builds_on AND f.sequence < c.sequence
       ORDER BY topic, partition FOR NO KEY UPDATE OF f
     ) ${queries.join('')}
     UPDATE partition_floors f SET topic_id = o.topic_id, floor = o.floor,
       leader_epoch = o.leader_epoch, sequence = o.sequence, updated_at = clock_timestamp()
     FROM owned o WHERE f.topic = o.topic AND f.partition = o.partition
     RETURNING f.topic::text, f.partition::int, o.before::bigint`;
}

/** A partition's new owner epoch and its stored floor, as an acquisition returns them. */
export type RaisedEpoch = Pick<AcquiredPartition, 'topic' | 'partition' | 'ownerEpoch' | 'stored'>;

/**
 * Raises the partitions' owner epochs, which fences off the writes of former owners. The rows stay
 * locked until the transaction ends.
 */
export async function raiseEpochs(
  manager: EntityManager,
  partitions: readonly PartitionName[],
): Promise<readonly RaisedEpoch[]> {
  const rows = await manager.query<EpochRow[]>(
    `INSERT INTO partition_floors AS f (topic, partition)
     SELECT topic, partition FROM unnest($1::text[], $2::int[]) AS p (topic, partition)
     ORDER BY topic, partition
     ON CONFLICT (topic, partition)
     DO UPDATE SET owner_epoch = f.owner_epoch + 1, sequence = 0, updated_at = clock_timestamp()
     RETURNING topic, partition, owner_epoch::float8 AS "ownerEpoch",
       CASE WHEN topic_id IS NOT NULL THEN json_build_object('topicId', topic_id,
         'floor', coalesce(floor, 0), 'leaderEpoch', coalesce(leader_epoch, -1)) END AS stored`,
    namesOf(partitions),
  );
  return rows.map((row) => ({ ...row, stored: row.stored ?? undefined }));
}

type EpochRow = Omit<RaisedEpoch, 'stored'> & { readonly stored: RaisedEpoch['stored'] | null };

/**
 * Takes a shared lock on the partitions' rows in `partition_floors`. That waits for running
 * checkpoints and seeks, and holds off new ones and changes of owner until the transaction ends.
 * Code outside a partition's owner needs it to change pending records without racing the owner.
 */
export async function shareFloors(
  manager: EntityManager,
  partitions: readonly PartitionName[],
): Promise<void> {
  await manager.query(
    `SELECT 1 FROM partition_floors f
       JOIN unnest($1::text[], $2::int[]) AS p (topic, partition) USING (topic, partition)
     ORDER BY topic, partition FOR SHARE OF f`,
    namesOf(partitions),
  );
}

/**
 * Holds off checkpoints, seeks and changes of owner in a subscription's partitions until the
 * transaction ends, after waiting for running ones. See `shareFloors`.
 */
export async function shareFloorsOfLanes(manager: EntityManager, uid: string): Promise<void> {
  const sql = `SELECT topic, partition FROM ${ALL_LANES} l WHERE subscription_uid = $1`;
  await shareFloors(manager, await manager.query<PartitionName[]>(sql, [uid]));
}

/**
 * Locks a partition's row in `partition_floors` as a checkpoint does, so that the caller may change
 * rows that otherwise only the partition's owner changes.
 * @returns the current owner epoch, or undefined if the partition has no such row
 */
export async function lockFloor(
  manager: EntityManager,
  { topic, partition }: PartitionName,
): Promise<number | undefined> {
  const [row] = await manager.query<{ epoch: number }[]>(
    `SELECT owner_epoch::float8 AS epoch FROM partition_floors
     WHERE topic = $1 AND partition = $2 FOR NO KEY UPDATE`,
    [topic, partition],
  );
  return row?.epoch;
}

/**
 * Holds off checkpoints, seeks and changes of owner in all partitions of these topics until the
 * transaction ends, after waiting for running ones. See `shareFloors`.
 */
export async function shareFloorsOf(
  manager: EntityManager,
  topics: readonly string[],
): Promise<void> {
  await manager.query(
    `SELECT 1 FROM partition_floors WHERE topic = ANY ($1) ORDER BY topic, partition FOR SHARE`,
    [topics],
  );
}
