import { decodePageCursor, encodePageCursor } from '#lib/collections/paging.js';
import { CursorInvalid } from '#lib/http/request-errors.js';
import type { ListState } from '#model/deliveries/lease-shapes.js';

/** Whether a list begins with the newest job. Those of unfinished jobs begin with the oldest. */
export const isNewestFirst = (state: ListState): boolean =>
  !['waiting', 'delayed', 'running', 'retrying'].includes(state);

/** Before the first job of a list, in its direction. */
export const startOf = (state: ListState): number =>
  isNewestFirst(state) ? Number.MAX_SAFE_INTEGER : -1;

/** Encodes the last examined offset of each partition. */
export const encodeListCursor = (state: ListState, after: readonly number[]): string =>
  encodePageCursor([
    state,
    after.map((at) => (at === startOf(state) ? '' : at.toString(36))).join(),
  ]);

/** @returns an offset for each partition, also for a new one @throws CursorInvalid */
export function decodeListCursor(state: ListState, length: number, cursor?: string): number[] {
  const [owner, text] = cursor === undefined ? [state, ''] : decodePageCursor(cursor, 2);
  const parts = String(text).split(',');
  if (owner !== state || !parts.every((part) => /^[\da-z]{0,10}$/.test(part)))
    throw new CursorInvalid();
  return Array.from({ length }, (_, at) => (parts[at] ? parseInt(parts[at], 36) : startOf(state)));
}
