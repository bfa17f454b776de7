import type { DataSource } from 'typeorm';

import type { ListQuestion, ListState } from '#kafka/contracts/lease-shapes.js';
import { FAILED } from '#shared/delivery/persistence/delayed.store.js';
import { keptRecords } from '#shared/delivery/persistence/kept-records.js';
import { postponed } from '#shared/delivery/persistence/pending-records.js';
import { FOLLOW_INDEXES } from '#shared/delivery/persistence/plans.js';
import { isNewestFirst } from '../domain/listed-message.js';
import type { KnownMessage } from '../leasing/core/lane-listing.js';

/** A list sorts fewer `delayed` rows than this by itself. */
const FEW = 2_000;

/** The first `delayed` rows of the queue $1 on one side of the time $2, by the index of due times. */
const side = (due: '<=' | '>'): string => `
  SELECT first.* FROM unnest('{false,true}'::boolean[]) AS wanted, LATERAL (
    SELECT * FROM pending_records WHERE subscription_uid = $1 AND state = 'delayed'
      AND blocked = wanted AND due ${due} $2 ORDER BY due LIMIT ${FEW}) AS first LIMIT ${FEW}`;

/** SQL: a table with a WHERE clause, and what its index has before the offset. */
interface Source {
  readonly rows: string;
  readonly order?: string;
}

const stored = (condition: string, order?: string): Source => ({
  rows: `pending_records WHERE subscription_uid = $1 AND ${condition}`,
  order,
});

/**
 * In the order of offsets, a few rows may lie behind a million on the other side of the time. With
 * BETWEEN, only `pending_records_listed` has the order, whatever the statistics say (ADR 288).
 */
const deferred = (failed: boolean, due: '<=' | '>'): Source[] => [
  { rows: `side WHERE ${FAILED} = ${failed} AND (SELECT count(*) FROM side) < ${FEW}` },
  stored(
    `state = 'delayed' AND ${FAILED} BETWEEN ${failed} AND ${failed} AND due ${due} $2
    AND (SELECT count(*) FROM side) = ${FEW}`,
    FAILED,
  ),
];

/** The owner may have recalled a row since it has answered. */
const loaded = (condition: string): Source[] =>
  ['retry', 'parked'].map((state) =>
    stored(`state = '${state}' AND lease IS NULL AND ${condition}`),
  );

/** The rows of each list. An index has those of each stored source in the order of their offsets. */
const SOURCES: Record<Exclude<ListState, 'running'>, readonly Source[]> = {
  waiting: [
    ...deferred(false, '<='),
    ...deferred(true, '<='),
    stored(`state = 'redrive' AND lease IS NULL`),
    ...loaded(`coalesce(due <= $2, true)`),
  ],
  delayed: [...deferred(false, '>'), ...loaded(`due > $2 AND NOT ${FAILED}`)],
  retrying: [...deferred(true, '>'), ...loaded(`due > $2 AND ${FAILED}`)],
  dead: [stored(`state = 'dead'`)],
  finished: [stored(`state = 'done'`)],
};

/** Reads the pending records for the lists of a queue's messages. */
export class ListingStore {
  constructor(private readonly dataSource: DataSource) {}

  /** At least the first `count` rows of each partition, in no order. Owners know all leases. */
  async rows(uid: string, { state, after, count }: ListQuestion, now: Date) {
    if (state === 'running') return [];
    const [beyond, direction] = isNewestFirst(state) ? ['<', 'DESC'] : ['>', 'ASC'];
    const parts = SOURCES[state].map(
      ({ rows, order }) => `(SELECT * FROM ${rows}
        AND partition = place::int - 1 AND "offset" ${beyond} last
        ORDER BY ${order ? `${order}, ` : ''}"offset" ${direction} FETCH FIRST $4 ROWS WITH TIES)`,
    );
    return this.byIndexes<KnownMessage & { partition: number }>(
      `WITH side AS MATERIALIZED (${side(state === 'waiting' ? '<=' : '>')})
       SELECT partition, topic_id AS "topicId", "offset"::float8, id::text AS "rowId", attempts, error,
         record_headers IS NOT NULL AS "rowHasRecord", blocked AS "isBlocked",
         round(extract(epoch FROM coalesce(${postponed('due')}, $2)) * 1000)::float8 AS due,
         CASE WHEN state = 'dead' THEN debug ELSE ended_lease -> 'id' END AS debug
       FROM unnest($3::bigint[]) WITH ORDINALITY AS asked (last, place),
         LATERAL (${parts.join(' UNION ALL ')}) AS e`,
      [uid, now, after, count],
    );
  }

  /** See `keptRecords`. */
  records(subscriptionUid: string, partition: number, messages: readonly KnownMessage[]) {
    const names = messages.map((each) => ({ ...each, subscriptionUid }));
    return keptRecords(this.dataSource.manager, partition, names);
  }

  /** By partition: where the newest seek has put the queue. */
  async soughtOffsets(uid: string, topicId: string): Promise<ReadonlyMap<number, number>> {
    const rows = await this.dataSource.query<{ partition: number; sought: number }[]>(
      `SELECT partition, sought_offset::float8 AS sought FROM offset_history
       WHERE subscription_uid = $1 AND topic_id = $2 AND sought_offset IS NOT NULL`,
      [uid, topicId],
    );
    return new Map(rows.map(({ partition, sought }) => [partition, sought]));
  }

  private byIndexes<Row>(sql: string, parameters: unknown[]): Promise<Row[]> {
    return this.dataSource.transaction(async (manager) => {
      await manager.query(FOLLOW_INDEXES);
      return manager.query(sql, parameters);
    });
  }
}
