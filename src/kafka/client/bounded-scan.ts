import type { LogRecord } from '#model/log/log-record.js';
import type { EventLog, PartitionReader } from './event-log.js';
import { LogOffsetOutOfRange, LogUnreadable } from './log.errors.js';

const SLICE_BYTES = 256 * 1024;
const SLICE_WAIT_MS = 1_000;

/** Unreadable events of a range. */
export interface UnreadablePart {
  readonly partition: number;
  readonly fromOffset: number;
  readonly toOffset: number;
  readonly reason: 'unreadable';
}

/** Reads one range slice by slice, without waiting for new events. */
export class BoundedScan {
  /** The next offset to read. */
  position: number;
  /** The unreadable parts that were skipped. */
  readonly gaps: UnreadablePart[] = [];
  private reader: PartitionReader;
  private records: readonly LogRecord[] = [];
  private index = 0;
  private sliceEnd: number;

  constructor(
    private readonly log: EventLog,
    private readonly topic: { readonly name: string; readonly id: string },
    private readonly range: Readonly<Record<'partition' | 'from' | 'to', number>>,
  ) {
    this.position = range.from;
    this.sliceEnd = range.from;
    this.reader = this.open();
  }

  get partition(): number {
    return this.range.partition;
  }

  get finished(): boolean {
    return this.position >= this.range.to;
  }

  /** The records of the range that are read and not taken yet. */
  get buffered(): readonly LogRecord[] {
    return this.records.slice(this.index).filter(({ offset }) => offset < this.range.to);
  }

  /** The next record, which stays in the scan; undefined: the range has ended. */
  async peek(signal: AbortSignal): Promise<LogRecord | undefined> {
    while (!this.finished && this.index === this.records.length) {
      try {
        const slice = await this.reader.next({ signal, maxWaitMs: SLICE_WAIT_MS });
        this.records = slice.records;
        this.index = 0;
        this.sliceEnd = slice.nextOffset;
        if (slice.records.length === 0) this.position = slice.nextOffset;
      } catch (error) {
        if (!(error instanceof LogUnreadable)) throw error;
        await this.skip(error);
      }
    }
    const next = this.records[this.index];
    if (next !== undefined && next.offset < this.range.to) return next;
    this.position = this.range.to;
    return undefined;
  }

  /** Moves past the record that `peek` returned. */
  take(): void {
    const taken = this.records[this.index]!;
    this.index += 1;
    this.position = this.index === this.records.length ? this.sliceEnd : taken.offset + 1;
  }

  close(): Promise<void> {
    return this.reader.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private open(): PartitionReader {
    const { partition } = this.range;
    const { name, id } = this.topic;
    const at = { topic: name, topicId: id, partition, offset: this.position };
    return this.log.read({ ...at, maxBytes: SLICE_BYTES });
  }

  private async skip({ range: { nextOffset } }: LogUnreadable): Promise<void> {
    const { position: fromOffset, partition } = this;
    const toOffset = Math.min(nextOffset, this.range.to);
    this.gaps.push({ partition, fromOffset, toOffset, reason: 'unreadable' });
    this.position = toOffset;
    await this.reader.close();
    this.reader = this.open();
  }
}

/** A scan lets the event loop run after so many records, because deliveries and requests share it. */
export const RECORDS_PER_TURN = 200;

/** Like `peek`, but also returns undefined if the time is up or the range has expired. */
export async function peekUntil(
  scan: Pick<BoundedScan, 'peek'>,
  timeUp: AbortSignal,
): Promise<LogRecord | undefined> {
  try {
    return await scan.peek(timeUp);
  } catch (error) {
    if (timeUp.aborted) return undefined;
    // Retention deleted the range during the scan. The next query scans the rest.
    if (error instanceof LogOffsetOutOfRange) return undefined;
    throw error;
  }
}
