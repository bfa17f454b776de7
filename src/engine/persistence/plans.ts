/**
 * Keeps the plans of statements independent of statistics (ADR 288). The engine's tables grow from
 * empty to large in seconds. Postgres then expects one row from almost every index, and takes any.
 */

/**
 * Settings for the engine's sessions. A prepared statement would keep the table scan that was best
 * for an empty table. Before Postgres 18, a scan that cannot be avoided would now start the JIT.
 */
export const AVOID_TABLE_SCANS = { enable_seqscan: 'off', jit: 'off' };

/**
 * SQL for a transaction that needs a few of many rows, in the order of an index. With outdated
 * statistics, Postgres would read and sort all of them.
 */
export const FOLLOW_INDEXES = `SET LOCAL enable_bitmapscan = off; SET LOCAL enable_sort = off`;

/** SQL: a condition that Postgres tests on the rows it has found, so that it suggests no index. */
export const filter = (condition: string): string => `(${condition}) IS TRUE`;

/**
 * SQL: a subquery for the rows of a table that have the same key as the row `of`. The OFFSET keeps
 * it one lookup for each such row, and hides all other conditions from it. The last column is a range
 * with an order, so that any other index would need a sort.
 * @param key the first columns of an index
 */
function lookUp(table: string, key: readonly string[], of: string): string {
  const equal = key.slice(0, -1).map((column) => `found.${column} = ${of}.${column}`);
  const last = key.at(-1)!;
  return `(SELECT ctid, * FROM ${table} found
    WHERE ${equal.join(' AND ')} AND found.${last} BETWEEN ${of}.${last} AND ${of}.${last}
    ORDER BY found.${last} OFFSET 0)`;
}

const EVENT = ['subscription_uid', 'topic_id', 'partition', '"offset"'];

/** `lookUp` of an event's pending record. */
export const pendingAt = (of: string): string => lookUp('pending_records', EVENT, of);

/** `lookUp` of a subscription's lanes in the partitions with one number. Test their topic outside. */
export const lanesAt = (of: string): string =>
  lookUp('lanes', ['subscription_uid', 'partition'], of);

/** SQL: the topic id of the floor in the partition of the row `of`. */
export const topicIdOf = (of: string): string =>
  `(SELECT topic_id FROM ${lookUp('partition_floors', ['topic', 'partition'], of)} AS f)`;
