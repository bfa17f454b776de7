import type { ReadEvent } from './read-event.js';

/** Events of this size together are worth keeping Kafka's response in memory for a second. */
const MANY_BYTES = 32 * 1024;

/**
 * Copies the events that lanes took from a slice out of Kafka's response, if they are few. Many are
 * usually delivered together, so a lane copies only those that wait long (`LaneCheckpoints.detachOld`).
 */
export function detachIfFew(taken: readonly ReadEvent[]): void {
  let bytes = 0;
  for (const read of taken) bytes += read.bytes;
  if (bytes < MANY_BYTES) for (const read of taken) read.detach();
}
