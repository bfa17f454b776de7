import type { DataSource } from 'typeorm';

import { subscriptionsIn } from '#engine/persistence/lane-tables.js';
import { addRanges } from '#engine/persistence/outcomes.js';
import { columnsOf } from '#lib/database/columns-of.js';
import { mayHaveRows } from '#lib/database/row-probe.js';

const PAGE = { rows: 1_000, bytes: 512 * 1024 };
/** The stats stop counting after so many rows. */
const COUNTED_ROWS = 100_000;

/** Outcomes of one tenant and partition, with a line of JSON for each. */
export interface OutcomeRow {
  readonly id: string;
  readonly partition: number;
  readonly lines: string;
}

/** The part of a row that could not be published. */
export interface UnsentPart {
  readonly id: string;
  readonly lines: string;
  readonly count: number;
  readonly error: string;
  /** Whether these outcomes were refused for good. Later ones are then published ahead of them. */
  readonly isRefused: boolean;
}

/**
 * The partitions whose outcomes a process publishes, out of `of` partitions. An earlier topic of
 * the same name may have had more, so a row's partition is taken modulo `of`.
 */
export interface Share {
  readonly partitions: readonly number[];
  readonly of: number;
}

/**
 * Reads and deletes unpublished outcomes: the events for a queue's `outcomeTopic` that say how a
 * job has ended. Checkpoints and seeks write them.
 */
export class OutcomeStore {
  constructor(private readonly dataSource: DataSource) {}

  /** The queues that have outcomes, and the highest id of all rows at that moment. */
  async queues(): Promise<readonly { readonly uid: string; readonly lastId: string }[]> {
    if (!(await mayHaveRows(this.dataSource, 'outcomes'))) return [];
    return this.dataSource.query(
      `SELECT uid, (SELECT max(id) FROM outcomes) AS "lastId" FROM (${subscriptionsIn('outcomes')}) AS q`,
    );
  }

  /** Stores an outcome for each new or grown gap (a range of lost events) of these queues. */
  async addGaps(uids: readonly string[]): Promise<void> {
    if (uids.length === 0 || !(await mayHaveRows(this.dataSource, 'gaps'))) return;
    await this.dataSource.query(
      `WITH found AS (
         UPDATE gaps SET has_outcome = true WHERE id IN (
           SELECT id FROM gaps WHERE subscription_uid = ANY ($1) AND NOT has_outcome
             AND reason <> 'withheld' FOR UPDATE SKIP LOCKED)
         RETURNING *) ${addRanges('found')}`,
      [uids],
    );
  }

  /**
   * Reads a page of the oldest rows that were never refused. With `refused`, it reads the refused
   * rows whose last try was longest ago.
   */
  page(uid: string, { partitions, of }: Share, refused: boolean): Promise<readonly OutcomeRow[]> {
    return this.dataSource.query(
      `SELECT id, partition, lines FROM (
         SELECT *, sum(octet_length(lines)) OVER (ORDER BY refused_at, id) AS bytes FROM outcomes
         WHERE subscription_uid = $1 AND partition % $2 = ANY ($3)
           AND refused_at ${refused ? '>' : '='} '-infinity'
         ORDER BY refused_at, id LIMIT ${PAGE.rows}) AS first
       WHERE bytes - octet_length(lines) < ${PAGE.bytes} ORDER BY id`,
      [uid, of, partitions],
    );
  }

  /** Deletes the rows of a page, except for their unsent parts. */
  async finish(rows: readonly OutcomeRow[], unsent: readonly UnsentPart[]): Promise<void> {
    await this.dataSource.query(
      `WITH sent AS (DELETE FROM outcomes WHERE id = ANY ($6) AND id <> ALL ($1::bigint[]))
       UPDATE outcomes o SET error = u.error, count = least(u.count, o.count),
         lines = CASE WHEN u.count < o.count THEN u.lines ELSE o.lines END,
         refused_at = CASE WHEN refused THEN now() ELSE refused_at END
       FROM unnest($1, $2::text[], $3::int[], $4::text[], $5::bool[]) AS u (id, lines, count, error, refused)
       WHERE o.id = u.id`,
      [
        ...columnsOf(unsent, 'id', 'lines', 'count', 'error', 'isRefused'),
        rows.map(({ id }) => id),
      ],
    );
  }

  /** Deletes a queue's rows up to an id. @returns how many outcomes they had */
  async discard(uid: string, lastId: string): Promise<number> {
    for (let total = 0; ;) {
      const [{ count }] = await this.dataSource.query<[{ count: number | null }]>(
        `WITH gone AS (DELETE FROM outcomes WHERE id = ANY (ARRAY(
           SELECT id FROM outcomes WHERE subscription_uid = $1 AND id <= $2
           LIMIT ${PAGE.rows} FOR UPDATE SKIP LOCKED)) RETURNING count)
         SELECT sum(count)::int AS count FROM gone`,
        [uid, lastId],
      );
      if (count === null) return total;
      total += count;
    }
  }

  /** The number of a queue's unsent outcomes. */
  async count(uid: string): Promise<number> {
    const [{ count }] = await this.dataSource.query<[{ count: number }]>(
      `SELECT coalesce(sum(count), 0)::int AS count FROM (
         SELECT count FROM outcomes WHERE subscription_uid = $1 LIMIT ${COUNTED_ROWS}) AS first`,
      [uid],
    );
    return count;
  }
}
