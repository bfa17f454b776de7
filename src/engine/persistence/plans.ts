/**
 * Helpers that keep query plans independent of statistics
 * (docs/design/engine.md#statements-and-statistics). The engine's tables grow from empty to large
 * in seconds. Until they are analyzed, Postgres expects one row from almost every index, and may
 * choose any of them.
 */

/**
 * Settings for the engine's database sessions. Sequential scans are off, because a prepared
 * statement would keep the scan that was best while the table was empty. JIT is off too, because
 * before Postgres 18 the inflated cost of an unavoidable scan would trigger it.
 */
export const AVOID_TABLE_SCANS = { enable_seqscan: 'off', jit: 'off' };

/**
 * SQL for a transaction that needs a few of many rows, in the order of an index. With outdated
 * statistics, Postgres would read and sort all of them.
 */
export const FOLLOW_INDEXES = `SET LOCAL enable_bitmapscan = off; SET LOCAL enable_sort = off`;

/** SQL: wraps a condition so that Postgres only filters by it, and never picks an index for it. */
export const filter = (condition: string): string => `(${condition}) IS TRUE`;

/**
 * SQL: a subquery for the rows of a table that have the same key as the outer row `of`. The OFFSET
 * forces one lookup per outer row, and keeps Postgres from pushing other conditions into it. The
 * last column is written as a range with an ORDER BY, so that any other index would need a sort.
 * @param key the first columns of the index to use
 */
function lookUp(table: string, key: readonly string[], of: string): string {
  const equal = key.slice(0, -1).map((column) => `found.${column} = ${of}.${column}`);
  const last = key.at(-1)!;
  return `(SELECT ctid, * FROM ${table} found
    WHERE ${equal.join(' AND ')} AND found.${last} BETWEEN ${of}.${last} AND ${of}.${last}
    ORDER BY found.${last} OFFSET 0)`;
}

const EVENT = ['subscription_uid', 'topic_id', 'partition', '"offset"'];

/**
 * SQL: a subquery for the pending record of the event that the outer row `of` names. It always uses
 * the unique index, whatever the statistics say (see `lookUp`).
 */
export const pendingAt = (of: string): string => lookUp('pending_records', EVENT, of);

/**
 * SQL: a subquery for the lanes with the same subscription and partition number as the outer row
 * `of` (see `lookUp`). A subscription may have several topics, so the caller must check the topic.
 */
export const lanesAt = (of: string): string =>
  lookUp('lanes', ['subscription_uid', 'partition'], of);

/** SQL: the topic id that `partition_floors` has for the partition of the row `of`. */
export const topicIdOf = (of: string): string =>
  `(SELECT topic_id FROM ${lookUp('partition_floors', ['topic', 'partition'], of)} AS f)`;
