import type { OutboxRow } from './outbox-store.js';

/**
 * The first rows that together stay under `maxBytes`, but at least one. Each partition's records
 * become one Kafka batch, whose size the topic limits.
 */
export function cutByBytes(rows: readonly OutboxRow[], maxBytes: number): readonly OutboxRow[] {
  let bytes = 0;
  const end = rows.findIndex((row, index) => {
    bytes += Buffer.byteLength(row.value ?? '') + Buffer.byteLength(row.key);
    return index > 0 && bytes > maxBytes;
  });
  return end < 0 ? rows : rows.slice(0, end);
}
