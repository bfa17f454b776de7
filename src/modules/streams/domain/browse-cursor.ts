import { decodePageCursor, encodePageCursor } from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';

/** Where to continue reading a topic: the next offset of each partition. */
export interface BrowseCursor {
  readonly topicId: string;
  readonly offsets: ReadonlyMap<number, number>;
}

/** Encodes an opaque cursor, which contains only partitions that are not finished. */
export const encodeBrowseCursor = ({ topicId, offsets }: BrowseCursor): string =>
  encodePageCursor([topicId, [...offsets].map((pair) => pair.join(':')).join(',')]);

const PAIRS = /^\d{1,6}:\d{1,16}(,\d{1,6}:\d{1,16})*$/;

/** @throws CursorInvalid */
export function decodeBrowseCursor(text: string): BrowseCursor {
  const [topicId, pairs] = decodePageCursor(text, 2).map(String);
  if (pairs === undefined || !PAIRS.test(pairs))
    throw new CursorInvalid('This cursor does not belong to this list.');
  const offsets = pairs.split(',').map((pair) => pair.split(':').map(Number) as [number, number]);
  if (!offsets.every((pair) => pair.every(Number.isSafeInteger)))
    throw new CursorInvalid('This cursor does not belong to this list.');
  return { topicId: topicId!, offsets: new Map(offsets) };
}
