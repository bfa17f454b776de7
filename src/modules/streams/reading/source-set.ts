import { rematchOffset } from '#kits/subscriptions/domain/subscription-matcher.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import type { Cursor } from '../domain/cursor.js';
import type { SkippedRange } from '../domain/skipped.js';
import type { PartitionSource } from './partition-source.js';
import type { Budget } from './reader-items.js';
import type { EventOf } from './record-events.js';

/** After this many records, other work of the process can run. */
const SCAN_AT_ONCE = 2_000;
/** A record counts once more for each so many bytes that decoding has added. */
const BYTES_PER_SCAN = 1_024;
/** Size of an event in addition to its record. */
const EVENT_OVERHEAD_BYTES = 200;

/** The state after taking records. */
export interface Taken {
  readonly left: Budget;
  /**
   * `now`: records were taken, and more may be ready. `soon`: they, or their schemas, are being fetched. `none`: the log
   * has no more yet.
   */
  readonly more: 'now' | 'soon' | 'none';
}

/** A reader's partitions, merged fairly into one stream. */
export class SourceSet {
  private readonly sources = new Map<number, PartitionSource>();
  private firstIndex = 0;

  get size(): number {
    return this.sources.size;
  }

  get partitions(): readonly number[] {
    return [...this.sources.keys()].sort((one, other) => one - other);
  }

  has(partition: number): boolean {
    return this.sources.has(partition);
  }

  [Symbol.iterator](): IterableIterator<PartitionSource> {
    return this.sources.values();
  }

  add(source: PartitionSource): void {
    this.sources.set(source.partition, source);
  }

  drop(source: PartitionSource): void {
    // A dropped source may report a lost position late, when another source has its partition.
    if (this.sources.get(source.partition) === source) this.sources.delete(source.partition);
    source.close();
  }

  dropAll(): void {
    for (const source of this.sources.values()) this.drop(source);
  }

  /** Goes back to a cursor. Everything after it is delivered again. */
  rewindTo(cursor: Cursor, subscription: SubscriptionState): void {
    const { topicId, filterRevision } = cursor;
    const named = new Map(cursor.positions.map((position) => [position.partition, position]));
    for (const source of this.sources.values()) {
      const at = topicId === source.position.topicId ? named.get(source.partition) : undefined;
      if (source.rewind(at)) rematch(source, subscription, filterRevision);
    }
  }

  /** Goes back to the start of all filters that are newer than the given one. */
  rematch(subscription: SubscriptionState, filterRevision: number): void {
    for (const source of this.sources.values()) rematch(source, subscription, filterRevision);
  }

  /** Positions in one incarnation of the topic, encoded for a cursor. */
  positionsIn(topicId: string): string {
    let text = '';
    for (const { position, cursorPart } of this.sources.values()) {
      if (position.topicId !== topicId) continue;
      text = text === '' ? cursorPart : `${text}~${cursorPart}`;
    }
    return text;
  }

  /** The offsets that were skipped since each partition's last event. */
  skippedIn(topicId: string): readonly SkippedRange[] {
    return [...this.sources.values()].flatMap(
      ({ partition, epoch, position, skippedFrom: from }) => {
        const { offset, leaderEpoch } = position;
        const hasSkipped = position.topicId === topicId && from < offset;
        return hasSkipped ? [{ partition, epoch, from, offset, leaderEpoch }] : [];
      },
    );
  }

  /**
   * Takes the available records while the budget lasts, and fetches the next ones.
   * @param use called after each record is taken, so positions are already after it. @returns
   * whether the record is an event for the client, and so counts against the budget
   */
  take(
    budget: Budget,
    eventOf: EventOf,
    use: (record: LogRecord, event: CloudEvent, source: PartitionSource) => boolean,
  ): Taken {
    let { maxEvents: events, maxBytes: bytes } = budget;
    let scans = SCAN_AT_ONCE;
    const now = performance.now();
    for (const source of this.sources.values()) source.dropStale(now);
    for (const source of this.rotated())
      while (events > 0 && bytes > 0 && scans > 0) {
        const record = source.peek();
        const event = record && eventOf(record, source);
        if (record === undefined || event === undefined) break;
        source.shift();
        const added = Math.max(0, (event.data?.length ?? 0) - record.bytes);
        scans -= 1 + Math.floor(added / BYTES_PER_SCAN);
        if (!use(record, event, source)) continue;
        events -= 1;
        bytes -= record.bytes + added + EVENT_OVERHEAD_BYTES;
      }
    for (const source of this.sources.values()) source.demand();
    return {
      left: { maxEvents: events, maxBytes: bytes },
      more: this.more(scans < SCAN_AT_ONCE),
    };
  }

  private more(hasTaken: boolean): Taken['more'] {
    for (const source of this.sources.values())
      if (source.hasMore) return hasTaken ? 'now' : 'soon';
    return 'none';
  }

  /** Starts with another source each time, so that none waits for a busy one. */
  private rotated(): readonly PartitionSource[] {
    const all = [...this.sources.values()];
    this.firstIndex = all.length === 0 ? 0 : (this.firstIndex + 1) % all.length;
    return [...all.slice(this.firstIndex), ...all.slice(0, this.firstIndex)];
  }
}

function rematch(
  source: PartitionSource,
  subscription: SubscriptionState,
  filterRevision: number,
): void {
  const { partition, position } = source;
  const rematched = rematchOffset(subscription, partition, { ...position, filterRevision });
  const offset = Math.max(rematched, source.notBefore);
  if (offset < position.offset) source.seek({ ...position, offset });
}
