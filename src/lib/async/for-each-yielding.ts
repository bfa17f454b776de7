import { setImmediate as nextTurn } from 'node:timers/promises';

/** A request needs several turns of the event loop, and waits this long in each. */
const TURN_MS = 10;

/**
 * Calls `work` for each item, and lets the event loop run every 10 ms. Use it for loops that grow
 * with the data: a process that misses its heartbeats loses its partitions. It begins synchronously.
 * @param isCancelled checked before each item; true ends the loop
 */
export async function forEachYielding<Item>(
  items: Iterable<Item>,
  work: (item: Item) => void,
  isCancelled = (): boolean => false,
): Promise<void> {
  let yieldAt = performance.now() + TURN_MS;
  for (const item of items) {
    if (isCancelled()) return;
    work(item);
    // It yields before it takes the next item, which may leave its collection meanwhile.
    if (performance.now() < yieldAt) continue;
    await nextTurn();
    yieldAt = performance.now() + TURN_MS;
  }
}
