import { hash } from 'node:crypto';

import { CursorInvalid } from '#lib/http/request-errors.js';

const LAST_TIME_MS = 8.64e15;
const CURSOR = /^([\da-f]{10})-(\d{1,16})-(\d{1,16})((?:_[\da-f]{10}(?:\.\d{1,9}-\d{1,15})+)*)$/;

/**
 * Where a search continues. One time stands for the offsets of most partitions, so the cursor stays
 * short however many topics there are. Times are Unix milliseconds.
 */
export interface SearchPosition {
  /** The end of the searched range. */
  readonly to: number;
  /** A partition continues before its first record of this time or later. */
  readonly backTo: number;
  /**
   * The partitions that continue before another offset, because timestamps repeat or are out of
   * order. The keys are the `tagOf` Kafka's topic id, and the partition.
   */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<number, number>>;
}

/** A short hash that stands for a text in a cursor. */
export const tagOf = (text: string): string => hash('sha256', text).slice(0, 10);

/** Encodes a cursor. It grants nothing. @param search identifies the search's parameters */
export function encodeSearch(search: string, { to, backTo, offsets }: SearchPosition): string {
  const topics = [...offsets].map(([tag, partitions]) =>
    [tag, ...[...partitions].map((pair) => pair.join('-'))].join('.'),
  );
  return [`${tagOf(search)}-${to}-${backTo}`, ...topics].join('_');
}

/** @throws CursorInvalid also for the cursor of another search */
export function decodeSearch(search: string, cursor: string): SearchPosition {
  const [, owner, end, reached, topics = ''] = CURSOR.exec(cursor) ?? [];
  const [to, backTo] = [Number(end), Number(reached)];
  if (owner !== tagOf(search) || backTo > to || to > LAST_TIME_MS) throw new CursorInvalid();
  const offsets = new Map<string, Map<number, number>>();
  for (const topic of topics.split('_').slice(1)) {
    const [tag, ...pairs] = topic.split('.');
    offsets.set(
      tag!,
      new Map(pairs.map((pair) => pair.split('-').map(Number) as [number, number])),
    );
  }
  return { to, backTo, offsets };
}
