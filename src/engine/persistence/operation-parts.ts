/**
 * A redrive or a requested retry may concern a million rows, and checkpoints wait while it changes
 * them. So it first lists them in parts, without locks. Any process then applies one part after the
 * other. A part is `counted` by a dry run or else `listed`, and then `started` with its operation.
 */
import type { DataSource, EntityManager } from 'typeorm';

import { keepSubscriptions } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { stepOperations, type NewOperation } from '#kits/subscriptions/persistence/operations.js';
import { mayHaveRows } from '#lib/database/row-probe.js';
import { FOLLOW_INDEXES } from './plans.js';

/** The pending records in one part. */
const PART_ROWS = 1_000;
const LISTED_AT_ONCE = 5_000;
/** Owners read all requested retries at each poll, so a part waits while its operation has so many. */
const MOST_REQUESTED = 5_000;

const OWN = `subscription_uid = $1 AND operation_id = $2`;

/** Changes the rows of `LISTED`. @param part the parameters $1 to $4 @returns how many it changed */
export type ApplyPart = (
  manager: EntityManager,
  part: [subscriptionUid: string, operationId: string, ids: string, versions: string],
) => Promise<number>;

/** SQL: the rows `e` of a part, with their `version`. The OFFSET keeps each a lookup by its id. */
export const LISTED = `unnest($3::bigint[], $4::timestamptz[]) AS listed (row_id, version),
  LATERAL (SELECT * FROM pending_records WHERE id = row_id OFFSET 0) AS e`;

/**
 * Stores the parts of an operation, unless it has some or has started.
 * @param sql ends with a WHERE clause, and selects each row's
 *   `id`, `partition` and `offset`, and as `version` a time that a change replaces
 * @param parameters begin with the subscription's uid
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

/** SQL: stores the parts of one page. The RIGHT JOIN gives an empty list its part too. */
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

/** How many rows an operation's parts list; null: it has no parts. */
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

/** Applies the first part, and releases the others to `applyNextPart`. @returns the total */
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

/** @returns how many of its rows have changed since they were listed, and are left out */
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

/** `waiting`: parts remain, but none can be applied now. */
export type PartOutcome = 'applied' | 'waiting' | 'none';

/** Continues the operation of this type that has applied the fewest parts. */
export async function applyNextPart(
  dataSource: DataSource,
  type: NewOperation['type'],
  apply: ApplyPart,
): Promise<PartOutcome> {
  const started = `operation_parts WHERE state = 'started'`;
  if (!(await mayHaveRows(dataSource, started))) return 'none';
  return dataSource.transaction(async (manager) => {
    await keepSubscriptions(manager);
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
