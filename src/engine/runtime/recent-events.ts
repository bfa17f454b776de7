import type { LogRecord } from '#model/log/log-record.js';
import type { Decoder } from './ports.js';
import { ReadEvent } from './read-event.js';

/** Lanes share events while they are fewer than this many offsets apart. */
const ENTRIES = 1_024;
/** Larger records are not cached: they would take much memory, and save little work per byte. */
const MOST_BYTES = 4_096;

/**
 * The events that the catch-up readers of one partition have read last. Lanes that catch up side by
 * side get the same objects, as live ones do, so ids and payloads are made once.
 */
export class RecentEvents {
  /** Decoded events are in the second half. */
  private readonly entries: (ReadEvent | undefined)[] = Array.from({ length: 2 * ENTRIES });
  private usedAt = Infinity;

  /** @param readAt monotonic milliseconds */
  of(record: LogRecord, readAt: number, decoder?: Decoder): ReadEvent {
    this.usedAt = readAt;
    const index = (record.offset % ENTRIES) + (decoder === undefined ? 0 : ENTRIES);
    const known = this.entries[index];
    // Only the same object proves the same event: after a truncation, an offset names another one.
    if (known?.record === record) return known;
    const read = ReadEvent.of(record, decoder);
    this.entries[index] = read.bytes <= MOST_BYTES ? read : undefined;
    return read;
  }

  /** Empties an unused cache, which could otherwise keep Kafka's responses in memory for hours. */
  forgetIfUnusedSince(time: number): void {
    if (this.usedAt >= time) return;
    this.entries.fill(undefined);
    this.usedAt = Infinity;
  }
}
