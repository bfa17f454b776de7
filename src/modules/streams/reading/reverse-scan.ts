import { BoundedScan, peekUntil } from '#kafka/client/bounded-scan.js';
import type { EventLog, LogRecord } from '#kafka/client/event-log.js';
import type { PartitionRange } from '../domain/topic-range.js';
import type { BrowsedTopic } from './browse-start.js';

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
