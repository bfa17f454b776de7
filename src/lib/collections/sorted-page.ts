import { CursorInvalid } from '#lib/http/request-errors.js';
import { decodePageCursor, mapPage, pageOf, type Page, type SortKey } from './paging.js';

/** The directions of a sorted list. */
export const orders = ['asc', 'desc'] as const;

/** Selects a page of a sorted list. */
export interface PageRequest<Column extends string> {
  readonly sort: Column;
  readonly order: (typeof orders)[number];
  readonly limit: number;
  readonly cursor?: string;
}

/** The ways to sort a list. */
export interface Sorting<Row, Column extends string> {
  /** An unknown number sorts below 0. */
  readonly columns: Readonly<Record<Column, (row: Row) => string | number | null>>;
  /** Orders rows with equal values, always ascending. */
  readonly identity: (row: Row) => readonly [name: string, partition: number];
}

/** The values of a list's parameter `sort`. */
export type ColumnOf<List extends { columns: object }> = keyof List['columns'] & string;

/** Whether a name contains the text of a search, in any case. */
export const contains = (name: string, text = ''): boolean =>
  name.toLowerCase().includes(text.toLowerCase());

/** Whether a value passes an optional filter. */
export const passes = <T>(value: T, wanted?: T): boolean =>
  wanted === undefined || value === wanted;

/** A key is the sorting's name, the value, and the identity. */
const KEY_LENGTH = 4;
const VALUE = 1;

/** The name in the identity of the row before a page. @throws CursorInvalid */
export const nameInCursor = (cursor: string | undefined): string | undefined =>
  cursor === undefined ? undefined : String(decodePageCursor(cursor, KEY_LENGTH)[VALUE + 1]);

function compare(a: SortKey, b: SortKey, isDescending: boolean): number {
  const at = a.findIndex((part, index) => part !== b[index]);
  if (at < 0) return 0;
  const ascending = a[at]! < b[at]! ? -1 : 1;
  return at === VALUE && isDescending ? -ascending : ascending;
}

/**
 * Sorts rows in memory and returns those after the cursor, so new and deleted rows shift no page.
 * @throws CursorInvalid also for the cursor of another sorting
 */
export function sortedPage<Row, Column extends string>(
  rows: readonly Row[],
  { columns, identity }: Sorting<Row, Column>,
  { sort, order, limit, cursor }: PageRequest<Column>,
): Page<Row> & { readonly total: number } {
  const name = `${sort} ${order}`;
  const after = cursor === undefined ? undefined : decodePageCursor(cursor, KEY_LENGTH);
  if (after !== undefined && after[0] !== name) throw new CursorInvalid();
  const rest = rows
    .map((row) => ({ row, key: [name, columns[sort](row) ?? -1, ...identity(row)] }))
    .filter(({ key }) => after === undefined || compare(key, after, order === 'desc') > 0)
    .sort((a, b) => compare(a.key, b.key, order === 'desc'));
  const page = pageOf(rest, limit, ({ key }) => key);
  return { ...mapPage(page, ({ row }) => row), total: rows.length };
}
