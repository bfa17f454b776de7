import {
  MoreThan,
  type EntityManager,
  type FindOptionsOrder,
  type FindOptionsWhere,
} from 'typeorm';

/** Which rows `allRows` reads. */
export interface RowSelection<Row> {
  /** Default: all. */
  readonly where?: FindOptionsWhere<Row>;
  /** Rows per query. */
  readonly pageSize?: number;
}

/** Reads the rows of an entity's table in pages, sorted by uid. */
export async function* allRows<Row extends { readonly uid: string }>(
  manager: EntityManager,
  entity: new () => Row,
  { where, pageSize = 500 }: RowSelection<Row> = {},
): AsyncIterable<Row> {
  const order = { uid: 'ASC' } as FindOptionsOrder<Row>;
  let after = '00000000-0000-0000-0000-000000000000';
  for (;;) {
    const next = { ...where, uid: MoreThan(after) } as FindOptionsWhere<Row>;
    const rows = await manager.find(entity, { where: next, order, take: pageSize });
    yield* rows;
    if (rows.length < pageSize) return;
    after = rows.at(-1)!.uid;
  }
}
