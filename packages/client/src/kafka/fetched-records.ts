/** The records that Kafka has fetched for one partition, and the order in which they may run. Pure. */
import type { Place } from '../work/isolation.js';
import { hashOf, type Position } from './mark.js';
import type { KafkaMessage } from './session.js';

/** A queue's setting `ordering`. */
export type Ordering = 'none' | 'key' | 'key-or-partition' | 'partition';

/** The unfinished records that must run in turn, such as those of one key. Only the first may run. */
export interface Line {
  readonly name: string | number;
  readonly records: KafkaMessage[];
  /** That of the first record. */
  offset: number;
}

/** A record that may run in a batch. */
export interface Fetched extends Place {
  readonly record: KafkaMessage;
  /** Unset while the record is in the front. See `lineOf`. */
  line: Line | undefined;
}

/** The largest batch that the service's own client would make. */
export interface BatchSize {
  readonly maxSize: number;
  readonly maxBytes: number;
}

/** No more records are looked at while so many are in lines. A move can name them all. */
export const MOST_IN_LINES = 5_000;
/** About what a record takes in memory besides its key and its value. */
const RECORD_BYTES = 400;

/** A fetch with fewer records of the partition probably has mostly those of others. */
const FEW_RECORDS = 50;

function sizeOf({ key, value, headers }: KafkaMessage): number {
  let bytes = RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  for (const name in headers) bytes += headers[name]?.length ?? 0;
  return bytes;
}

const copyOf = <Bytes>(bytes: Bytes): Bytes =>
  (Array.isArray(bytes)
    ? bytes.map(copyOf)
    : Buffer.isBuffer(bytes)
      ? Buffer.from(bytes)
      : bytes) as Bytes;

function detach(record: KafkaMessage): void {
  const { key, value, headers = {} } = record;
  Object.assign(record, { key: copyOf(key), value: copyOf(value) });
  for (const name in headers) Object.assign(headers, { [name]: copyOf(headers[name]) });
}

/** Records with the same name run in turn. One that needs no order has its offset as its name. */
export function lineNameOf(ordering: Ordering, offset: number, key: Buffer | null): Line['name'] {
  if (ordering === 'partition') return '';
  if (ordering === 'none' || (ordering === 'key' && key === null)) return offset;
  return key?.toString('latin1') ?? '';
}

/**
 * A record is admitted, which puts it in its line, only when a slot is free. So with one slot and no
 * failure, offsets rise. Records that the starting position has a say about are admitted at once,
 * because only then is it known which of them are finished.
 */
export class FetchedRecords {
  /** The offset at which the next fetch begins. */
  fetchedUntil: number;
  /** Each record before it is finished, or in a line. */
  admittedUntil: number;
  /** The memory that the unfinished records take. */
  bytes = 0;
  readonly #batches: {
    readonly records: (KafkaMessage | undefined)[];
    readonly bytes: number;
    at: number;
  }[] = [];
  readonly #lines = new Map<Line['name'], Line>();
  /** The lines whose first record may start, by offset. */
  #ready: Line[] = [];
  /**
   * Admitted records of a batch, while there is no line. Most batches succeed, and lines would cost
   * them as much as the fetch.
   */
  readonly #front: Fetched[] = [];
  #inLines = 0;
  readonly #detached = new WeakSet<KafkaMessage>();
  /** `fetchedUntil` at the last `detachOld`. */
  #oldUntil = 0;

  /** @param isFinished is asked once for each record, in the order of the offsets */
  constructor(
    private readonly start: Position,
    readonly ordering: Ordering,
    private readonly isFinished: (offset: number, key: Buffer | null) => boolean,
  ) {
    this.fetchedUntil = this.admittedUntil = start.offset;
  }

  /** The lowest unfinished offset. */
  get offset(): number {
    let lowest = this.#front[0]?.offset ?? this.admittedUntil;
    for (const { offset } of this.#lines.values()) lowest = Math.min(lowest, offset);
    return lowest;
  }

  /** Whether `next` may return a line. */
  hasNext(mayAdmit: boolean): boolean {
    return this.#ready.length + this.#front.length > 0 || (mayAdmit && this.#canAdmit);
  }

  /**
   * Adds fetched records. It ignores those that it has had before.
   * @param until the offset after the fetched range, which may end with a transaction's marker
   * @param mostBytes it takes no further record once it has so many
   * @returns whether it has taken all
   */
  add(fetched: readonly KafkaMessage[], until: number, mostBytes: number): boolean {
    const records: KafkaMessage[] = [];
    const before = this.bytes;
    let isWhole = true;
    for (const record of fetched) {
      const offset = Number(record.offset);
      if (offset < this.fetchedUntil) continue;
      if (!(isWhole = this.bytes < mostBytes)) break;
      records.push(record);
      this.bytes += sizeOf(record);
      this.fetchedUntil = offset + 1;
    }
    if (isWhole) this.fetchedUntil = Math.max(this.fetchedUntil, until);
    const bytes = this.bytes - before - records.length * RECORD_BYTES;
    if (records.length > 0) this.#batches.push({ records, bytes, at: 0 });
    if (this.#batches.length === 0) this.admittedUntil = this.fetchedUntil;
    while (this.admittedUntil < this.start.until && this.#canAdmit) {
      const line = this.#admit();
      if (line) this.#ready.push(line);
    }
    return isWhole;
  }

  /** Takes the line with the lowest record that may start. Give it back with `succeeded` or `again`. */
  next(mayAdmit: boolean): Line | undefined {
    let line = this.#ready.shift();
    if (mayAdmit) while (line === undefined && this.#canAdmit) line = this.#admit();
    return line;
  }

  /** Finishes a line's first record. */
  succeeded(line: Line): void {
    if (this.#finishFirst(line)) this.again(line);
  }

  /**
   * The records that may run in one batch, by offset. They stay where they are until `batchDone` or
   * `hold`. Fetches that have piled up are joined, as a client that had waited would have got them.
   * @param size undefined: it admits no more records
   */
  batch(partition: number, size: BatchSize | undefined): Fetched[] {
    const isPlain = this.#lines.size === 0;
    const all = isPlain ? this.#front : this.#readyRecords(partition);
    let count = all.length;
    let bytes = all.reduce((sum, { record }) => sum + sizeOf(record) - RECORD_BYTES, 0);
    while (size && this.#canAdmit) {
      const fetch = this.#batches[0]!;
      const isFirst = this.#ready.length + this.#front.length === 0;
      [count, bytes] = [count + fetch.records.length - fetch.at, bytes + fetch.bytes];
      if (!isFirst && (count > size.maxSize || bytes > size.maxBytes)) break;
      while (this.#batches[0] === fetch && this.#canAdmit) {
        const record = this.#takeNext();
        if (record === undefined) continue;
        const line = isPlain ? undefined : this.#lineUp(record);
        if (isPlain) all.push({ partition, offset: Number(record.offset), record, line });
        else if (line!.records.length === 1) this.#ready.push(line!);
      }
    }
    return isPlain ? all.slice() : this.#readyRecords(partition);
  }

  /** Finishes the first records of a batch. */
  batchDone(done: readonly Fetched[]): void {
    for (const { record } of this.#front.splice(0, done.length)) {
      this.bytes -= sizeOf(record);
      this.#inLines -= 1;
    }
    for (const { line } of done) if (line) this.#finishFirst(line);
    const ready = this.#ready.filter(({ records }) => records.length > 0);
    this.#ready = ready.sort((one, other) => one.offset - other.offset);
  }

  lineOf(fetched: Fetched): Line {
    this.#lineUpFront();
    return fetched.line!;
  }

  /** Keeps a line out of batches, until `again`. */
  hold(line: Line): void {
    this.#ready = this.#ready.filter((each) => each !== line);
  }

  /** Lets a line's first record start. */
  again(line: Line): void {
    const before = this.#ready.findLastIndex(({ offset }) => offset < line.offset);
    this.#ready.splice(before + 1, 0, line);
  }

  /**
   * Copies the bytes of records that have waited since the last call. kafkajs's are views of its whole
   * response, so a few waiting records could keep gigabytes alive.
   */
  detachOld(): void {
    const few = this.#batches.filter(({ records }) => records.length < FEW_RECORDS);
    const front = { records: this.#front.map(({ record }) => record) };
    for (const { records } of [...this.#lines.values(), front, ...few])
      for (const record of records) {
        if (!record || Number(record.offset) >= this.#oldUntil || this.#detached.has(record))
          continue;
        this.#detached.add(record);
        detach(record);
      }
    this.#oldUntil = this.fetchedUntil;
  }

  /** What is finished, in the short form of a mark. */
  position(): Position {
    this.#lineUpFront();
    const { offset, admittedUntil: until, start } = this;
    if (until < start.until) return { offset, until: start.until, unfinished: start.unfinished };
    if (this.ordering === 'partition') return { offset, until: offset, unfinished: [] };
    const unfinished = Array.from(this.#lines.values(), (line) =>
      typeof line.name === 'number' ? [line.offset] : [line.offset, hashOf(line.records[0]!.key)],
    );
    return { offset, until, unfinished: unfinished.sort((one, other) => one[0]! - other[0]!) };
  }

  /** What is finished, with at most so many of the unfinished offsets. */
  finished(most = MOST_IN_LINES): { until: number; except: number[] } {
    this.#lineUpFront();
    const all = [...this.#lines.values()]
      .flatMap(({ records }) => records.map(({ offset }) => Number(offset)))
      .sort((one, other) => one - other);
    return { until: all[most] ?? this.admittedUntil, except: all.slice(0, most) };
  }

  /** @returns whether the line has more records */
  #finishFirst(line: Line): boolean {
    const { name, records } = line;
    this.bytes -= sizeOf(records.shift()!);
    this.#inLines -= 1;
    if (records.length === 0) this.#lines.delete(name);
    else line.offset = Number(records[0]!.offset);
    return records.length > 0;
  }

  get #canAdmit(): boolean {
    return this.#batches.length > 0 && this.#inLines < MOST_IN_LINES;
  }

  #readyRecords(partition: number): Fetched[] {
    const all = this.#ready.flatMap((line) =>
      line.records.map((record) => ({ partition, offset: Number(record.offset), record, line })),
    );
    return all.sort((one, other) => one.offset - other.offset);
  }

  #lineUpFront(): void {
    for (const each of this.#front.splice(0)) {
      each.line = this.#lineUp(each.record);
      if (each.line.records.length === 1) this.#ready.push(each.line);
    }
  }

  /** Admits the next record. @returns its line if that is a new one */
  #admit(): Line | undefined {
    const record = this.#takeNext();
    const line = record && this.#lineUp(record);
    return line?.records.length === 1 ? line : undefined;
  }

  /** @returns the next record, unless it is finished. The caller must keep it. */
  #takeNext(): KafkaMessage | undefined {
    const batch = this.#batches[0]!;
    const record = batch.records[batch.at]!;
    batch.records[batch.at++] = undefined;
    if (batch.at === batch.records.length) this.#batches.shift();
    const offset = Number(record.offset);
    this.admittedUntil = this.#batches.length > 0 ? offset + 1 : this.fetchedUntil;
    if (this.isFinished(offset, record.key)) return void (this.bytes -= sizeOf(record));
    this.#inLines += 1;
    return record;
  }

  #lineUp(record: KafkaMessage): Line {
    const offset = Number(record.offset);
    const name = lineNameOf(this.ordering, offset, record.key);
    const known = this.#lines.get(name);
    known?.records.push(record);
    if (known) return known;
    const line = { name, records: [record], offset };
    this.#lines.set(name, line);
    return line;
  }
}
