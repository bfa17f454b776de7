import { CursorInvalid } from '#lib/http/request-errors.js';

/** One page of a list. `nextCursor` is null on the last page. */
export interface Page<T> {
  readonly data: readonly T[];
  readonly nextCursor: string | null;
}

/** The content of a cursor: the sort key of the page's last item. */
export type SortKey = readonly (string | number)[];

export const DEFAULT_PAGE_LIMIT = 50;
export const MAX_PAGE_LIMIT = 500;

/** Encodes a position as an opaque cursor, which is safe in a URL. */
export function encodePageCursor(position: SortKey): string {
  return Buffer.from(JSON.stringify(position)).toString('base64url');
}

const isPart = (part: unknown): boolean =>
  typeof part === 'string' ? !part.includes('\0') : Number.isFinite(part);

const isPosition = (value: unknown, length: number): value is SortKey =>
  Array.isArray(value) && value.length === length && value.every(isPart);

/**
 * Decodes a cursor.
 * @param length number of parts of the list's sort key
 * @throws CursorInvalid
 */
export function decodePageCursor(cursor: string, length: number): SortKey {
  let value: unknown;
  try {
    value = JSON.parse(Buffer.from(cursor, 'base64url').toString('utf8'));
  } catch {
    throw new CursorInvalid();
  }
  if (!isPosition(value, length)) throw new CursorInvalid();
  return value;
}

/** The order of a list, which defines its cursors. */
export interface PageOrder<Row, Position> {
  readonly keyOf: (row: Row) => SortKey;
  /** Decodes a cursor. @throws CursorInvalid */
  readonly positionOf: (cursor: string) => Position;
}

/** The order by a unique text field. */
export const byText = <Field extends string>(
  field: Field,
): PageOrder<Record<Field, string>, string> => ({
  keyOf: (row) => [row[field]],
  positionOf: (cursor) => String(decodePageCursor(cursor, 1)[0]),
});

/** The order by a unique integer field. The driver returns a `bigint` column as text. */
export const byInteger = <Field extends string>(
  field: Field,
): PageOrder<Record<Field, number | string>, number> => ({
  keyOf: (row) => [Number(row[field])],
  positionOf: (cursor) => {
    const [id] = decodePageCursor(cursor, 1);
    if (!Number.isSafeInteger(id)) throw new CursorInvalid();
    return id as number;
  },
});

/**
 * Reads one page of a list. It asks for one more row, which shows whether another page follows.
 * @param read returns at most `count` sorted rows after a position; undefined: from the start
 * @throws CursorInvalid
 */
export async function readPage<Row extends Sorted, Sorted, Position>(
  { limit, cursor = null }: { readonly limit: number; readonly cursor?: string | null },
  { keyOf, positionOf }: PageOrder<Sorted, Position>,
  read: (count: number, after?: Position) => Promise<readonly Row[]>,
): Promise<Page<Row>> {
  const rows = await read(limit + 1, cursor === null ? undefined : positionOf(cursor));
  return pageOf<Row>(rows, limit, keyOf);
}

/**
 * Creates a page of the first `limit` sorted rows. It has a cursor if there are more rows.
 * @param positionOf returns a row's sort key
 */
export function pageOf<T>(
  rows: readonly T[],
  limit: number,
  positionOf: (row: T) => SortKey,
): Page<T> {
  const data = rows.slice(0, limit);
  const last = data.at(-1);
  const more = rows.length > limit && last !== undefined;
  return { data, nextCursor: more ? encodePageCursor(positionOf(last)) : null };
}

/** Maps the items of a page. */
export function mapPage<T, U>(page: Page<T>, show: (item: T) => U): Page<U> {
  return { data: page.data.map(show), nextCursor: page.nextCursor };
}

/**
 * Ends a page early if its items exceed `maxBytes` as JSON. The first item always stays.
 * @param positionOf returns an item's sort key, as for `pageOf`
 */
export function fitPage<T>(
  page: Page<T>,
  maxBytes: number,
  positionOf: (item: T) => SortKey,
): Page<T> {
  let bytes = 0;
  const excess = page.data.findIndex((item, index) => {
    bytes += Buffer.byteLength(JSON.stringify(item)) + 1;
    return index > 0 && bytes > maxBytes;
  });
  return excess === -1 ? page : pageOf(page.data, excess, positionOf);
}
