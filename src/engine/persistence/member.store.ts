import type { DataSource } from 'typeorm';

import {
  OF_KNOWN_SUBSCRIPTION,
  withSubscriptionsKept,
} from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { isRecent } from '#lib/database/deadlines.js';
import { prepared } from '#lib/database/session.js';
import type { MemberReport } from '#model/deliveries/member-shapes.js';
import type { StoredProgress } from '../core/checkpoint.js';
import { WAITS_IN_MEMORY } from '../core/stored-states.js';
import { lanePositions } from './lane-positions.js';
import { HAS_MEMBER } from './lane-tables.js';
import { unpackOffsets } from './packed-offsets.js';
import { ROWS_OF_KEY } from './pending-records.js';
import { filter, FOLLOW_INDEXES, lanesAt } from './plans.js';

/** With more keys than this in `deferred` rows, a progress ends at the first such row. */
export const MOST_DELAYED_KEYS = 5_000;
/** A member's row is written this often. It counts for three times as long: see `HAS_MEMBER`. */
const RENEW_SECONDS = 5;

/** So many of the highest cancelled and dead jobs are compared with what the lane has passed. */
const MOST_ENDED = 1_000;

const COUNTS = `topic_id = l.topic_id AND operation_id IS NULL`;

/** SQL: the lowest `deferred` row of the lane `l`, from the two halves of the index for lists. */
const LOWEST_DELAYED = `least(${['true', 'false'].map(
  (hasFailed) => `(SELECT "offset" FROM pending_records
    WHERE subscription_uid = $1 AND partition = l.partition AND state = 'deferred'
      AND (attempts > 0 OR error IS NOT NULL) = ${hasFailed} AND ${filter(COUNTS)}
    ORDER BY "offset" LIMIT 1)`,
)})`;

/** SQL: one floor by its key. A plan from a time with few topics would otherwise read all floors. */
const ASKED_FLOOR = `(
  SELECT * FROM partition_floors WHERE topic = $2 AND partition = asked.partition OFFSET 0)`;

/**
 * A key can have a million `deferred` rows, so this reads only its first. If that is blocked, the key
 * has an earlier row in memory, or a manual retry. `heads` has those too.
 */
const PROGRESS = `
  WITH unblocked AS MATERIALIZED (
    SELECT partition, topic_id, "offset", order_key, operation_id, false AS is_leased, true AS is_troubled
    FROM pending_records
    WHERE subscription_uid = $1 AND state = 'deferred' AND NOT blocked
    ORDER BY due LIMIT ${MOST_DELAYED_KEYS})
  SELECT asked.partition, l.topic_id AS "topicId", coalesce(l.seek, 0)::float8 AS epoch, group_partitions.epoch::float8 AS "knownEpoch",
    EXISTS (SELECT FROM seeks WHERE subscription_uid = $1 AND partition = asked.partition) AS "isSeeking",
    coalesce(${isRecent('seen_at', RENEW_SECONDS)}, false) AS "isSeen",
    coalesce(${HAS_MEMBER}, false) AS "hasMember",
    l.passed::float8 AS position, l.settled_until::float8 AS until, to_json(l.unsettled) AS unsettled,
    to_json(ARRAY(SELECT "offset" FROM pending_records
      WHERE subscription_uid = $1 AND topic_id = l.topic_id AND partition = l.partition
        AND "offset" >= l.passed AND "offset" < l.settled_until ORDER BY "offset")) AS "withRows",
    least(l.overflow_from, CASE WHEN (SELECT count(*) FROM unblocked) = ${MOST_DELAYED_KEYS}
      THEN ${LOWEST_DELAYED} END)::float8 AS "unlistedFrom",
    to_json(ARRAY(SELECT "offset" FROM pending_records
      WHERE subscription_uid = $1 AND topic_id = l.topic_id AND partition = l.partition
        AND "offset" >= l.passed AND ${filter(`state IN ('dead', 'done')`)}
      ORDER BY "offset" DESC LIMIT ${MOST_ENDED})) AS ended,
    found.rows, found.leased, found.is_troubled OR EXISTS (SELECT FROM pending_records
      WHERE subscription_uid = $1 AND topic = $2 AND partition = asked.partition
        AND state = 'requested' AND NOT taken) AS "isTroubled"
  FROM (SELECT $1::uuid AS subscription_uid, unnest($3::int[]) AS partition) AS asked
  LEFT JOIN LATERAL (SELECT * FROM ${lanePositions(ASKED_FLOOR, lanesAt('asked'))} l
    WHERE subscription_uid = $1 AND partition = asked.partition OFFSET 0) AS l ON l.topic = $2
  LEFT JOIN group_partitions
    ON group_partitions.subscription_uid = $1 AND group_partitions.partition = asked.partition,
  LATERAL (
    WITH heads AS (
      SELECT topic_id, "offset", order_key, operation_id, lease IS NOT NULL AS is_leased,
        attempts > 0 OR expired_leases > 0 OR error IS NOT NULL OR operation_id IS NOT NULL
          OR lease IS NOT NULL OR due > now() AS is_troubled
      FROM pending_records
      WHERE subscription_uid = $1 AND topic = $2 AND partition = asked.partition AND ${WAITS_IN_MEMORY}
      UNION ALL SELECT topic_id, "offset", order_key, operation_id, is_leased, is_troubled FROM unblocked
      WHERE partition = asked.partition)
    SELECT (SELECT count(*)::int FROM heads WHERE is_leased) AS leased,
      EXISTS (SELECT FROM heads WHERE is_troubled) AS is_troubled,
      coalesce(json_agg(json_build_array(first, encode(order_key, 'hex'))), '[]') AS rows FROM (
      SELECT min("offset") AS first, order_key FROM heads WHERE ${COUNTS}
      GROUP BY order_key, CASE WHEN order_key IS NULL THEN "offset" END
      UNION ALL SELECT e."offset", k.order_key FROM (
        SELECT DISTINCT $1::uuid AS uid, l.partition, l.topic, order_key FROM heads WHERE NOT (${COUNTS})) AS k,
        LATERAL (${ROWS_OF_KEY} AND blocked AND ${filter(COUNTS)} ORDER BY "offset" LIMIT 1) AS e
    ) AS firsts) AS found`;

/**
 * A join of whole tables would read the floors of all topics. Each member asks every second for each
 * of its topics, and planning costs many times as much as running, so a connection plans only once.
 */
const PROGRESS_PLAN = `${FOLLOW_INDEXES}; SET LOCAL enable_hashjoin = off;
  SET LOCAL enable_mergejoin = off; SET LOCAL plan_cache_mode = force_generic_plan`;

/** What `noteMembers` has stored about a partition. */
export interface Presence {
  readonly hasMember: boolean;
  /** Whether that is so recent that it needs no renewal yet. */
  readonly isSeen: boolean;
}

interface ProgressRow extends Presence, Omit<StoredProgress, 'settled'> {
  readonly until: number | null;
  readonly unsettled: number[] | null;
  readonly withRows: number[];
  readonly ended: number[];
}

/** SQL: the number of the newest seek in the lane of the row `w`. */
const EPOCH = `coalesce((SELECT seek FROM lanes
  WHERE subscription_uid = w.subscription_uid AND partition = w.partition), 0)`;

interface Queue {
  readonly uid: string;
  readonly topic: string;
}

/** A move of one partition. See `afterMove`. */
export type WantedMove = NonNullable<MemberReport['move']> & { readonly partition: number };

/** Stores what the members of a queue's consumer group report, and reads what they need to know. */
export class MemberStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Reads these partitions in one statement, so that no job is missed between its lane's position
   * and its row.
   */
  async progress(
    { uid, topic }: Queue,
    partitions: readonly number[],
  ): Promise<(StoredProgress & Presence)[]> {
    const found = await this.dataSource.transaction(async (manager) => {
      await manager.query(PROGRESS_PLAN);
      return manager.query<ProgressRow[]>(prepared('progress', PROGRESS), [uid, topic, partitions]);
    });
    return found.map(({ until, unsettled, withRows, ended, rows, ...rest }) => {
      // The lane lists an offset until the checkpoint after the one that has stored its row.
      const hasRow = new Set(withRows);
      const listed = new Set(unpackOffsets(unsettled ?? []));
      const except = [...listed].filter((offset) => !hasRow.has(offset));
      // A member on Kafka would run such a job.
      const isAhead = (offset: number): boolean => offset >= (until ?? 0) || listed.has(offset);
      return {
        ...rest,
        isTroubled: rest.isTroubled || ended.some(isAhead),
        settled: until === null ? null : { until, except },
        rows: rows.map(([offset, key]) => [
          offset,
          key && Buffer.from(key, 'hex').toString('latin1'),
        ]),
      };
    });
  }

  /**
   * Notes that the partitions with an `epoch` or with `follows` have a member, and the others none.
   * An outdated epoch changes nothing.
   */
  async noteMembers({ uid }: Queue, reports: readonly MemberReport[]): Promise<void> {
    await withSubscriptionsKept(this.dataSource, async (manager) => {
      await manager.query(
        `WITH w AS (SELECT $1::uuid AS subscription_uid, *
             FROM unnest($2::int[], $3::bigint[], $4::boolean[]) AS given (partition, epoch, follows)),
           without_epoch AS (UPDATE group_partitions g
             SET seen_at = CASE WHEN follows THEN clock_timestamp() END FROM w
             WHERE (g.subscription_uid, g.partition) = (w.subscription_uid, w.partition) AND w.epoch IS NULL)
         INSERT INTO group_partitions AS g SELECT subscription_uid, partition, epoch, clock_timestamp() FROM w
         WHERE epoch = ${EPOCH} AND ${OF_KNOWN_SUBSCRIPTION} ORDER BY partition
         ON CONFLICT (subscription_uid, partition) DO UPDATE
         SET epoch = greatest(g.epoch, excluded.epoch), seen_at = excluded.seen_at`,
        [uid, ...columnsOf(reports, 'partition', 'epoch', 'follows')],
      );
    });
  }

  /**
   * Asks the partitions' owners for moves. A move is dropped if its partition has another epoch by
   * now, or is about to get one. So a request that arrives late does no harm.
   * @returns the partitions whose moves will be carried out
   */
  async askToMove(
    queue: Queue & { readonly topicId: string; readonly filterRevision: number },
    moves: readonly WantedMove[],
  ): Promise<number[]> {
    const { uid, topic, topicId, filterRevision } = queue;
    return withSubscriptionsKept(this.dataSource, async (manager) => {
      const added = await manager.query<{ partition: number }[]>(
        `INSERT INTO seeks
           (subscription_uid, topic, topic_id, filter_revision, operation_ids, partition, "offset", kept_until,
             handled)
         SELECT subscription_uid, $2, $3, $4, '{}', partition, "offset", coalesce(until, ${Number.MAX_SAFE_INTEGER}),
           handled
         FROM (SELECT $1::uuid AS subscription_uid, *
           FROM unnest($5::int[], $6::bigint[], $7::bigint[], $8::json[])
             AS given (partition, "offset", until, handled)) AS w
         WHERE ${OF_KNOWN_SUBSCRIPTION} ORDER BY partition ON CONFLICT DO NOTHING RETURNING partition`,
        [
          uid,
          topic,
          topicId,
          filterRevision,
          ...columnsOf(moves, 'partition', 'offset', 'until'),
          moves.map(({ handled }) => handled && JSON.stringify(handled)),
        ],
      );
      // Only now is the epoch certain, because the new rows keep other seeks out.
      const asked = new Set(added.map(({ partition }) => partition));
      const stored = moves.filter(({ partition }) => asked.has(partition));
      const [dropped] = await manager.query<[{ partition: number }[]]>(
        `DELETE FROM seeks WHERE subscription_uid = $1 AND partition IN (
           SELECT partition FROM (SELECT $1::uuid AS subscription_uid, *
             FROM unnest($2::int[], $3::bigint[]) AS given (partition, epoch)) AS w
           WHERE epoch <> ${EPOCH}) RETURNING partition`,
        [uid, ...columnsOf(stored, 'partition', 'epoch')],
      );
      for (const { partition } of dropped) asked.delete(partition);
      return [...asked];
    });
  }
}
