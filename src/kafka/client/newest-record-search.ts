import { setImmediate as nextTurn } from 'node:timers/promises';

import type { LogRecord } from '#model/log/log-record.js';
import { BoundedScan, peekUntil, RECORDS_PER_TURN } from './bounded-scan.js';
import type { EventLog, TopicDescription } from './event-log.js';
import { without, type OffsetRange } from './offset-ranges.js';

/** Most searches are for recent records. Each step back reads twice as many offsets. */
const FIRST_STEP = 128;
/** A search that gets to this step is not for a recent record. */
const EXCLUDE_FROM_STEP = 512;
/** With many partitions, even the first steps cost more than asking. */
const EXCLUDE_FROM_OFFSETS = 1_000;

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

/** Whether a record at this place would be newer than the one that was found. */
function isNewer(found: Found | undefined, { partition, offset, timestamp }: Found): boolean {
  if (found === undefined) return true;
  return partition === found.partition ? offset > found.offset : timestamp >= found.timestamp;
}

const mayHaveNewer = (found: Found | undefined, { partition, from, before }: Unread): boolean =>
  isNewer(found, { partition, offset: from, timestamp: before });

/**
 * Finds a topic's newest record of some kind, or the newest of each of several kinds in one pass. It
 * reads all partitions back from their ends.
 */
export class NewestRecordSearch {
  private unread: Unread[] = [];
  /** By kind. */
  private found: (Found | undefined)[] = [];
  private offsetsRead = 0;
  private excluding: Promise<unknown> | undefined;
  /** The result of `exclude`, until `unread` is reduced by it. */
  private excluded: readonly OffsetRange[] = [];

  /**
   * @param kindsOf gives the numbers of the wanted kinds that a record belongs to, counting from 0
   * @param exclude gives ranges that have no wanted record, and never rejects. The search does not
   *   wait for it.
   */
  constructor(
    private readonly log: EventLog,
    private readonly topic: TopicDescription,
    private readonly kindsOf: (record: LogRecord) => readonly number[] | Promise<readonly number[]>,
    private readonly exclude?: () => Promise<readonly OffsetRange[]>,
  ) {}

  /**
   * Searches for one kind, until the search is complete or the time is up.
   * @param earlier the result of an earlier run, whose records are not read again
   * @throws LogUnavailable, LogTopicGone
   */
  async run(timeUp: AbortSignal, earlier?: SearchProgress): Promise<SearchProgress> {
    this.found = [earlier?.found];
    return (await this.search(timeUp, Infinity, earlier))[0]!;
  }

  /**
   * Searches for several kinds, and also stops after about `maxOffsets`.
   * @returns the progress of each kind, from which `run` can continue
   * @throws LogUnavailable, LogTopicGone
   */
  runForAll(kinds: number, maxOffsets: number, timeUp: AbortSignal): Promise<SearchProgress[]> {
    this.found = Array.from({ length: kinds });
    return this.search(timeUp, maxOffsets);
  }

  private async search(timeUp: AbortSignal, maxOffsets: number, earlier?: SearchProgress) {
    const [starts, ends] = await Promise.all([
      this.log.admin.offsets(this.topic.name, 'earliest'),
      // The record may lie behind another producer's open transaction.
      this.log.admin.offsets(this.topic.name, 'highWatermark'),
    ]);
    const added = [...ends].map(([partition, to]) => {
      const from = earlier?.ends.get(partition) ?? 0;
      return { partition, from, to, step: FIRST_STEP, before: Infinity };
    });
    this.unread = [...(earlier?.unread ?? []), ...added].map((range) => ({
      ...range,
      from: Math.max(range.from, starts.get(range.partition) ?? 0),
    }));
    for (let goesOn = true; ; goesOn = await this.readStep(this.unread.pop()!, timeUp)) {
      this.unread = without(this.unread, this.excluded)
        .filter((range) => this.found.some((found) => mayHaveNewer(found, range)))
        .sort((one, other) => one.before - other.before || 0);
      this.excluded = [];
      const isOver = !goesOn || timeUp.aborted || this.offsetsRead >= maxOffsets;
      if (isOver || this.unread.length === 0) break;
    }
    return this.found.map((found): SearchProgress => {
      return { ends, unread: this.unread.filter((range) => mayHaveNewer(found, range)), found };
    });
  }

  /** Reads the end of a range. @returns false if the time is up, or the range has just expired */
  private async readStep(range: Unread, timeUp: AbortSignal): Promise<boolean> {
    const from = Math.max(range.from, range.to - range.step);
    this.offsetsRead += range.to - from;
    if (range.step >= EXCLUDE_FROM_STEP || this.offsetsRead >= EXCLUDE_FROM_OFFSETS)
      this.excluding ??= this.exclude?.().then((ranges) => (this.excluded = ranges));
    await using scan = new BoundedScan(this.log, this.topic, { ...range, from });
    let { before } = range;
    for (let count = 1; !timeUp.aborted && this.excluded.length === 0; count += 1) {
      const record = await peekUntil(scan, timeUp);
      if (record === undefined) break;
      const { partition, offset, timestamp } = record;
      if (count === 1) before = timestamp;
      for (const kind of await this.kindsOf(record))
        if (isNewer(this.found[kind], record)) this.found[kind] = { partition, offset, timestamp };
      scan.take();
      if (count % RECORDS_PER_TURN === 0) await nextTurn();
    }
    this.unread.push(
      { ...range, to: from, step: range.step * 2, before },
      { ...range, from: scan.position },
    );
    return scan.finished || this.excluded.length > 0;
  }
}
