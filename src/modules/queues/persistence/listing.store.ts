import type { DataSource } from 'typeorm';

import { FAILED } from '#engine/persistence/delayed.store.js';
import { BLOCK } from '#engine/persistence/early-ends.js';
import { findKeptEvent } from '#engine/persistence/find-kept-event.js';
import { keptRecords } from '#engine/persistence/kept-records.js';
import { FOLLOW_INDEXES } from '#engine/persistence/plans.js';
import type { ChosenEvent } from '#model/deliveries/delivery-shapes.js';
import type { ListQuestion, ListState } from '#model/deliveries/lease-shapes.js';
import { isNewestFirst } from '../domain/job-list.js';
import type { KnownJob } from '../leasing/core/lane-listing.js';

/**
 * If fewer rows than this can match, a list sorts them itself instead of using an index's order.
 */
const FEW = 2_000;

/**
 * SQL: up to `FEW` of the `deferred` rows of the queue $1 that are due by the time $2 (`<=`), or
 * after it (`>`). It uses the index of due times.
 */
const side = (due: '<=' | '>'): string => `
  SELECT first.* FROM unnest('{false,true}'::boolean[]) AS wanted, LATERAL (
    SELECT * FROM pending_records WHERE subscription_uid = $1 AND state = 'deferred'
      AND blocked = wanted AND due ${due} $2 ORDER BY due LIMIT ${FEW}) AS first LIMIT ${FEW}`;

/**
 * Where a list finds rows. `rows` is SQL for a table with a WHERE clause. `order` is the expression
 * that comes before the offset in the index to use.
 */
interface Source {
  readonly rows: string;
  readonly order?: string;
}

const stored = (condition: string, order?: string): Source => ({
  rows: `pending_records WHERE subscription_uid = $1 AND ${condition}`,
  order,
});

/**
 * The sources for `deferred` rows that are due, or not yet due. If there are only a few, they come
 * from `side`, because a scan by offset might have to skip a million others to find them. Otherwise
 * they are read by offset. The BETWEEN ensures that only `pending_records_listed` provides that
 * order, whatever the statistics say (docs/design/engine.md#statements-and-statistics).
 */
const deferred = (failed: boolean, due: '<=' | '>'): Source[] => [
  { rows: `side WHERE ${FAILED} = ${failed} AND (SELECT count(*) FROM side) < ${FEW}` },
  stored(
    `state = 'deferred' AND ${FAILED} BETWEEN ${failed} AND ${failed} AND due ${due} $2
    AND (SELECT count(*) FROM side) = ${FEW}`,
    FAILED,
  ),
];

/**
 * The sources for waiting jobs that are in their owner's memory. The owner reports these itself,
 * but it may have loaded a `deferred` row after it answered.
 */
const loaded = (condition: string): Source[] =>
  ['active', 'queued'].map((state) =>
    stored(`state = '${state}' AND lease IS NULL AND ${condition}`),
  );

/** Where each list finds its rows. For each `stored` source, an index has them in offset order. */
const SOURCES: Partial<Record<ListState, readonly Source[]>> = {
  waiting: [
    ...deferred(false, '<='),
    ...deferred(true, '<='),
    stored(`state = 'requested' AND lease IS NULL`),
    ...loaded(`coalesce(due <= $2, true)`),
  ],
  delayed: [...deferred(false, '>'), ...loaded(`due > $2 AND NOT ${FAILED}`)],
  retrying: [...deferred(true, '>'), ...loaded(`due > $2 AND ${FAILED}`)],
  dead: [stored(`state = 'dead'`)],
  completed: [stored(`state = 'done'`)],
  all: ['dead', 'requested', 'active', 'queued', 'deferred'].map((state) =>
    stored(`state = '${state}' AND record_headers IS NOT NULL`),
  ),
};

/** The states of the rows that can be in a list of a failure group. */
function failedStates(list: ListState): string[] {
  if (list === 'all') return ['active', 'deferred', 'dead'];
  if (list === 'dead') return ['dead'];
  return isNewestFirst(list) ? [] : ['active', 'deferred'];
}

/**
 * SQL: up to `FEW` rows of the failure group $5. As in `deferred`, a scan by offset might have to
 * skip a million other rows to find a small group. The test of $2 is there only because Postgres
 * needs a type for that parameter, which only other lists use.
 */
const GROUP = `SELECT * FROM pending_records WHERE subscription_uid = $1 AND failure_group = $5
  AND $2::timestamptz IS NOT NULL ORDER BY dead_at LIMIT ${FEW}`;

const grouped = (state: string): Source[] => [
  { rows: `side WHERE state = '${state}' AND (SELECT count(*) FROM side) < ${FEW}` },
  stored(`state = '${state}' AND failure_group = $5 AND (SELECT count(*) FROM side) = ${FEW}`),
];

/** SQL: the newest jobs that were cancelled, or if $5 is false, that were superseded. */
const EARLY_ENDS = `
  SELECT e.*, false AS "rowHasRecord"
  FROM unnest($3::bigint[]) WITH ORDINALITY AS asked (last, place), LATERAL (
    SELECT partition, topic_id AS "topicId", key::float8 AS "offset"
    FROM early_ends x, jsonb_each_text(causes)
    WHERE subscription_uid = $1 AND topic_id = $2 AND partition = place::int - 1
      AND block <= last / ${BLOCK} AND key::bigint < last AND (value = 'cancelled') = $5
      AND NOT EXISTS (SELECT FROM early_ends y
        WHERE (y.subscription_uid, y.topic_id, y.partition, y.block) = ($1, $2, x.partition, x.block)
          AND y.seek > x.seek AND y.causes ? key)
    ORDER BY block DESC FETCH FIRST $4 ROWS WITH TIES) AS e`;

type Row = KnownJob & { readonly partition: number };

/** Reads the rows that lists and lookups of a queue's jobs need. */
export class ListingStore {
  constructor(private readonly dataSource: DataSource) {}

  /**
   * Returns at least the first `count` matching rows of each partition, in no particular order.
   * Running jobs are not listed from here, because the partitions' owners know all leases.
   */
  async rows(
    uid: string,
    { state, after, count }: ListQuestion,
    { now, topicId, group }: { now: Date; topicId: string; group?: string },
  ): Promise<Row[]> {
    if (!group && (state === 'cancelled' || state === 'skipped'))
      return this.byIndexes(EARLY_ENDS, [uid, topicId, after, count, state === 'cancelled']);
    const sources = group ? failedStates(state).flatMap(grouped) : (SOURCES[state] ?? []);
    if (sources.length === 0) return [];
    const [beyond, direction] = isNewestFirst(state) ? ['<', 'DESC'] : ['>', 'ASC'];
    const parts = sources.map(
      ({ rows, order }) => `(SELECT * FROM ${rows}
        AND partition = place::int - 1 AND "offset" ${beyond} last
        ORDER BY ${order ? `${order}, ` : ''}"offset" ${direction} FETCH FIRST $4 ROWS WITH TIES)`,
    );
    return this.byIndexes(
      `WITH side AS MATERIALIZED (${group ? GROUP : side(state === 'waiting' ? '<=' : '>')})
       SELECT partition, topic_id AS "topicId", "offset"::float8,
         record_headers IS NOT NULL AS "rowHasRecord",
         CASE WHEN state = 'dead' THEN debug ELSE ended_lease -> 'id' END AS debug,
         CASE WHEN state = 'dead' THEN json_build_object('deadLetterId', id::text, 'error', error,
           'attempts', attempts, 'startedAt', round(extract(epoch FROM first_delivered_at) * 1000),
           'finishedAt', round(extract(epoch FROM dead_at) * 1000)) END AS letter
       FROM unnest($3::bigint[]) WITH ORDINALITY AS asked (last, place),
         LATERAL (${parts.join(' UNION ALL ')}) AS e`,
      [uid, now, after, count, ...(group ? [group] : [])],
    );
  }

  /** See `findKeptEvent`. */
  keptJob(uid: string, by: string | ChosenEvent) {
    return findKeptEvent(this.dataSource.manager, uid, by);
  }

  /** Whether the log still has a job of the queue that was superseded or cancelled. */
  async hasEarlyEnds(uid: string): Promise<boolean> {
    const sql = 'SELECT FROM early_ends WHERE subscription_uid = $1 ORDER BY topic_id LIMIT 1';
    return (await this.dataSource.query<unknown[]>(sql, [uid])).length > 0;
  }

  /** See `keptRecords`. */
  records(subscriptionUid: string, partition: number, jobs: readonly KnownJob[], maxBytes: number) {
    const names = jobs.map((each) => ({ ...each, subscriptionUid, partition }));
    return keptRecords(this.dataSource.manager, names, maxBytes);
  }

  /** The offset to which the newest seek has moved the queue, by partition. */
  async soughtOffsets(uid: string, topicId: string): Promise<ReadonlyMap<number, number>> {
    const rows = await this.dataSource.query<{ partition: number; sought: number }[]>(
      `SELECT partition, sought_offset::float8 AS sought FROM offset_history
       WHERE subscription_uid = $1 AND topic_id = $2 AND sought_offset IS NOT NULL`,
      [uid, topicId],
    );
    return new Map(rows.map(({ partition, sought }) => [partition, sought]));
  }

  private byIndexes(sql: string, parameters: unknown[]): Promise<Row[]> {
    return this.dataSource.transaction(async (manager) => {
      await manager.query(FOLLOW_INDEXES);
      return manager.query(sql, parameters);
    });
  }
}
