import type { DataSource, EntityManager } from 'typeorm';

import type { OperationState } from '#kafka/contracts/delivery-shapes.js';
import type { LeaderEpochs, PartitionOffsets } from '#kafka/contracts/subscriptions.contracts.js';
import type { OperationStep } from '#shared/subscriptions/domain/operation.js';
import { keepSubscriptions } from '#shared/subscriptions/persistence/deleted-subscriptions.js';
import {
  OFFSET_COLUMNS,
  recordOffsets,
  recordSeek,
  type SubscriptionOffset,
} from '#shared/subscriptions/persistence/offset-history.js';
import {
  runOnce,
  stepOperations,
  type NewOperation,
} from '#shared/subscriptions/persistence/operations.js';
import type { LaneMove, PartitionName, StoredSeek } from '../core/checkpoint.js';
import { setAsideBy, stateIn } from '../core/stored-states.js';
import { lastingEnds, restoreEnds } from './early-ends.js';
import { namesOf } from './floors.js';
import { storeLanes } from './lanes.js';
import { stepsOf, type EndedRetry } from './requested-retries.js';

const ENDED_AT_ONCE = 1_000;
/** A transaction ends this many parts of `delayed` rows, because all checkpoints wait for it. */
const DELAYED_PARTS = 10;

/** An operation's progress by one failure. */
export const failedStep = (operationId: string): OperationStep => ({
  operationId,
  delivered: 0,
  failed: 1,
});

/** Requested seeks in these partitions. */
export async function requestedSeeks(
  manager: EntityManager,
  partitions: readonly PartitionName[],
): Promise<readonly StoredSeek[]> {
  return manager.query<StoredSeek[]>(
    `SELECT subscription_uid AS "subscriptionUid", topic, partition, topic_id AS "topicId",
       "offset"::float8 AS "offset", filter_revision AS "filterRevision", number::float8 AS number,
       leader_epoch AS "leaderEpoch"
     FROM seeks JOIN unnest($1::text[], $2::int[]) AS p (topic, partition) USING (topic, partition)
     ORDER BY number`,
    namesOf(partitions),
  );
}

/**
 * Carries out a seek.
 * @returns false if a newer seek or a newer owner has replaced it, or if `delayed` rows remain
 */
export async function moveLane(manager: EntityManager, move: LaneMove): Promise<boolean> {
  await keepSubscriptions(manager);
  if (!(await isOwner(manager, move))) return false;
  if (!(await endDelayed(manager, move.seek))) return false;
  const operationIds = await takeSeek(manager, move);
  if (operationIds === undefined) return false;
  const lasting = await lastingEnds(manager, move.seek);
  await keepSuccesses(manager, move);
  await storeLanes(manager, [{ ...move.seek, lanes: [move.row] }]);
  await setDeadLettersAside(manager, move.seek);
  const ended = await endWaiting(manager, move.seek, await purgedBy(manager, operationIds));
  await restoreEnds(manager, lasting);
  const moved = operationIds.map((operationId) => ({ operationId, delivered: 1, failed: 0 }));
  await stepOperations(manager, [...ended, ...moved]);
  return true;
}

/** A settled event has succeeded, unless it still has a row that waits or is dead. */
async function keepSuccesses(manager: EntityManager, { seek, passed }: LaneMove): Promise<void> {
  const [{ unfinished, done }] = await manager.query<[Record<'unfinished' | 'done', number[]>]>(
    `SELECT coalesce(json_agg("offset") FILTER (WHERE state <> 'done'), '[]') AS unfinished,
       coalesce(json_agg("offset") FILTER (WHERE state = 'done'), '[]') AS done
     FROM pending_records WHERE subscription_uid = $1 AND topic_id = $2 AND partition = $3`,
    [seek.subscriptionUid, seek.topicId, seek.partition],
  );
  await recordSeek(manager, seek, { ...passed, except: [...passed.except, ...unfinished] }, done);
}

/** Locks the floor, like a checkpoint does. */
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

/** @returns the operations that wait for the seek; undefined: a newer one has replaced it */
async function takeSeek(
  manager: EntityManager,
  { seek }: LaneMove,
): Promise<readonly string[] | undefined> {
  const [[taken]] = await manager.query<[{ ids: string[] }[], number]>(
    `DELETE FROM seeks WHERE subscription_uid = $1 AND partition = $2 AND number = $3
     RETURNING operation_ids AS ids`,
    [seek.subscriptionUid, seek.partition, seek.number],
  );
  return taken?.ids;
}

/** The operations that started before a purge among the given ones, and still run. */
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
 * Dead letters stay, but their events are delivered again and may become dead letters again. So the
 * present ones get another topic id, like those of a former incarnation.
 */
async function setDeadLettersAside(manager: EntityManager, seek: StoredSeek): Promise<void> {
  await manager.query(
    `UPDATE pending_records SET topic_id = $5
     WHERE subscription_uid = $1 AND topic_id = $2 AND partition = $3 AND "offset" >= $4
       AND state = 'dead'`,
    [seek.subscriptionUid, seek.topicId, seek.partition, seek.offset, setAsideBy(seek)],
  );
}

/**
 * Ends waiting events and their requested retries. It deletes in parts, so no statement reaches its
 * time limit, even with large events.
 * @param purged redriven and resent events stay, except those of these operations
 * @returns the progress of the events' operations
 */
async function endWaiting(
  manager: EntityManager,
  { subscriptionUid, topic, partition }: StoredSeek,
  purged: readonly string[],
): Promise<readonly OperationStep[]> {
  const steps: OperationStep[] = [];
  for (;;) {
    const parameters = [subscriptionUid, topic, partition, purged];
    const [{ operationIds, retries }] = await manager.query<[EndedPart]>(END_WAITING, parameters);
    steps.push(...operationIds.filter((id) => id !== null).map(failedStep), ...stepsOf(retries));
    if (operationIds.length < ENDED_AT_ONCE) return steps;
  }
}

/**
 * Ends `delayed` rows. Their end may be stored before the move: every seek ends them, and the
 * requested one stays until it, or a newer one, is carried out.
 * @returns whether none remain
 */
async function endDelayed(
  manager: EntityManager,
  { subscriptionUid, topic, partition }: StoredSeek,
): Promise<boolean> {
  for (let part = 0; part < DELAYED_PARTS; part += 1) {
    const parameters = [subscriptionUid, topic, partition];
    const [{ operationIds, retries, offsets }] = await manager.query<[EndedPart]>(
      END_DELAYED,
      parameters,
    );
    await recordOffsets(manager, 'skipped', offsets);
    await stepOperations(manager, stepsOf(retries));
    if (operationIds.length < ENDED_AT_ONCE) return true;
  }
  return false;
}

interface EndedPart {
  /** One for each ended event. */
  readonly operationIds: readonly (string | null)[];
  readonly retries: readonly EndedRetry[];
  readonly offsets: readonly SubscriptionOffset[];
}

const endPart = (condition: string): string => `
  WITH ended AS (
    DELETE FROM pending_records WHERE id IN (
      SELECT id FROM pending_records
      WHERE subscription_uid = $1 AND topic = $2 AND partition = $3
        AND ${condition} LIMIT ${ENDED_AT_ONCE})
    RETURNING subscription_uid, topic_id, partition, "offset", operation_id
  ), retries AS (
    DELETE FROM requested_retries r USING ended e
    WHERE r.subscription_uid = e.subscription_uid AND r.topic_id = e.topic_id
      AND r.partition = e.partition AND r."offset" = e."offset"
    RETURNING r.operation_id AS "operationId", r."offset", false AS delivered
  )
  SELECT ARRAY(SELECT operation_id FROM ended) AS "operationIds",
    (SELECT coalesce(json_agg(o), '[]') FROM (SELECT ${OFFSET_COLUMNS} FROM ended e) o) AS offsets,
    (SELECT coalesce(json_agg(retries), '[]') FROM retries) AS retries`;

const END_WAITING = endPart(`${stateIn('loaded')}
  AND (operation_id IS NULL OR operation_id = ANY ($4))`);
const END_DELAYED = endPart(`state = 'delayed'
  AND EXISTS (SELECT FROM seeks s WHERE (s.subscription_uid, s.topic, s.partition) = ($1, $2, $3))`);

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
   * Replaces earlier seeks that are not carried out yet. Their operations end with this one. If the
   * operation's id exists, nothing changes.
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
           requested_at = excluded.requested_at, leader_epoch = excluded.leader_epoch,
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
