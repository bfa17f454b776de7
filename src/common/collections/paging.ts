import { CursorInvalid } from '#common/http/request-errors.js';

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

/** The row id after which a page starts. @throws CursorInvalid */
export const afterId = (cursor: string | null): number => {
  if (cursor === null) return 0;
  const [id] = decodePageCursor(cursor, 1);
  if (!Number.isSafeInteger(id)) throw new CursorInvalid();
  return id as number;
};

/**
 * Creates a page. Read `limit + 1` rows: the additional row shows that another page follows.
 * @param rows at most `limit + 1` sorted rows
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
