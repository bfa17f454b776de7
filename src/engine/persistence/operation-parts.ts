/**
 * Splits large operations into parts. A manual retry of dead letters, or a request to retry waiting
 * events now, may concern a million pending records, and checkpoints have to wait while these are
 * changed. So the operation first lists the rows in `operation_parts`, without locking them. Any
 * process can then apply one part after another. A part begins as `counted` if a dry run has listed
 * it, and otherwise as `listed`. It becomes `started` when its operation starts.
 */
import type { DataSource, EntityManager } from 'typeorm';

import { withSubscriptionsKept } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { stepOperations, type NewOperation } from '#kits/subscriptions/persistence/operations.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { FOLLOW_INDEXES } from './plans.js';

/** The number of pending records in one part. */
const PART_ROWS = 1_000;
const LISTED_AT_ONCE = 5_000;
/**
 * An operation's next part waits while it has this many rows in `requested_retries`, because
 * partition owners read all those rows at each poll.
 */
const MOST_REQUESTED = 5_000;

const OWN = `subscription_uid = $1 AND operation_id = $2`;

/**
 * Applies an operation to the pending records of one part, which `LISTED` selects.
 * @param part the SQL parameters $1 to $4
 * @returns how many rows it changed
 */
export type ApplyPart = (
  manager: EntityManager,
  part: [subscriptionUid: string, operationId: string, ids: string, versions: string],
) => Promise<number>;

/**
 * SQL: the pending records `e` of a part, each with the `version` that it had when it was listed.
 * The OFFSET forces a lookup by id for each.
 */
export const LISTED = `unnest($3::bigint[], $4::timestamptz[]) AS listed (row_id, version),
  LATERAL (SELECT * FROM pending_records WHERE id = row_id OFFSET 0) AS e`;

/**
 * Stores the ids of the pending records that an operation will change, in chunks ("parts") that are
 * each applied in one short transaction. It does nothing if the operation already has parts or has
 * started.
 * @param state `counted` for a dry run, otherwise `listed`
 * @param sql must end with a WHERE clause, and select each row's `id`, `partition` and `offset`,
 *   and as `version` a timestamp that changes when the row changes
 * @param parameters must begin with the subscription's uid
 */
export function listParts(
  dataSource: DataSource,
  { id, subscriptionUid }: NewOperation,
  state: 'counted' | 'listed',
  sql: string,
  parameters: unknown[],
): Promise<void> {
  return dataSource.transaction(async (manager) => {
    await manager.query(`SELECT pg_advisory_xact_lock(hashtextextended($1, 0))`, [id]);
    const known = await manager.query<unknown[]>(
      `SELECT FROM operation_parts WHERE ${OWN} UNION SELECT FROM operations WHERE id = $2`,
      [subscriptionUid, id],
    );
    if (known.length > 0) return;
    const beyondPage = await manager.query<unknown[]>(
      `${sql} OFFSET ${LISTED_AT_ONCE} LIMIT 1`,
      parameters,
    );
    // A short list is found faster by its ids or its group, and then sorted.
    if (beyondPage.length > 0) await manager.query(FOLLOW_INDEXES);
    const rows = beyondPage.length > 0 ? sql : `SELECT * FROM (${sql} OFFSET 0) AS few WHERE true`;
    const listPage = listing(rows, (at) => `$${parameters.length + at}`);
    let page = { rows: LISTED_AT_ONCE, next: [0, 0, -1] };
    while (page.rows >= LISTED_AT_ONCE)
      [page] = await manager.query<[typeof page]>(listPage, [
        ...parameters,
        id,
        state,
        ...page.next,
      ]);
  });
}

/**
 * SQL: stores the parts for one page of rows. The RIGHT JOIN stores a part even if there are none.
 */
const listing = (sql: string, parameter: (at: number) => string): string => `
  WITH page AS (
    SELECT *, ${parameter(3)} + (row_number() OVER () - 1) / ${PART_ROWS} AS number FROM (
      ${sql} AND (partition, "offset") > (${parameter(4)}, ${parameter(5)})
      ORDER BY partition, "offset" FETCH FIRST ${LISTED_AT_ONCE} ROWS WITH TIES) AS chosen
  ), stored AS (
    INSERT INTO operation_parts (subscription_uid, operation_id, state, number, ids, versions)
    SELECT $1, ${parameter(1)}, ${parameter(2)}, coalesce(number, ${parameter(3)}),
      array_remove(array_agg(id), NULL), array_remove(array_agg(version), NULL)
    FROM page RIGHT JOIN (SELECT) AS one ON true GROUP BY number)
  SELECT count(*)::int AS rows, to_json(max(ARRAY[number + 1, partition, "offset"])) AS next FROM page`;

/** Counts the rows that an operation's parts list. Returns null if it has no parts. */
export async function listedRows(
  manager: EntityManager,
  { id, subscriptionUid }: NewOperation,
): Promise<number | null> {
  const [{ rows }] = await manager.query<[{ rows: number | null }]>(
    `SELECT sum(cardinality(ids))::int AS rows FROM operation_parts WHERE ${OWN}`,
    [subscriptionUid, id],
  );
  return rows;
}

/**
 * Applies an operation's first part, and makes the others available to `applyNextPart`.
 * @returns the operation's total: the listed rows, minus those of the first part that were skipped
 *   because they changed after being listed
 */
export async function startParts(
  manager: EntityManager,
  operation: NewOperation,
  apply: ApplyPart,
): Promise<number> {
  const name = [operation.subscriptionUid, operation.id] as const;
  await manager.query(`UPDATE operation_parts SET state = 'started' WHERE ${OWN}`, [...name]);
  const total = await listedRows(manager, operation);
  return total === null ? 0 : total - (await applyPart(manager, [...name, 0], apply));
}

/**
 * Applies an operation to one of its stored chunks of pending records, and deletes that chunk's
 * list.
 * @returns how many of the rows were left out, because they changed after being listed
 */
async function applyPart(
  manager: EntityManager,
  name: [subscriptionUid: string, operationId: string, number: number],
  apply: ApplyPart,
): Promise<number> {
  const [[part]] = await manager.query<[[{ ids: string; versions: string; rows: number }]]>(
    `DELETE FROM operation_parts WHERE ${OWN} AND number = $3
     RETURNING ids::text, versions::text, cardinality(ids) AS rows`,
    name,
  );
  return part.rows - (await apply(manager, [name[0], name[1], part.ids, part.versions]));
}

/**
 * The result of `applyNextPart`. `waiting` means that parts remain, but none can be applied now.
 */
export type PartOutcome = 'applied' | 'waiting' | 'none';

/**
 * Continues a large operation of this type by one part (a stored chunk of its pending records). It
 * prefers the operation that has applied the fewest parts, so that a huge one does not hold up the
 * others.
 */
export async function applyNextPart(
  dataSource: DataSource,
  type: NewOperation['type'],
  apply: ApplyPart,
): Promise<PartOutcome> {
  const started = `operation_parts WHERE state = 'started'`;
  if (!(await mayHaveRows(dataSource, started))) return 'none';
  return withSubscriptionsKept(dataSource, async (manager) => {
    const firsts = await manager.query<{ uid: string; id: string; number: number }[]>(
      `SELECT subscription_uid AS uid, operation_id AS id, min(number) AS number FROM ${started}
       GROUP BY 1, 2 HAVING (SELECT type FROM operations WHERE id = operation_id) = $1 ORDER BY 3`,
      [type],
    );
    for (const { uid, id, number } of firsts) {
      const free = await manager.query<unknown[]>(
        `SELECT FROM operation_parts WHERE ${OWN} AND number = $3
           AND (SELECT count(*) FROM requested_retries WHERE ${OWN}) < ${MOST_REQUESTED}
         FOR UPDATE SKIP LOCKED`,
        [uid, id, number],
      );
      if (free.length === 0) continue;
      const leftOut = await applyPart(manager, [uid, id, number], apply);
      await manager.query(`UPDATE operations SET total = total - $2 WHERE id = $1`, [id, leftOut]);
      await stepOperations(manager, [{ operationId: id, delivered: 0, failed: 0 }]);
      return 'applied';
    }
    return firsts.length > 0 ? 'waiting' : 'none';
  });
}
