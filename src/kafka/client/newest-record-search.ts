import { setImmediate as nextTurn } from 'node:timers/promises';

import type { LogRecord } from '#model/log/log-record.js';
import { BoundedScan, peekUntil } from './bounded-scan.js';
import type { EventLog, TopicDescription } from './event-log.js';
import { without, type OffsetRange } from './offset-ranges.js';

/** Most searches are for recent records. Each step back reads twice as many offsets. */
const FIRST_STEP = 128;
/** A search that gets to this step is not for a recent record. */
const EXCLUDE_FROM_STEP = 512;
/** With many partitions, even the first steps cost more than asking. */
const EXCLUDE_FROM_OFFSETS = 1_000;
/** Deliveries share the thread. */
const RECORDS_PER_TURN = 200;

/** Offsets that were not read yet. */
interface Unread extends Readonly<Record<'partition' | 'from' | 'to' | 'step', number>> {
  /** The timestamp of a record after them. */
  readonly before: number;
}

type Found = Pick<LogRecord, 'partition' | 'offset' | 'timestamp'>;

/** How far a search has come. It is valid as long as the topic and its leader epochs stay. */
export interface SearchProgress {
  readonly ends: ReadonlyMap<number, number>;
  /** Empty: the search is complete up to `ends`. */
  readonly unread: readonly Unread[];
  readonly found: Found | undefined;
}

/** Finds a topic's newest record of some kind. It reads all partitions back from their ends. */
export class NewestRecordSearch {
  private unread: Unread[] = [];
  private found: Found | undefined;
  private offsetsRead = 0;
  private excluding: Promise<unknown> | undefined;
  /** The result of `exclude`, until `unread` is reduced by it. */
  private excluded: readonly OffsetRange[] = [];

  /**
   * @param exclude gives ranges that have no wanted record, and never rejects. The search does not
   *   wait for it.
   */
  constructor(
    private readonly log: EventLog,
    private readonly topic: TopicDescription,
    private readonly isWanted: (record: LogRecord) => boolean | Promise<boolean>,
    private readonly exclude: () => Promise<readonly OffsetRange[]>,
  ) {}

  /**
   * Reads until the search is complete or the time is up.
   * @param earlier the result of an earlier run, whose records are not read again
   * @throws LogUnavailable, LogTopicGone
   */
  async run(timeUp: AbortSignal, earlier?: SearchProgress): Promise<SearchProgress> {
    const [starts, ends] = await Promise.all([
      this.log.admin.offsets(this.topic.name, 'earliest'),
      // The record may lie behind another producer's open transaction.
      this.log.admin.offsets(this.topic.name, 'highWatermark'),
    ]);
    const added = [...ends].map(([partition, to]) => {
      const from = earlier?.ends.get(partition) ?? 0;
      return { partition, from, to, step: FIRST_STEP, before: Infinity };
    });
    this.found = earlier?.found;
    this.unread = [...(earlier?.unread ?? []), ...added].map((range) => ({
      ...range,
      from: Math.max(range.from, starts.get(range.partition) ?? 0),
    }));
    for (let goesOn = true; ; goesOn = await this.readStep(this.unread.pop()!, timeUp)) {
      this.unread = without(this.unread, this.excluded)
        .filter(({ partition, from, before }) => this.isNewer(partition, from, before))
        .sort((one, other) => one.before - other.before || 0);
      this.excluded = [];
      if (!goesOn || timeUp.aborted || this.unread.length === 0)
        return { ends, unread: this.unread, found: this.found };
    }
  }

  private isNewer(partition: number, offset: number, timestamp: number): boolean {
    const { found } = this;
    if (found === undefined) return true;
    return partition === found.partition ? offset > found.offset : timestamp >= found.timestamp;
  }

  /** Reads the end of a range. @returns false if the time is up, or the range has just expired */
  private async readStep(range: Unread, timeUp: AbortSignal): Promise<boolean> {
    const from = Math.max(range.from, range.to - range.step);
    this.offsetsRead += range.to - from;
    if (range.step >= EXCLUDE_FROM_STEP || this.offsetsRead >= EXCLUDE_FROM_OFFSETS)
      this.excluding ??= this.exclude().then((ranges) => (this.excluded = ranges));
    const scan = new BoundedScan(this.log, this.topic, { ...range, from });
    let { before } = range;
    try {
      for (let count = 1; !timeUp.aborted && this.excluded.length === 0; count += 1) {
        const record = await peekUntil(scan, timeUp);
        if (record === undefined) break;
        const { partition, offset, timestamp } = record;
        if (count === 1) before = timestamp;
        if (this.isNewer(partition, offset, timestamp) && (await this.isWanted(record)))
          this.found = { partition, offset, timestamp };
        scan.take();
        if (count % RECORDS_PER_TURN === 0) await nextTurn();
      }
    } finally {
      await scan.close();
    }
    this.unread.push(
      { ...range, to: from, step: range.step * 2, before },
      { ...range, from: scan.position },
    );
    return scan.finished || this.excluded.length > 0;
  }
}
