import type { LogRecord } from '#model/log/log-record.js';
import type { Decoder } from './ports.js';
import { ReadEvent } from './read-event.js';

/** Lanes share events while they are fewer than this many offsets apart. */
const ENTRIES = 1_024;
/** Larger records are not cached: they would take much memory, and save little work per byte. */
const MOST_BYTES = 4_096;

/**
 * A cache of the events that were last read from one partition in catch-up reading. Lanes that
 * catch up side by side get the same event objects, as they would from the shared live reader. So
 * each event's id and payloads are computed only once.
 */
export class RecentEvents {
  /** Indexed by offset. Raw events are in the first half, and decoded ones in the second. */
  private readonly entries: (ReadEvent | undefined)[] = Array.from({ length: 2 * ENTRIES });
  private usedAt = Infinity;

  /**
   * Returns the record's event, from the cache if possible.
   * @param readAt monotonic milliseconds
   */
  of(record: LogRecord, readAt: number, decoder?: Decoder): ReadEvent {
    this.usedAt = readAt;
    const index = (record.offset % ENTRIES) + (decoder === undefined ? 0 : ENTRIES);
    const known = this.entries[index];
    // Compare the record objects, because after a truncation the same offset can hold another
    // event.
    if (known?.record === record) return known;
    const read = ReadEvent.of(record, decoder);
    this.entries[index] = read.bytes <= MOST_BYTES ? read : undefined;
    return read;
  }

  /**
   * Empties the cache if it has not been used since this monotonic time. It could otherwise keep
   * Kafka's responses in memory for hours.
   */
  forgetIfUnusedSince(time: number): void {
    if (this.usedAt >= time) return;
    this.entries.fill(undefined);
    this.usedAt = Infinity;
  }
}
