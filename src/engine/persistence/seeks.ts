import type { DataSource, EntityManager } from 'typeorm';

import type { OperationStep } from '#kits/subscriptions/domain/operation.js';
import { keepSubscriptions } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import {
  OFFSET_COLUMNS,
  recordOffsets,
  recordSeek,
  recordSuccesses,
  type SubscriptionOffset,
} from '#kits/subscriptions/persistence/offset-history.js';
import {
  runOnce,
  stepOperations,
  type NewOperation,
} from '#kits/subscriptions/persistence/operations.js';
import type { OperationState } from '#model/deliveries/delivery-shapes.js';
import type { LeaderEpochs, PartitionOffsets } from '#model/subscriptions/subscription-state.js';
import type { LaneMove, PartitionName, StoredSeek } from '../core/checkpoint.js';
import { runsAgainFrom } from '../core/move.js';
import { IS_LOADED, setAside, WAITS_IN_MEMORY } from '../core/stored-states.js';
import { unblockFirstRows } from './delayed.store.js';
import { lastingEnds, restoreEnds } from './early-ends.js';
import { namesOf } from './floors.js';
import { storeLanes } from './lanes.js';
import { announceSeek } from './outcomes.js';
import { postponed, taking } from './pending-records.js';
import { filter, FOLLOW_INDEXES } from './plans.js';
import { keepUnreplayed } from './replayed-letters.js';
import { SAME_EVENT, stepsOf, type EndedRetry } from './requested-retries.js';

const ENDED_AT_ONCE = 1_000;
/**
 * One transaction changes at most this many full chunks of the pending records that are not in
 * memory, because all checkpoints have to wait for it.
 */
const PARTS = 5;
/** After a seek, the rebuilt lane loads this many manual retries besides those already loaded. */
const FIRST_MANUAL_RETRIES = 250;
/**
 * To record which events have succeeded, a seek reads this many of the lane's pending records, from
 * the highest offset down. The delivery state of events before those becomes unknown.
 */
const LISTED_ROWS = 25_000;

/** Returns a step that counts one failure in an operation's progress. */
export const failedStep = (operationId: string): OperationStep => ({
  operationId,
  delivered: 0,
  failed: 1,
});

/**
 * The seeks that users have requested in these partitions, and that the partitions' owner has yet
 * to carry out, oldest first.
 */
export async function requestedSeeks(
  manager: EntityManager,
  partitions: readonly PartitionName[],
): Promise<readonly StoredSeek[]> {
  return manager.query<StoredSeek[]>(
    `SELECT subscription_uid AS "subscriptionUid", topic, partition, topic_id AS "topicId",
       "offset"::float8 AS "offset", filter_revision AS "filterRevision", number::float8 AS number,
       leader_epoch AS "leaderEpoch", kept_until::float8 AS "keptUntil", handled
     FROM seeks JOIN unnest($1::text[], $2::int[]) AS p (topic, partition) USING (topic, partition)
     ORDER BY number`,
    namesOf(partitions),
  );
}

/**
 * Carries out a seek: moves the lane (one subscription in one partition) to the new offset, and
 * ends its waiting pending records.
 * @returns false if a newer seek has replaced this one, if the partition has a newer owner, or if
 *   the lane has so many pending records that another call is needed
 */
export async function seekLane(manager: EntityManager, move: LaneMove): Promise<boolean> {
  await keepSubscriptions(manager);
  if (!(await isOwner(manager, move))) return false;
  const operationIds = await lockSeek(manager, move.seek);
  if (operationIds === undefined) return false;
  const purged = await purgedBy(manager, operationIds);
  if (!(await clearOutsideMemory(manager, move.seek, purged))) return false;
  await manager.query(`DELETE FROM seeks WHERE ${THE_SEEK}`, keyOf(move.seek));
  const lasting = await lastingEnds(manager, move.seek);
  if (move.isAnnounced) await announceSeek(manager, move.seek, operationIds);
  await keepSuccesses(manager, move);
  await storeLanes(manager, [{ ...move.seek, lanes: [move.row] }]);
  const ended = await endWaiting(manager, move.seek, purged);
  await manager.query(TAKE_FIRST, laneOf(move.seek));
  await restoreEnds(manager, lasting);
  const moved = operationIds.map((operationId) => ({ operationId, delivered: 1, failed: 0 }));
  await stepOperations(manager, [...ended, ...moved]);
  return true;
}

/**
 * Carries out a move: a seek by which a queue follows its consumer group. See
 * `CheckpointStore.move`.
 * @returns false as for `seekLane`
 */
export async function moveLane(manager: EntityManager, move: LaneMove): Promise<boolean> {
  const { seek, row, passed } = move;
  await keepSubscriptions(manager);
  if (!(await isOwner(manager, move)) || !(await lockSeek(manager, seek))) return false;
  await manager.query(FOLLOW_INDEXES);
  const lasting = await lastingEnds(manager, seek);
  if (!(await endPassed(manager, seek))) return false;
  await manager.query(`DELETE FROM seeks WHERE ${THE_SEEK}`, keyOf(seek));
  // What members have handled on Kafka has no outcomes of its own.
  const offset = Math.max(seek.offset, seek.handled?.until ?? 0);
  if (move.isAnnounced && offset > passed.start)
    await announceSeek(manager, { ...seek, offset }, []);
  await keepSuccesses(manager, move);
  await storeLanes(manager, [{ ...seek, lanes: [row] }]);
  await manager.query(FORGET_DONE, [...laneOf(seek), runsAgainFrom(seek, row)]);
  await restoreEnds(manager, lasting);
  await manager.query(NOTE_MOVE, keyOf(seek));
  return true;
}

/**
 * Ends the waiting events that a move passes, except manual retries, and lets the next events of
 * their keys go on. As in `clearOutsideMemory`, it is safe to commit only a part of that.
 * @returns true if none remains
 */
async function endPassed(manager: EntityManager, seek: StoredSeek): Promise<boolean> {
  const { subscriptionUid, topic, partition } = seek;
  const statements = [END_PASSED_LOADED, END_PASSED_DELAYED];
  const parts: ChangedPart[] = [];
  for (let full = 0; full < PARTS && statements.length > 0;) {
    const { until = 0, except = [] } = seek.handled ?? {};
    const stays = except.filter((each) => each >= seek.offset);
    const parameters = [...laneOf(seek), seek.topicId, Math.max(seek.offset, until), stays];
    const [part] = await manager.query<[ChangedPart]>(statements[0]!, parameters);
    parts.push(part);
    if (part.offsets.length < ENDED_AT_ONCE) statements.shift();
    else full += 1;
  }
  const keys = parts.flatMap(({ orderKeys }) => orderKeys);
  const free = await manager.query<{ orderKey: Buffer }[]>(KEYS_OUT_OF_MEMORY, [
    ...laneOf(seek),
    keys,
  ]);
  const freedKeys = free.map(({ orderKey }) => ({ subscriptionUid, orderKey }));
  await unblockFirstRows(manager, [{ topic, partition, writes: [], freedKeys }]);
  await recordEnded(manager, parts);
  return statements.length === 0;
}

/**
 * Records in the offset history which events succeeded before the seek, because the lane's new
 * position no longer shows that. An event that the lane has settled counts as a success, unless it
 * still has a pending record that is waiting or dead.
 */
async function keepSuccesses(manager: EntityManager, { seek, passed }: LaneMove): Promise<void> {
  const rows = await manager.query<{ offset: number; state: string }[]>(
    `SELECT "offset"::float8, state FROM pending_records e
     WHERE subscription_uid = $1 AND topic_id = $2 AND partition = $3
     ORDER BY e."offset" DESC LIMIT ${LISTED_ROWS}`,
    [seek.subscriptionUid, seek.topicId, seek.partition],
  );
  const except = [...passed.except];
  const done: number[] = [];
  for (const { offset, state } of rows) (state === 'done' ? done : except).push(offset);
  const cut = rows[LISTED_ROWS - 1]?.offset;
  const mixed = cut ? { from: 0, until: Math.max(cut, passed.mixed?.until ?? 0) } : passed.mixed;
  await recordSeek(manager, seek, { ...passed, except, mixed }, done);
  if (!seek.handled) return;
  // The lane's new position shows the successes from the move's offset on.
  const dead = rows.filter(({ state }) => state === 'dead').map(({ offset }) => offset);
  await recordSuccesses(manager, seek, Math.max(seek.handled.from, cut ?? 0), dead);
}

/** Checks the caller's owner epoch, and locks the partition's floor as a checkpoint does. */
async function isOwner(
  manager: EntityManager,
  { seek: { topic, partition }, ownerEpoch }: LaneMove,
): Promise<boolean> {
  const rows = await manager.query<unknown[]>(
    `SELECT 1 FROM partition_floors
     WHERE topic = $1 AND partition = $2 AND owner_epoch = $3 FOR NO KEY UPDATE`,
    [topic, partition, ownerEpoch],
  );
  return rows.length > 0;
}

const THE_SEEK = `subscription_uid = $1 AND partition = $2 AND number = $3`;
const keyOf = (seek: StoredSeek) => [seek.subscriptionUid, seek.partition, seek.number];

/**
 * Locks a requested seek, so that no newer one replaces it while it is carried out.
 * @returns the operations that wait for the seek, or undefined if a newer seek has replaced it
 */
async function lockSeek(manager: EntityManager, seek: StoredSeek): Promise<string[] | undefined> {
  const [found] = await manager.query<{ ids: string[] }[]>(
    `SELECT operation_ids AS ids FROM seeks WHERE ${THE_SEEK} FOR UPDATE`,
    keyOf(seek),
  );
  return found?.ids;
}

/**
 * If one of the given operations is a purge, finds all unfinished operations of its subscription
 * that started before it. Their manual retries and resends would survive a plain seek, but a purge
 * must end them too.
 */
async function purgedBy(
  manager: EntityManager,
  operationIds: readonly string[],
): Promise<readonly string[]> {
  const rows = await manager.query<{ id: string }[]>(
    `SELECT DISTINCT o.id FROM operations purge JOIN operations o USING (subscription_uid)
     WHERE purge.id = ANY ($1) AND purge.type = 'purge'
       AND o.created_at < purge.created_at AND o.finished_at IS NULL`,
    [operationIds],
  );
  return rows.map(({ id }) => id);
}

/**
 * Deletes the lane's pending records that were in memory, and the retries requested for them. It
 * works in chunks, so that no statement reaches its time limit even if the events are large.
 * @param purged manually retried and resent events survive a seek, unless they belong to one of
 *   these operations
 * @returns the progress of the operations that the deleted events belonged to
 */
async function endWaiting(
  manager: EntityManager,
  { subscriptionUid, topic, partition }: StoredSeek,
  purged: readonly string[],
): Promise<readonly OperationStep[]> {
  const steps: OperationStep[] = [];
  for (;;) {
    const parameters = [subscriptionUid, topic, partition, purged];
    const [part] = await manager.query<[ChangedPart]>(END_WAITING, parameters);
    steps.push(...stepsOfPart(part));
    if (part.offsets.length < ENDED_AT_ONCE) return steps;
  }
}

/**
 * For a seek, clears away the pending records that are not kept in memory, of which a lane may have
 * millions. Waiting events are ended. Dead letters from the seek's offset on get another topic id,
 * so that their events can be delivered again (see `SET_ASIDE`). It is safe to commit part of this
 * work before the lane moves, because the seek stays requested until it, or a newer one, is carried
 * out.
 * @param purged the operations whose manual retries and resends a purge ends too
 * @returns true if no such rows remain
 */
async function clearOutsideMemory(
  manager: EntityManager,
  seek: StoredSeek,
  purged: readonly string[],
): Promise<boolean> {
  await manager.query(FOLLOW_INDEXES);
  await keepUnreplayed(manager, seek);
  const inLane = [...laneOf(seek), purged];
  const changes: [string, unknown[]][] = [[END_DELAYED, inLane]];
  if (purged.length > 0) changes.push([END_MANUAL_RETRIES, inLane]);
  const { subscriptionUid, topicId, partition, offset } = seek;
  changes.push([SET_ASIDE, [subscriptionUid, topicId, partition, offset, setAside(topicId)]]);
  const parts: ChangedPart[] = [];
  for (let full = 0; full < PARTS && changes.length > 0;) {
    const [part] = await manager.query<[ChangedPart]>(...changes[0]!);
    parts.push(part);
    if (part.offsets.length < ENDED_AT_ONCE) changes.shift();
    else full += 1;
  }
  await recordEnded(manager, parts);
  return changes.length === 0;
}

async function recordEnded(manager: EntityManager, parts: readonly ChangedPart[]): Promise<void> {
  await recordOffsets(
    manager,
    'skipped',
    parts.flatMap(({ offsets }) => offsets),
  );
  await stepOperations(manager, parts.flatMap(stepsOfPart));
}

interface ChangedPart {
  /** The operation of each deleted event that was a manual retry or a resend. */
  readonly operationIds: readonly string[];
  readonly retries: readonly EndedRetry[];
  readonly offsets: readonly SubscriptionOffset[];
  readonly orderKeys: readonly Buffer[];
}

const stepsOfPart = ({ operationIds, retries }: ChangedPart): readonly OperationStep[] => [
  ...operationIds.map(failedStep),
  ...stepsOf(retries),
];

/**
 * SQL that handles one chunk of the pending records that `ids` selects, and returns a
 * `ChangedPart`. It deletes the rows for which `ends` holds, and applies `change` to the others.
 */
const changePart = (ids: string, ends = 'true', change = 'taken = true'): string => `
  WITH part AS (
    SELECT id, subscription_uid, topic_id, partition, "offset", order_key, operation_id, ${ends} AS ends
    FROM pending_records WHERE id = ANY (ARRAY(${ids} LIMIT ${ENDED_AT_ONCE}))
  ), ended AS (
    DELETE FROM pending_records WHERE id = ANY (ARRAY(SELECT id FROM part WHERE ends))
  ), kept AS (
    UPDATE pending_records e SET ${change} WHERE id = ANY (ARRAY(SELECT id FROM part WHERE NOT ends))
  ), retries AS (
    DELETE FROM requested_retries r USING part e WHERE ${SAME_EVENT}
    RETURNING r.operation_id AS "operationId", r."offset", false AS delivered
  )
  SELECT array_remove(ARRAY(SELECT operation_id FROM part WHERE ends), NULL) AS "operationIds",
    ARRAY(SELECT DISTINCT order_key FROM part WHERE order_key IS NOT NULL) AS "orderKeys",
    (SELECT coalesce(json_agg(o), '[]') FROM (SELECT ${OFFSET_COLUMNS} FROM part e) o) AS offsets,
    (SELECT coalesce(json_agg(retries), '[]') FROM retries) AS retries`;

const IN_LANE = `SELECT id FROM pending_records
  WHERE subscription_uid = $1 AND topic = $2 AND partition = $3`;
const ENDS = `(operation_id IS NULL OR operation_id = ANY ($4))`;
const END_WAITING = changePart(`${IN_LANE} AND ${IS_LOADED} AND ${ENDS}`);
const END_MANUAL_RETRIES = changePart(
  `${IN_LANE} AND state = 'requested' AND NOT taken AND ${ENDS}`,
);

const IS_PASSED = filter(
  `topic_id = $4 AND "offset" < $5 AND "offset" <> ALL ($6::bigint[]) AND operation_id IS NULL`,
);
const END_PASSED_LOADED = changePart(`${IN_LANE} AND ${WAITS_IN_MEMORY} AND ${IS_PASSED}`);
const END_PASSED_DELAYED = changePart(
  `${IN_LANE} AND state = 'deferred' AND "offset" < $5 AND ${IS_PASSED} ORDER BY "offset"`,
);
/** Those of the order keys `$4` that have no waiting event in the lane's memory. */
const KEYS_OUT_OF_MEMORY = `SELECT unnest($4::bytea[]) AS "orderKey"
  EXCEPT SELECT order_key FROM pending_records
  WHERE subscription_uid = $1 AND topic = $2 AND partition = $3 AND ${WAITS_IN_MEMORY}`;
/** The events from the offset `$4` on run again. */
const FORGET_DONE = `DELETE FROM pending_records WHERE id = ANY (ARRAY(
  ${IN_LANE} AND ${IS_LOADED} AND ${filter(`state = 'done' AND "offset" >= $4`)}))`;
const NOTE_MOVE = `INSERT INTO group_partitions (subscription_uid, partition, epoch) VALUES ($1, $2, $3)
  ON CONFLICT (subscription_uid, partition) DO UPDATE SET epoch = excluded.epoch`;

/**
 * Deletes the lane's `deferred` rows, except manual retries and resends that survive the seek. These
 * go back to the state `requested` and are loaded like new manual retries, because the rebuilt lane
 * does not know which keys have events waiting in Postgres.
 */
const END_DELAYED = changePart(
  `${IN_LANE} AND state = 'deferred' ORDER BY "offset"`,
  ENDS,
  `state = 'requested', taken = false, key_slot = NULL, blocked = false, due = ${postponed('due')},
   waits_since = ${postponed('waits_since')}, not_before = ${postponed('not_before')},
   updated_at = clock_timestamp()`,
);

const laneOf = (seek: StoredSeek) => [seek.subscriptionUid, seek.topic, seek.partition];

const FIRST_UNTAKEN = `${IN_LANE} AND state = 'requested' AND NOT taken
  ORDER BY "offset" FETCH FIRST ${FIRST_MANUAL_RETRIES} ROWS WITH TIES`;
const TAKE_FIRST = taking(`ARRAY(${FIRST_UNTAKEN})`);

/**
 * The events of dead letters are delivered again, so their rows make way: see replayed-letters.ts.
 * The OFFSET makes Postgres use the only index that skips the rows that were set aside earlier.
 */
const SET_ASIDE = changePart(
  `SELECT id FROM (
     SELECT id, state FROM pending_records WHERE subscription_uid = $1 AND topic_id = $2
       AND partition = $3 AND "offset" >= $4 ORDER BY "offset" OFFSET 0) AS e
   WHERE state = 'dead'`,
  'false',
  'topic_id = $5',
);

/** Where a user wants a subscription to continue. */
interface WantedSeek {
  readonly topic: string;
  readonly topicId: string;
  readonly offsets: PartitionOffsets;
  readonly leaderEpochs?: LeaderEpochs;
  readonly filterRevision: number;
}

/** Stores requested seeks. The partitions' owners carry them out. */
export class SeekStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Requests a seek. It replaces earlier seeks that have not been carried out yet, whose operations
   * then finish together with the new operation. If the operation's id already exists, nothing
   * changes.
   * @returns undefined if the subscription was deleted
   */
  async ask(operation: NewOperation, seek: WantedSeek): Promise<OperationState | undefined> {
    const partitions = Object.keys(seek.offsets).map(Number);
    return runOnce(this.dataSource, operation, async (manager) => {
      await manager.query(
        `INSERT INTO seeks
           (subscription_uid, operation_ids, topic, topic_id, filter_revision, partition, "offset",
             leader_epoch)
         SELECT $1::uuid, ARRAY[$2::text], $3, $4, $5::int, partition, "offset", leader_epoch
         FROM unnest($6::int[], $7::bigint[], $8::int[]) AS p (partition, "offset", leader_epoch)
         ORDER BY partition
         ON CONFLICT (subscription_uid, partition, topic) DO UPDATE
         SET topic_id = excluded.topic_id, "offset" = excluded."offset",
           filter_revision = excluded.filter_revision, number = excluded.number,
           requested_at = excluded.requested_at, leader_epoch = excluded.leader_epoch, kept_until = NULL,
           handled = NULL,
           operation_ids = seeks.operation_ids || excluded.operation_ids`,
        [
          operation.subscriptionUid,
          operation.id,
          seek.topic,
          seek.topicId,
          seek.filterRevision,
          partitions,
          Object.values(seek.offsets),
          partitions.map((partition) => seek.leaderEpochs?.[partition] ?? null),
        ],
      );
      return partitions.length;
    });
  }
}
