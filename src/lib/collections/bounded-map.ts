import { LRUCache } from 'lru-cache';

/**
 * A map that drops its least recently used entry when it exceeds `capacity`. It grows with its
 * entries: lru-cache's own option `max` would allocate the whole capacity at once.
 */
export const boundedMap = <Value extends {}>(capacity: number): LRUCache<string, Value> =>
  new LRUCache({ maxSize: capacity, sizeCalculation: () => 1 });
