import type { EntityManager } from 'typeorm';

const FETCHED_AT_ONCE = 5_000;

/**
 * Reads a result of any size through a cursor. Each FETCH has its own statement timeout, so the query
 * must return rows as it finds them, without sorting or grouping all of them first.
 * @param manager of an open transaction
 */
export async function forEachRow<Row>(
  manager: EntityManager,
  sql: string,
  parameters: unknown[],
  onRow: (row: Row) => void,
): Promise<void> {
  await manager.query(`DECLARE each_row NO SCROLL CURSOR FOR ${sql}`, parameters);
  let rows: Row[];
  do {
    rows = await manager.query(`FETCH ${FETCHED_AT_ONCE} FROM each_row`);
    for (const row of rows) onRow(row);
  } while (rows.length === FETCHED_AT_ONCE);
  await manager.query(`CLOSE each_row`);
}
