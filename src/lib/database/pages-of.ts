import type { EntityManager } from 'typeorm';

const FETCHED_AT_ONCE = 5_000;

/**
 * Reads a result of any size through a cursor. Each FETCH has its own statement timeout, so the query
 * must return rows as it finds them, without sorting or grouping all of them first.
 * @param manager of an open transaction
 * @returns at least one page; the last one may be empty
 */
export async function* pagesOf<Row>(
  manager: EntityManager,
  sql: string,
  parameters: unknown[],
): AsyncGenerator<readonly Row[]> {
  await manager.query(`DECLARE each_row NO SCROLL CURSOR FOR ${sql}`, parameters);
  let rows: Row[];
  do {
    rows = await manager.query(`FETCH ${FETCHED_AT_ONCE} FROM each_row`);
    yield rows;
  } while (rows.length === FETCHED_AT_ONCE);
  await manager.query(`CLOSE each_row`);
}
