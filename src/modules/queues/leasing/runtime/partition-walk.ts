/**
 * Finds the candidates for a queue's job list, in the list's order. See
 * docs/design/engine.md#job-states-and-lists.
 */
import type { KeptRecord } from '#engine/core/checkpoint.js';
import { rangeOf } from '#engine/core/overflow/overflow-range.js';
import { ReadEvent } from '#engine/runtime/read-event.js';
import { BoundedScan } from '#kafka/client/bounded-scan.js';
import type { EventLog } from '#kafka/client/event-log.js';
import { LogUnavailable } from '#kafka/client/log.errors.js';
import type { PartitionAddress } from '#kafka/client/protocol/partition-address.js';
import { isLost, readRecords } from '#kafka/client/read-record.js';
import { ReverseScan } from '#kafka/client/reverse-scan.js';
import type { ListQuestion } from '#model/deliveries/lease-shapes.js';
import type { LogRecord } from '#model/log/log-record.js';
import { isNewestFirst } from '../../domain/job-list.js';
import type { KnownJob, LaneListing } from '../core/lane-listing.js';
import { hasOverflow } from './list-candidates.js';

const RECORDS_AT_ONCE = 64;
/**
 * How many bytes of stored records a request loads at once, divided among its partitions, but at
 * least one record for each.
 */
const ROW_BYTES_AT_ONCE = 2_000_000;
const READ_MS = 10_000;

/** An offset that the walk has examined. Without `read`, it only moves the list's cursor. */
export interface Step {
  readonly partition: number;
  readonly offset: number;
  readonly read?: ReadEvent;
  readonly known?: KnownJob;
}

/** The three sources of a partition's jobs: its owner's memory, `pending_records`, and the log. */
export interface WalkSources {
  readonly address: PartitionAddress;
  readonly lane: LaneListing;
  readonly rows: readonly KnownJob[];
  /** The range of log offsets that the list may include. */
  readonly bounds: Readonly<Record<'from' | 'to', number>>;
  keptRecords(
    jobs: readonly KnownJob[],
    maxBytes: number,
  ): Promise<readonly (KeptRecord | undefined)[]>;
}

/**
 * Walks through one partition by offset, and merges the jobs that are known from memory or from
 * rows in Postgres with the records in the log.
 */
export class PartitionWalk {
  /** The next step, or undefined if the walk has no more for this request. */
  head: Step | undefined;
  /** Whether the partition may have more steps, which only the next request can find. */
  isCut = false;
  private readonly sign: 1 | -1;
  private readonly known: KnownJob[];
  private readonly others: Set<number>;
  /** The jobs from memory and rows are complete only up to this offset, multiplied by `sign`. */
  private readonly horizon: number;
  private readonly scans: (BoundedScan | ReverseScan)[];
  private readonly timeUp = AbortSignal.timeout(READ_MS);
  private kept = new Map<KnownJob, KeptRecord | undefined>();
  private fetched: readonly LogRecord[] = [];

  constructor(
    private readonly log: EventLog,
    private readonly sources: WalkSources,
    private readonly question: ListQuestion,
  ) {
    const { lane, rows } = sources;
    this.sign = isNewestFirst(question.state) ? -1 : 1;
    this.others = new Set(lane.others);
    // Memory comes last, because it is newer than a row.
    const all = [...rows, ...lane.known];
    this.known = [...new Map(all.map((each) => [each.offset + each.topicId, each])).values()];
    this.known.sort((one, other) => this.sign * (one.offset - other.offset));
    const last = this.known[question.count - 1];
    this.horizon = last ? this.sign * last.offset : Infinity;
    this.scans = this.scansOf(lane, question);
  }

  /**
   * Moves `head` to the partition's next offset in the list's order, and loads its event if that
   * may belong in the list. `head` becomes undefined if this request can find no more.
   * @throws LogUnavailable, DatabaseUnavailable
   */
  async advance(): Promise<void> {
    const { partition } = this.sources.address;
    const record = await this.peek();
    const [known] = this.known;
    const isKnown = known && (!record || this.sign * (known.offset - record.offset) <= 0);
    const offset = isKnown ? known.offset : record?.offset;
    this.isCut ||= (offset === undefined ? Infinity : this.sign * offset) > this.horizon;
    this.head = undefined;
    if (offset === undefined || this.isCut) return;
    if (offset === record?.offset) this.scans[0]!.take();
    let read: ReadEvent | undefined;
    if (!this.others.has(offset)) read = isKnown ? await this.load(known) : this.admit(record!);
    this.head = { partition, offset, read, known: isKnown ? this.known.shift() : undefined };
  }

  async close(): Promise<void> {
    await Promise.all(this.scans.map((scan) => scan.close()));
  }

  private scansOf({ partition, edge, overflow }: LaneListing, { state, after }: ListQuestion) {
    const { address, bounds } = this.sources;
    const topic = { name: address.topic, id: address.topicId };
    const last = after[partition]!;
    const range = (from: number, to: number) => ({
      partition,
      from: Math.max(from, bounds.from),
      to: Math.min(to, bounds.to),
    });
    if (bounds.from >= bounds.to) return [];
    if (this.sign < 0) return [new ReverseScan(this.log, topic, range(0, Math.min(edge, last)))];
    if (state !== 'waiting') return [];
    const { from, until } = rangeOf(overflow?.all ?? []);
    return [
      range(Math.max(from, last + 1), Math.min(until, edge)),
      range(Math.max(edge, last + 1), Infinity),
    ].flatMap((each) => (each.from < each.to ? new BoundedScan(this.log, topic, each) : []));
  }

  private async peek(): Promise<LogRecord | undefined> {
    for (let scan; (scan = this.scans[0]); await this.scans.shift()!.close()) {
      // Do not read the log yet while a known job comes before the scan's position.
      if (this.sign > 0 && (this.known[0]?.offset ?? Infinity) < scan.position) return undefined;
      try {
        const record = await scan.peek(this.timeUp);
        if (record !== undefined) return record;
      } catch (error) {
        const { aborted } = this.timeUp;
        // Without a step, the cursor would stay where it is, and a client would ask for ever.
        if (aborted && !this.head) throw new LogUnavailable('Kafka did not answer in time.');
        if (!aborted && !isLost(error)) throw error;
        // The next request gets a new time limit, and new bounds if retention has deleted the
        // range.
        this.isCut = true;
      }
    }
    return undefined;
  }

  /**
   * Returns a log record's event if it may belong in the list: a waiting job for an oldest-first
   * list, and any other for a newest-first one. A record waits if the lane has not read it yet, or
   * if a limit has left it in the log, in an overflow range.
   */
  private admit(record: LogRecord): ReadEvent | undefined {
    const { edge, overflow } = this.sources.lane;
    const read = ReadEvent.of(record);
    const waits = read.offset >= edge || hasOverflow(read, overflow);
    return waits === this.sign > 0 ? read : undefined;
  }

  /** @returns undefined if the event is gone. The job's next attempt records that gap. */
  private async load(known: KnownJob): Promise<ReadEvent | undefined> {
    const { address } = this.sources;
    const { topicId, offset } = known;
    if (known.rowHasRecord) {
      if (!this.kept.has(known)) {
        const next = this.known.slice(0, this.question.count);
        const maxBytes = ROW_BYTES_AT_ONCE / this.question.after.length;
        const records = await this.sources.keptRecords(next, maxBytes);
        this.kept = new Map(records.map((record, at) => [next[at]!, record]));
      }
      const kept = this.kept.get(known);
      return kept && ReadEvent.at(kept, { ...address, topicId, offset });
    }
    if (topicId !== address.topicId) return undefined;
    const find = () => this.fetched.find((each) => each.offset === offset);
    // Start the fetch a little earlier, so that a newest-first list gets its next records with it.
    // If those are so large that the fetch ends before `offset`, fetch again from there.
    const near = this.known.findLast(
      (each) => each.offset <= offset && each.offset > offset - RECORDS_AT_ONCE,
    )!;
    for (const from of new Set([near.offset, offset])) {
      if (find()) break;
      try {
        this.fetched = await readRecords(
          this.log,
          { ...address, offset: from },
          READ_MS,
          RECORDS_AT_ONCE,
        );
      } catch (error) {
        if (!isLost(error)) throw error;
      }
    }
    const record = find();
    return record && ReadEvent.of(record);
  }
}

/**
 * Merges the partitions into one job list: returns the walk whose next record comes first in the
 * list's order of time. Returns undefined if the page must end, because all walks are finished, or
 * because one was cut short and may have the job that comes next.
 */
export function nextWalk(walks: readonly PartitionWalk[], newestFirst: boolean) {
  const rank = ({ head }: PartitionWalk): number =>
    head!.read ? head!.read.timestamp * (newestFirst ? -1 : 1) : -Infinity;
  let next: PartitionWalk | undefined;
  for (const walk of walks) {
    if (walk.isCut) return undefined;
    if (walk.head && (!next || rank(walk) < rank(next))) next = walk;
  }
  return next;
}
