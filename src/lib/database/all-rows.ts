import {
  And,
  In,
  MoreThan,
  type EntityManager,
  type FindOptionsOrder,
  type FindOptionsSelect,
  type FindOptionsWhere,
} from 'typeorm';

/** Sorts before every uid. */
export const LOWEST_UID = '00000000-0000-0000-0000-000000000000';

/** Which rows `allRows` reads. */
export interface RowSelection<Row> {
  /** Default: all. */
  readonly where?: FindOptionsWhere<Row>;
  /** Only these entities; default: all. */
  readonly uids?: readonly string[] | undefined;
  /** Only these columns, with `uid`; default: all. */
  readonly select?: FindOptionsSelect<Row>;
  /** Rows per query. */
  readonly pageSize?: number;
}

/** Reads the rows of an entity's table in pages, sorted by uid. */
export async function* allRows<Row extends { readonly uid: string }>(
  manager: EntityManager,
  entity: new () => Row,
  { where, uids, select, pageSize = 100 }: RowSelection<Row> = {},
): AsyncIterable<Row> {
  const order = { uid: 'ASC' } as FindOptionsOrder<Row>;
  let after = LOWEST_UID;
  for (;;) {
    const uid = uids ? And(MoreThan(after), In(uids)) : MoreThan(after);
    const next = { ...where, uid } as FindOptionsWhere<Row>;
    const rows = await manager.find(entity, { where: next, select, order, take: pageSize });
    yield* rows;
    if (rows.length < pageSize) return;
    after = rows.at(-1)!.uid;
  }
}
