import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, type EntityManager } from 'typeorm';

import { TenantDirectory } from '#kits/auth/tenant-directory.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { isAhead } from '#lib/database/deadlines.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { prepared } from '#lib/database/session.js';
import {
  dueListChanges,
  type Round,
  type DueEvent,
  type DueListCounts,
  type Outcomes,
} from '../domain/round.js';
import {
  lockDueLists,
  preferIndexes,
  REMOVE,
  removeUnpublished,
  updateDueLists,
} from './due-lists.js';

/** The limits of a round. Its first event may be larger. */
const ROUND = { lists: 200, events: 4_000, bytes: 3 * 1024 * 1024 } as const;
const LARGE_ROUND_EVENTS = 500;

/**
 * Other processes leave a due list alone for this long. Afterwards they repeat its round, which is
 * safe.
 */
const LEASE_SECONDS = 5;

const NEXT = `
  SELECT topic, extract(epoch FROM due_at - now())::float8 * 1000 AS "inMs" FROM due_lists
  WHERE due_at IS NOT NULL AND topic <> ALL($1) ORDER BY due_at LIMIT 1`;

/** After it has waited for a lock, Postgres checks `due_at` again. The caller holds the lists $2. */
const LOCK_DUE = `
  SELECT list, tenant, failures FROM due_lists
  WHERE (due_at <= now() OR list = ANY($2)) AND list = ANY(ARRAY(
    SELECT list FROM (
      (SELECT list, due_at FROM due_lists WHERE topic = $1 AND due_at <= now()
        ORDER BY due_at LIMIT ${ROUND.lists})
      UNION ALL SELECT unnest($2::uuid[]), 'infinity') AS line
    ORDER BY due_at LIMIT ${ROUND.lists}))
  ORDER BY list FOR UPDATE`;

/** Takes the first event of each due list, then the second, and so on. It skips the events $3. */
const MARK = `
  WITH heads AS (
    SELECT head.*, l.due_at, l.sending @> head.seq AS marked
    FROM unnest($1::uuid[], $2::integer[]) AS share (list, events)
    JOIN due_lists l USING (list), LATERAL (
      SELECT *, row_number() OVER (ORDER BY publish_at, seq) AS turn FROM (
        SELECT * FROM unpublished_events e
        WHERE e.list = l.list AND waiting AND publish_at <= now()
          AND seq NOT IN (SELECT unnest($3::bigint[]))
        ORDER BY publish_at, seq LIMIT share.events) AS due) AS head
    WHERE l.list = ANY($1::uuid[])
  ), chosen AS MATERIALIZED (
    SELECT * FROM (
      SELECT *, sum(bytes) OVER (ORDER BY turn, due_at, list ROWS UNBOUNDED PRECEDING) - bytes AS before
      FROM heads) AS counted
    WHERE before < ${ROUND.bytes}
  ), marked AS (
    UPDATE due_lists l SET held_until = now() + interval '${LEASE_SECONDS} s',
      sending = l.sending + b.seqs
    FROM (SELECT list, range_agg(int8range(seq, seq + 1)) AS seqs FROM chosen GROUP BY list) AS b
    WHERE l.list = b.list AND l.list = ANY($1::uuid[])
  )
  SELECT seq::float8, uid, list, topic_uid AS "topicUid", schedule_uid AS "scheduleUid",
    schedule_id AS "scheduleId", attributes, data, marked AS "isRepeat",
    date_part('epoch', now() - publish_at) AS "lateSeconds"
  FROM chosen ORDER BY before`;

/**
 * Published events count too: they would keep their ids from the next owner of the tenant's id.
 * It locks rows in the same order as cancellations do. The result includes rows that a cancellation
 * removes meanwhile, because an empty result means that none is left.
 */
const FORGET_OF_TENANT = `
  WITH chosen AS (
    SELECT message_id, seq FROM scheduled_events WHERE tenant = $1 AND tenant <> '' LIMIT ${ROUND.events}
  ), forgotten AS (
    DELETE FROM scheduled_events WHERE message_id = ANY(ARRAY(SELECT message_id FROM scheduled_events
      WHERE message_id = ANY(ARRAY(SELECT message_id FROM chosen)) ORDER BY message_id FOR UPDATE))
    RETURNING seq)
  SELECT seq::float8 FROM forgotten UNION SELECT seq::float8 FROM chosen`;

const FORGET_REQUESTS_OF_TENANT = `
  WITH bytes AS (DELETE FROM daily_bytes WHERE tenant = $1)
  DELETE FROM idempotency_keys WHERE answer -> 0 ->> 'tenant' = $1`;

/** An event that is no longer marked has got its outcome from another process. */
const FAIL = `
  WITH failed AS (
    UPDATE unpublished_events e SET error = f.error
    FROM json_to_recordset($1) AS f(seq bigint, error jsonb), due_lists l
    WHERE e.seq = f.seq AND l.list = e.list AND l.sending @> e.seq RETURNING e.seq)
  SELECT seq::float8 FROM failed`;

/**
 * A due list that gets its turns, but only at its tenant's rate. A tenant must not raise an alert.
 */
const PACED = `failures = 0 AND held_until > now() - interval '1 minute'
  AND tenant IN (SELECT unnest($1::text[]))`;

/** The position of a scheduled event in its topic. */
export type PublishedAt = Readonly<Record<'seq' | 'partition' | 'offset', number>>;

/** The scheduler's counts over all topics. */
export interface Totals {
  readonly waiting: number;
  readonly failed: number;
  /** For how long the first waiting event has been due; 0: none is due. */
  readonly overdueSeconds: number;
  /** Schedules. */
  readonly active: number;
  readonly paused: number;
}

/** The dispatcher's side of the tables. */
@Injectable()
export class DueEventStore {
  constructor(
    @InjectDataSource('scheduler') private readonly dataSource: DataSource,
    private readonly tenants: TenantDirectory,
  ) {}

  /** False if no event is due within `ms`. */
  mayBeDueWithin(ms: number): Promise<boolean> {
    // With `min`, Postgres reads one entry of the index, whatever its statistics say.
    const due = `due_lists HAVING min(due_at) <= now() + interval '${ms} ms'`;
    return mayHaveRows(this.dataSource, due);
  }

  /** The topic whose turn is next, and the time until then. It reads no event. */
  async next(except: readonly string[]): Promise<{ topic: string; inMs: number } | undefined> {
    const rows = await this.dataSource.query<{ topic: string; inMs: number }[]>(
      prepared('next-due-topic', NEXT),
      [except],
    );
    return rows[0];
  }

  /**
   * Marks due events of a topic as being published. From then on, nobody can change them.
   * @param after the caller's round that is on its way; the new one continues behind it
   */
  take(topic: string, after?: Round): Promise<Round> {
    return this.dataSource.transaction(async (manager) => {
      await preferIndexes(manager);
      const lists = await manager.query<(Round['lists'][number] & { tenant: string })[]>(LOCK_DUE, [
        topic,
        after?.lists.map(({ list }) => list) ?? [],
      ]);
      if (lists.length === 0) return { topic, lists, events: [], isLarge: false };
      const share = Math.floor(ROUND.events / lists.length);
      const events = await manager.query<DueEvent[]>(MARK, [
        lists.map(({ list }) => list),
        // `ingest` would refuse more than a second's worth.
        lists.map(({ tenant }) =>
          Math.min(share, this.tenants.get(tenant)?.limits.eventsPerSecond ?? share),
        ),
        `{${after?.events.map(({ seq }) => seq).join() ?? ''}}`,
      ]);
      // A due list that the round had no room for keeps its place in the line.
      const served = new Set(events.map(({ list }) => list));
      const isTaken = ({ list }: { list: string }) =>
        (served.size === 0 && !after) || served.has(list);
      return {
        topic,
        lists: lists.filter(isTaken),
        events,
        isLarge: events.length >= LARGE_ROUND_EVENTS,
      };
    });
  }

  /**
   * Removes the published events of a round, keeps the errors of the refused ones, and gives its
   * due lists back, except those of `next`. All other events stay marked.
   * @returns the outcomes without the refusals that another process has stored
   */
  async settle(
    manager: EntityManager,
    round: Round,
    outcomes: Outcomes,
    next?: Round,
  ): Promise<Outcomes> {
    await lockDueLists(
      manager,
      round.lists.map(({ list }) => list),
    );
    const removed = await manager.query<DueListCounts[]>(REMOVE, [
      outcomes.published.map(({ seq }) => seq),
    ]);
    const stored = { ...outcomes, refused: await this.fail(manager, outcomes.refused) };
    await updateDueLists(manager, dueListChanges(round, stored, removed, next));
    return stored;
  }

  /** Records where a round's events are, for those who wait. Call it in the transaction of `settle`. */
  async savePositions(manager: EntityManager, positions: readonly PublishedAt[]): Promise<void> {
    if (positions.length === 0) return;
    await manager.query(
      `INSERT INTO published_rounds (seqs, partitions, offsets)
       SELECT array_agg(seq), array_agg(p), array_agg(o)
       FROM unnest($1::bigint[], $2::integer[], $3::bigint[]) AS g(seq, p, o) GROUP BY seq / 256`,
      columnsOf(positions, 'seq', 'partition', 'offset').map((column) => `{${column.join()}}`),
    );
  }

  /**
   * Removes some events of a deleted tenant, also those of a round that is on its way. When none is
   * left, it forgets the tenant's requests.
   * @returns how many events
   */
  async removeOfTenant(manager: EntityManager, tenant: string): Promise<number> {
    const events = await manager.query<{ seq: number }[]>(FORGET_OF_TENANT, [tenant]);
    if (events.length === 0) {
      await manager.query(FORGET_REQUESTS_OF_TENANT, [tenant]);
      return 0;
    }
    await removeUnpublished(manager, events);
    return events.length;
  }

  /** Ends the leases and pauses that a clock has set while it was ahead. @returns how many */
  async releaseAhead(): Promise<number> {
    const ahead = `due_lists WHERE ${isAhead('held_until', LEASE_SECONDS)}`;
    // `held_until` has no index, and a scan would delay the polls of all modules.
    if (!(await mayHaveRows(this.dataSource, 'due_lists'))) return 0;
    const [, released] = await this.dataSource.query<[unknown, number]>(
      `UPDATE due_lists SET held_until = NULL WHERE list = ANY(ARRAY(
         SELECT list FROM ${ahead} FOR UPDATE SKIP LOCKED))`,
    );
    return released;
  }

  /** Adds up the due lists, and counts the schedules. It reads no event. */
  async totals(): Promise<Totals> {
    const [totals] = await this.dataSource.query<[Totals]>(
      `SELECT coalesce(sum(waiting), 0)::float8 AS waiting, coalesce(sum(failed), 0)::float8 AS failed,
         greatest(date_part('epoch', now() - min(first_at) FILTER (WHERE (${PACED}) IS NOT TRUE)), 0) AS "overdueSeconds",
         (SELECT count(next_run_at)::int FROM schedules) AS active,
         (SELECT count(*)::int FROM schedules WHERE next_run_at IS NULL) AS paused FROM due_lists`,
      [this.tenants.withRateLimit()],
    );
    return totals;
  }

  private async fail(manager: EntityManager, refused: Outcomes['refused']) {
    if (refused.length === 0) return refused;
    const rows = await manager.query<{ seq: number }[]>(FAIL, [
      JSON.stringify(refused.map(({ seq, error }) => ({ seq, error }))),
    ]);
    const failed = new Set(rows.map(({ seq }) => seq));
    return refused.filter(({ seq }) => failed.has(seq));
  }
}
