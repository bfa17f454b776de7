import { LRUCache } from 'lru-cache';

import type { LogUnreadable } from '../log.errors.js';

const REMEMBERED_MS = 24 * 60 * 60 * 1_000;
const MOST_REMEMBERED = 1_000;

/** Counts the unreadable ranges that this process's readers found in the last day. */
export class UnreadableRanges {
  private readonly found = new LRUCache<string, true>({ max: MOST_REMEMBERED, ttl: REMEMBERED_MS });

  /** @param onNew called once for each range */
  constructor(private readonly onNew: (error: LogUnreadable) => void) {}

  /** Several readers can report the same range from different offsets; its end identifies it. */
  add(error: LogUnreadable): void {
    const { topic, partition, nextOffset } = error.range;
    const name = `${topic}/${partition}/${nextOffset}`;
    const isNew = !this.found.has(name);
    this.found.set(name, true);
    if (isNew) this.onNew(error);
  }

  get count(): number {
    this.found.purgeStale();
    return this.found.size;
  }
}
