import { BoundedScan, peekUntil, type UnreadablePart } from '#kafka/client/bounded-scan.js';
import type { EventLog, LogRecord } from '#kafka/client/event-log.js';
import type { PartitionRange } from '../domain/topic-range.js';
import type { BrowsedTopic } from './browse-start.js';

const FIRST_WINDOW = 16;
const MAX_HELD_BYTES = 1024 * 1024;

/** Like `BoundedScan`, from the end of a range to its start. Kafka reads only forwards, in windows. */
export class ReverseScan {
  /** The end of the unread part, exclusive. */
  position: number;
  private readonly unreadable: UnreadablePart[] = [];
  private held: LogRecord[] = [];
  private window = FIRST_WINDOW;

  constructor(
    private readonly log: EventLog,
    private readonly topic: BrowsedTopic,
    private readonly range: PartitionRange,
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
    const { partition, position: to } = this;
    const from = Math.max(this.range.from, to - this.window);
    const scan = new BoundedScan(this.log, this.topic, { partition, from, to });
    const records: LogRecord[] = [];
    let bytes = 0;
    try {
      for (let record = await scan.peek(signal); record; record = await scan.peek(signal)) {
        scan.take();
        records.push(record);
        bytes += record.bytes;
        while (bytes > MAX_HELD_BYTES && records.length > 1) bytes -= records.shift()!.bytes;
      }
    } finally {
      await scan.close();
    }
    const heldFrom = records[0]?.offset ?? from;
    this.held = records;
    this.unreadable.push(...scan.gaps.filter(({ fromOffset }) => fromOffset >= heldFrom));
    if (records.length === 0) this.position = from;
    this.window = (to - heldFrom) * (bytes < MAX_HELD_BYTES / 2 ? 2 : 1);
  }
}

const MAX_RECORDS = 10_000;
const MAX_BYTES = 32 * 1024 * 1024;
const MAX_MS = 3_000;

/** Reads ranges step by step from their ends towards their starts, with limited work. */
export class BackwardScan {
  private readonly timeUp = AbortSignal.timeout(MAX_MS);
  private records = 0;
  private bytes = 0;
  private scan: BoundedScan | undefined;

  constructor(
    private readonly log: EventLog,
    private readonly topic: BrowsedTopic,
    private unread: readonly PartitionRange[],
  ) {}

  /** Whether everything is read, or a limit is reached. */
  get finished(): boolean {
    return this.exhausted || this.unread.every(({ from, to }) => from >= to);
  }

  /** The records that are read, and that the running step has not given yet. */
  get buffered(): readonly LogRecord[] {
    return this.scan?.buffered ?? [];
  }

  /** Reads the last unread offsets. The partitions share their number equally. */
  async *step(offsets: number): AsyncGenerator<LogRecord> {
    const open = this.unread.filter(({ from, to }) => from < to);
    const share = Math.ceil(offsets / open.length);
    this.unread = open.map((range) => ({ ...range, to: range.to - share }));
    for (const { partition, from, to } of open)
      if (!this.exhausted) yield* this.read({ partition, from: Math.max(from, to - share), to });
  }

  private get exhausted(): boolean {
    return this.records >= MAX_RECORDS || this.bytes >= MAX_BYTES || this.timeUp.aborted;
  }

  private async *read(range: PartitionRange): AsyncGenerator<LogRecord> {
    const scan = new BoundedScan(this.log, this.topic, range);
    this.scan = scan;
    try {
      while (!this.exhausted) {
        const record = await peekUntil(scan, this.timeUp);
        if (record === undefined) return;
        scan.take();
        this.records += 1;
        this.bytes += record.bytes;
        yield record;
      }
    } finally {
      await scan.close();
    }
  }
}
