import type { LogRecord } from '#model/log/log-record.js';
import { BoundedScan, type UnreadablePart } from './bounded-scan.js';
import type { EventLog } from './event-log.js';
import type { OffsetRange } from './offset-ranges.js';

const FIRST_WINDOW = 16;
const MAX_HELD_BYTES = 1024 * 1024;

/** Like `BoundedScan`, from the end of a range to its start. Kafka reads only forwards, in windows. */
export class ReverseScan {
  /** The end of the unread part, exclusive. */
  position: number;
  private readonly unreadable: UnreadablePart[] = [];
  private held: LogRecord[] = [];
  private window = FIRST_WINDOW;

  /** @param parts the scan reads only these parts of the range; in ascending order */
  constructor(
    private readonly log: EventLog,
    private readonly topic: { readonly name: string; readonly id: string },
    private readonly range: OffsetRange,
    private readonly parts: readonly OffsetRange[] = [range],
  ) {
    this.position = range.to;
  }

  get partition(): number {
    return this.range.partition;
  }

  get finished(): boolean {
    return this.position <= this.range.from;
  }

  /** The unreadable parts that were skipped. */
  get gaps(): UnreadablePart[] {
    return this.unreadable.filter(({ fromOffset }) => fromOffset >= this.position);
  }

  /** The records that are read and not taken yet. */
  get buffered(): readonly LogRecord[] {
    return this.held;
  }

  /** Whether a scan that ends at this offset would have the same records left as this one. */
  isAt(offset: number): boolean {
    if (offset <= this.position || offset > this.range.to) return offset === this.position;
    return !this.parts.some(({ from, to }) => from < offset && to > this.position);
  }

  /** The last unread record, which stays in the scan; undefined: the range has ended. */
  async peek(signal: AbortSignal): Promise<LogRecord | undefined> {
    while (!this.finished && this.held.length === 0) await this.readWindow(signal);
    return this.held.at(-1);
  }

  /** Moves before the record that `peek` returned. */
  take(): void {
    this.position = this.held.pop()!.offset;
  }

  /** Frees the records. No reader stays open between calls. */
  async close(): Promise<void> {
    this.held = [];
  }

  private async readWindow(signal: AbortSignal): Promise<void> {
    const part = this.parts.findLast(({ from }) => from < this.position);
    this.position = Math.min(this.position, part?.to ?? this.range.from);
    if (part === undefined) return;
    const { partition, position: to } = this;
    const from = Math.max(part.from, to - this.window);
    await using scan = new BoundedScan(this.log, this.topic, { partition, from, to });
    const records: LogRecord[] = [];
    let bytes = 0;
    for (let record = await scan.peek(signal); record; record = await scan.peek(signal)) {
      scan.take();
      records.push(record);
      bytes += record.bytes;
      while (bytes > MAX_HELD_BYTES && records.length > 1) bytes -= records.shift()!.bytes;
    }
    const heldFrom = records[0]?.offset ?? from;
    this.held = records;
    this.unreadable.push(...scan.gaps.filter(({ fromOffset }) => fromOffset >= heldFrom));
    if (records.length === 0) this.position = from;
    this.window = (to - heldFrom) * (bytes < MAX_HELD_BYTES / 2 ? 2 : 1);
  }
}
