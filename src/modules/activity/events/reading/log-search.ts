import { setImmediate as nextTurn } from 'node:timers/promises';
import pLimit from 'p-limit';

import { RECORDS_PER_TURN } from '#kafka/client/bounded-scan.js';
import type { EventLog, OffsetAt, TopicDescription } from '#kafka/client/event-log.js';
import { LogError, LogOffsetOutOfRange, LogTopicGone } from '#kafka/client/log.errors.js';
import type { OffsetRange } from '#kafka/client/offset-ranges.js';
import { ReverseScan } from '#kafka/client/reverse-scan.js';
import { RegistryUnavailable } from '#kits/schema-registry/registry.errors.js';
import type { EventPosition } from '#model/deliveries/delivery-status.js';
import { millisecondsOf } from '#model/events/record-time.js';
import type { LogRecord } from '#model/log/log-record.js';
import { tagOf, type SearchPosition } from '../domain/search-position.js';

/** Limits of one request. They count once the newest record of each partition is known. */
const MAX_BYTES = 64 * 1024 * 1024;
const MAX_MS = 1_000;
/** Ends a phase that hangs. It is later than MAX_MS, so a slow Kafka still allows progress. */
const PHASE_WITHIN_MS = 10_000;
const PARALLEL_REQUESTS = 8;
/** To bound the memory, further partitions drop their first records until it is their turn. */
const BUFFERED_PARTITIONS = 32;

/** What to search for. */
export interface SearchTask<Found> {
  readonly topics: readonly string[];
  /** Unix milliseconds; 0: the start of the log. */
  readonly from: number;
  /** Whether to begin at the end of the log, whatever the clocks of producers say. */
  readonly atEnd: boolean;
  readonly limit: number;
  /** The search reads nothing below this offset of a partition. */
  readonly firstOffset?: (at: Omit<EventPosition, 'offset'>) => number;
  /** Gives the parts of a topic's ranges that may have a result, in ascending order. */
  readonly narrow?: (topic: TopicDescription, ranges: OffsetRange[]) => Promise<OffsetRange[]>;
  /** Returns undefined for other records. @param ahead gives the partition's next records */
  pick(
    record: LogRecord,
    topicId: string,
    ahead: () => readonly LogRecord[],
  ): Promise<Found | undefined>;
}

/** One partition of a search. */
interface Source {
  readonly topic: TopicDescription;
  readonly scan: ReverseScan;
  /** The time of its next record; undefined: this request reads no more of it. */
  nextAt?: number;
}

/** One request's part of a search. It merges the partitions of all topics, newest record first. */
export class LogSearch<Found> {
  readonly found: Found[] = [];
  /** Topics of which a part could not be read. */
  readonly skipped = new Set<string>();
  private sources: readonly Source[] = [];
  private stalled!: AbortSignal;
  /** Retention has deleted a range meanwhile. The next request looks up the new bounds. */
  private isOutdated = false;

  constructor(
    private readonly log: EventLog,
    private readonly task: SearchTask<Found>,
    private readonly start: SearchPosition,
  ) {}

  /** Reads until it reaches a limit. @returns where to continue; undefined: it is complete */
  async run(): Promise<SearchPosition | undefined> {
    const opened = await this.inParallel(this.task.topics, (name) =>
      this.orSkip(name, () => this.open(name)),
    );
    this.sources = opened.flatMap((sources) => sources ?? []);
    const unread = this.sources.filter(({ scan }) => !scan.finished);
    await this.inParallel(unread, async (source, index) => {
      source.nextAt = await this.orSkip(source.topic.name, () => this.nextTime(source));
      if (index >= BUFFERED_PARTITIONS) await source.scan.close();
    });
    const backTo = await this.merge(unread);
    for (const { topic, scan } of unread) if (scan.gaps.length > 0) this.skipped.add(topic.name);
    return this.isOutdated || newestOf(unread) ? this.positionAt(backTo) : undefined;
  }

  private async open(name: string): Promise<readonly Source[]> {
    const topic = await this.log.admin.describeTopic(name);
    if (topic === undefined) return [];
    const { from, atEnd } = this.task;
    const named = this.start.offsets.get(tagOf(topic.id));
    const [starts, ends, latest] = await Promise.all([
      this.offsets(name, from === 0 ? 'earliest' : { timestamp: from }),
      this.offsets(name, atEnd ? 'latest' : { timestamp: this.start.backTo }),
      // The log may have been truncated since the cursor was made.
      named && this.offsets(name, 'latest'),
    ]);
    const ranges = [...ends].flatMap(([partition, end]) => {
      const to = Math.min(named?.get(partition) ?? end, latest?.get(partition) ?? end);
      const first = starts.get(partition);
      if (first === undefined) return [];
      const wanted = this.task.firstOffset?.({ topic: name, topicId: topic.id, partition }) ?? 0;
      return { partition, from: Math.max(first, wanted), to };
    });
    if (ranges.length < topic.partitions.length) this.skipped.add(name);
    const parts = (await this.task.narrow?.(topic, ranges)) ?? ranges;
    return ranges.map((range) => {
      const own = parts.filter(({ partition }) => partition === range.partition);
      return { topic, scan: new ReverseScan(this.log, topic, range, own) };
    });
  }

  /** @returns the time that the search has reached */
  private async merge(sources: readonly Source[]): Promise<number> {
    this.stalled = AbortSignal.timeout(PHASE_WITHIN_MS);
    const endsAt = performance.now() + MAX_MS;
    let { backTo } = this.start;
    let bytes = 0;
    const takeFrom = async (source: Source): Promise<number | undefined> => {
      const { scan, topic } = source;
      const record = await scan.peek(this.stalled);
      if (record === undefined) return undefined;
      scan.take();
      bytes += record.bytes;
      const found = await this.task.pick(record, topic.id, () => scan.buffered);
      if (found !== undefined) this.found.push(found);
      return this.nextTime(source);
    };
    for (let count = 1; !this.isOutdated && this.found.length < this.task.limit; count += 1) {
      const source = newestOf(sources);
      if (source === undefined) break;
      backTo = source.nextAt!;
      source.nextAt = await this.orSkip(source.topic.name, () => takeFrom(source));
      if (count % RECORDS_PER_TURN === 0) await nextTurn();
      if (bytes >= MAX_BYTES || performance.now() > endsAt) break;
    }
    return Math.max(this.task.from, Math.min(backTo, this.start.to));
  }

  private async nextTime({ scan }: Source): Promise<number | undefined> {
    const record = await scan.peek(this.stalled);
    return record && Math.floor(millisecondsOf(record.timestamp));
  }

  /** Names the partitions that a lookup of the time would not bring back to where they are. */
  private async positionAt(backTo: number): Promise<SearchPosition> {
    const offsets = new Map<string, Map<number, number>>();
    const topics = Map.groupBy(this.sources, ({ topic }) => topic);
    await this.inParallel([...topics], async ([{ name, id }, sources]) => {
      const byTime = await this.orSkip(name, () => this.offsets(name, { timestamp: backTo }));
      const others = sources
        .filter(({ scan }) => !scan.isAt(byTime?.get(scan.partition) ?? -1))
        .map(({ scan }) => [scan.partition, scan.position] as const);
      if (others.length > 0) offsets.set(tagOf(id), new Map(others));
    });
    return { to: this.start.to, backTo, offsets };
  }

  /** The result lacks the partitions that have no leader. */
  private offsets(topic: string, at: OffsetAt): Promise<ReadonlyMap<number, number>> {
    return this.log.admin.offsets(topic, at, []);
  }

  private inParallel<Item, Result>(
    items: readonly Item[],
    work: (item: Item, index: number) => Promise<Result>,
  ): Promise<Result[]> {
    this.stalled = AbortSignal.timeout(PHASE_WITHIN_MS);
    const limit = pLimit(PARALLEL_REQUESTS);
    return Promise.all(items.map((item, index) => limit(work, item, index)));
  }

  /** Reports a topic that cannot be read as skipped, so that the others still have results. */
  private async orSkip<Result>(
    topic: string,
    read: () => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      this.stalled.throwIfAborted();
      return await read();
    } catch (error) {
      const isOutage = error instanceof LogError || error instanceof RegistryUnavailable;
      if (!isOutage && error !== this.stalled.reason) throw error;
      if (error instanceof LogOffsetOutOfRange) this.isOutdated = true;
      else if (!(error instanceof LogTopicGone)) this.skipped.add(topic);
      return undefined;
    }
  }
}

function newestOf(sources: readonly Source[]): Source | undefined {
  let newest: Source | undefined;
  for (const source of sources)
    if ((source.nextAt ?? -Infinity) > (newest?.nextAt ?? -Infinity)) newest = source;
  return newest;
}
