import { Inject, Injectable } from '@nestjs/common';

import { type EventPredicate } from '#model/events/filter/compile-filter.js';

import { BoundedScan, peekUntil, type UnreadablePart } from '#kafka/client/bounded-scan.js';
import { EVENT_LOG, type EventLog } from '#kafka/client/event-log.js';
import { ReverseScan } from '#kafka/client/reverse-scan.js';
import { seesTopicFigures } from '#kits/auth/permissions.js';
import type { Principal } from '#kits/auth/principal.js';
import { readOnce } from '#kits/schema-registry/read-once.js';
import { RecordDecoder } from '#kits/schema-registry/record-decoder.js';
import { offlineOf } from '#kits/subscriptions/positions/topic-ends.js';
import type { LogRecord } from '#model/log/log-record.js';
import { encodeBrowseCursor } from '../domain/browse-cursor.js';
import type { PartitionRange } from '../domain/topic-range.js';
import {
  BrowseStart,
  type BrowsedTopic,
  type BrowseQuery,
  foundEvent,
  wantedBy,
} from '../reading/browse-start.js';
import type { FoundEvent } from '../reading/reader-items.js';

type Scan = BoundedScan | ReverseScan;

/** Limits of one query: a rare filter causes several small requests instead of a huge one. */
const MAX_SCANNED = 10_000;
const MAX_BYTES = 4 * 1024 * 1024;
const MAX_MS = 3_000;

/** How far a query has scanned a partition, in offsets. */
export interface Scanned {
  readonly partition: number;
  /** The end of the query's range, exclusive. */
  readonly toOffset: number;
  /** A tenant gets neither count. */
  readonly examined?: number;
  readonly remaining?: number;
}

/** The result of one query, with a cursor if there is more to scan. */
export interface BrowsePage {
  readonly found: readonly FoundEvent[];
  /** Unreadable parts that were skipped. */
  readonly gaps: readonly UnreadablePart[];
  readonly scanned: readonly Scanned[];
  /** The partitions that were left out because they have no leader, if any. */
  readonly offlinePartitions?: readonly number[];
  readonly nextCursor: string | null;
}

/** Reads a topic without a subscription: without leases or positions, and with limited work. */
@Injectable()
export class BrowseEvents {
  constructor(
    @Inject(EVENT_LOG) private readonly log: EventLog,
    private readonly start: BrowseStart,
    private readonly decoder: RecordDecoder,
  ) {}

  /**
   * Returns events of all partitions in the order of their timestamps.
   * @throws TopicNotFound, TopicForbidden, PositionInvalid, CursorInvalid,
   *   FilterInvalid, LogUnavailable, RegistryUnavailable
   */
  async execute(principal: Principal, topicName: string, query: BrowseQuery): Promise<BrowsePage> {
    const wanted = wantedBy(principal, query);
    const topic = await this.start.requireTopic(principal, topicName);
    const ranges = await this.start.ranges(topic, query, query.limit);
    const ScanInOrder = query.order === 'newest' ? ReverseScan : BoundedScan;
    const scans = ranges.map((range) => new ScanInOrder(this.log, topic, range));
    try {
      const found = await this.scanAll(principal, scans, wanted, query);
      const gaps = scans.flatMap((scan) => scan.gaps);
      const scanned = scans.map((scan, index) => scannedBy(principal, scan, ranges[index]!));
      const maySkip = query.order === 'newest' && query.partition === undefined;
      const read = new Set(ranges.map(({ partition }) => partition));
      const offlinePartitions = maySkip ? offlineOf(this.log, topicName, read) : undefined;
      return { found, gaps, scanned, offlinePartitions, nextCursor: nextCursor(topic, scans) };
    } finally {
      await Promise.all(scans.map((scan) => scan.close()));
    }
  }

  private async scanAll(
    principal: Principal,
    scans: readonly Scan[],
    wanted: EventPredicate,
    { limit, order, raw }: BrowseQuery,
  ): Promise<readonly FoundEvent[]> {
    const timeUp = AbortSignal.timeout(MAX_MS);
    const found: FoundEvent[] = [];
    // The next record of each scan. Only the scan whose record was taken is asked again.
    const heads: (LogRecord | undefined)[] = [];
    for (const scan of scans) heads.push(await peekUntil(scan, timeUp));
    const view = { tenant: principal.tenant, raw };
    let bytes = 0;
    let taken: number | undefined;
    for (let scanned = 0; scanned < MAX_SCANNED && bytes < MAX_BYTES; scanned += 1) {
      if (found.length === limit) break;
      if (taken !== undefined) heads[taken] = await peekUntil(scans[taken]!, timeUp);
      taken = firstOf(heads, order === 'newest' ? -1 : 1);
      if (taken === undefined || timeUp.aborted) break;
      const record = heads[taken]!;
      const scan = scans[taken]!;
      scan.take();
      const event = await readOnce(this.decoder, record, view, () => scan.buffered);
      if (event === undefined || !wanted(event)) continue;
      found.push(foundEvent(principal, record, event));
      bytes += Math.max(record.bytes, event.data?.length ?? 0);
    }
    return found;
  }
}

function scannedBy(
  principal: Principal,
  scan: Scan,
  { partition, from, to }: PartitionRange,
): Scanned {
  if (!seesTopicFigures(principal)) return { partition, toOffset: to };
  const left = scan instanceof ReverseScan ? scan.position - from : to - scan.position;
  const remaining = Math.max(0, left);
  return { partition, toOffset: to, examined: Math.max(0, to - from) - remaining, remaining };
}

/** The index of the record that comes first; undefined: nothing is left. */
function firstOf(heads: readonly (LogRecord | undefined)[], direction: 1 | -1): number | undefined {
  let first: number | undefined;
  let earliest = Infinity;
  heads.forEach((record, index) => {
    if (record === undefined || direction * record.timestamp >= earliest) return;
    first = index;
    earliest = direction * record.timestamp;
  });
  return first;
}

function nextCursor(topic: BrowsedTopic, scans: readonly Scan[]): string | null {
  const open = scans.filter((scan) => !scan.finished);
  if (open.length === 0) return null;
  return encodeBrowseCursor({
    topicId: topic.id,
    offsets: new Map(open.map((scan) => [scan.partition, scan.position])),
  });
}
