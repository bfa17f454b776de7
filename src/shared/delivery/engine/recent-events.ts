import type { LogRecord } from '#kafka/client/event-log.js';
import type { Decoder } from './ports.js';
import { ReadEvent } from './read-event.js';

/** How far lanes may be apart and still share: some slices of a catch-up reader. */
const SLOTS = 1_024;
/** Larger records would take much memory, and cost little beside their size. */
const MOST_BYTES = 4_096;

/**
 * The events that the catch-up readers of one partition have read last. Lanes that catch up side by
 * side get the same objects, as live ones do, so ids and payloads are made once.
 */
export class RecentEvents {
  /** Decoded events are in the second half. */
  private readonly slots: (ReadEvent | undefined)[] = Array.from({ length: 2 * SLOTS });
  private usedAt = Infinity;

  /** @param readAt monotonic milliseconds */
  of(record: LogRecord, readAt: number, decoder?: Decoder): ReadEvent {
    this.usedAt = readAt;
    const slot = (record.offset % SLOTS) + (decoder === undefined ? 0 : SLOTS);
    const known = this.slots[slot];
    // Only the same object proves the same event: after a truncation, an offset names another one.
    if (known?.record === record) return known;
    const read = ReadEvent.of(record, decoder);
    this.slots[slot] = read.bytes <= MOST_BYTES ? read : undefined;
    return read;
  }

  /** Lanes may stand still for hours, and these events keep Kafka's responses in memory. */
  forgetIfUnusedSince(time: number): void {
    if (this.usedAt >= time) return;
    this.slots.fill(undefined);
    this.usedAt = Infinity;
  }
}
