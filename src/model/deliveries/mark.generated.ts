/** `npm run generate` copies this file from packages/client/src/kafka/mark.ts. Do not edit it. */
/**
 * A mark is the metadata that a member adds to its commits. It tells a partition's next member
 * which records after the committed offset are finished, and whether the queue knows of them. A
 * commit without a mark is somebody else's (docs/design/group-members.md). Pure.
 */

/** Which records of a partition are finished. See the route `heartbeat`. */
export interface Position {
  /** The lowest unfinished offset. */
  readonly offset: number;
  /** The records before it are finished, except for `unfinished`. Without any, it may lag behind `offset`. */
  readonly until: number;
  /** Offsets, ascending. An entry with a key's hash includes the later records of that key. */
  readonly unfinished: readonly (readonly number[])[];
}

/** What a member knows about a partition. */
export interface Mark extends Position {
  /** `queue`: all that is finished is stored there. `kafka`: the queue must first follow the mark. */
  readonly source: 'queue' | 'kafka';
  /** The end of the uid of the queue that `until` and `unfinished` come from, or `''`. */
  readonly queue: string;
  /** The partition's epoch in that queue. */
  readonly epoch: number;
  /** Whether members wait for Millrace when it is away, instead of reading Kafka. */
  readonly mustWait: boolean;
  /** Set if the group had no commit: the offset at which a member chose to start. */
  readonly guessedFrom?: number | undefined;
}

/** Kafka's default of `offset.metadata.max.bytes`, less some room for the first fields. */
const MAX_ENTRIES_LENGTH = 3_950;
/**
 * What follows the last space is ignored. Confluent's client appends a character to the metadata that
 * it writes, and drops the last one of all that it reads, so a mark ends with one to spare.
 */
const FORM = /^millrace1 ([qk]) ([w-]) (\w*) (\w+) (\w*) (\w+) (\w+) ([\w.,]*) /;

const short = (value: number | undefined): string => value?.toString(36) ?? '';
export const long = (text: string): number => Number.parseInt(text, 36);

/** The lowest 24 bits of FNV-1a, as Millrace computes them. A missing key counts as an empty one. */
export function hashOf(key: Uint8Array | null): number {
  let hash = 0x811c9dc5;
  for (const byte of key ?? []) hash = Math.imul(hash ^ byte, 0x01000193);
  return hash & 0xffffff;
}

/** Whether a position says that a record from its `offset` on is finished. */
export function isFinished(position: Position, offset: number, key: Uint8Array | null): boolean {
  if (offset >= position.until) return false;
  const hash = hashOf(key);
  return !position.unfinished.some(
    (entry) => entry[0] === offset || (entry[1] === hash && entry[0]! < offset),
  );
}

/** A position that calls nothing finished from `limit` on. */
export function cutAt<Cut extends Position>(position: Cut, limit: number): Cut {
  const [offset, until] = [Math.min(position.offset, limit), Math.min(position.until, limit)];
  const unfinished = offset < until ? position.unfinished.filter(([each]) => each! < until) : [];
  return { ...position, offset, until: Math.max(offset, until), unfinished };
}

/** The metadata for a commit of `mark.offset`. What does not fit counts as unfinished. */
export function encodeMark(whole: Mark, maxEntriesLength = MAX_ENTRIES_LENGTH): string {
  const mark = cutAt(whole, Infinity);
  const entries: string[] = [];
  let [last, length, { until }] = [0, 0, mark];
  for (const [offset, hash] of mark.unfinished) {
    const entry = short(offset! - last) + (hash === undefined ? '' : `.${short(hash)}`);
    if ((length += entry.length + 1) > maxEntriesLength) {
      until = Math.max(mark.offset, offset!);
      break;
    }
    entries.push(entry);
    last = offset!;
  }
  const { source, mustWait, queue, epoch, guessedFrom, offset } = mark;
  const numbers = [epoch, guessedFrom, offset, until].map(short);
  return ['millrace1', source[0], mustWait ? 'w' : '-', queue, ...numbers, entries, '#'].join(' ');
}

/**
 * Reads a commit's metadata. Returns undefined if it is no mark, or was made for another offset, as
 * when a tool has copied it to another cluster.
 */
export function decodeMark(offset: number, metadata: string | null): Mark | undefined {
  const [, source, waits, queue, epoch, guess, at, until, entries] =
    FORM.exec(metadata ?? '') ?? [];
  if (at === undefined || long(at) !== offset) return undefined;
  let last = 0;
  const unfinished = (entries ? entries.split(',') : []).map((entry) => {
    const [step, ...hash] = entry.split('.').map(long);
    return [(last += step!), ...hash];
  });
  const mark: Mark = {
    source: source === 'q' ? 'queue' : 'kafka',
    mustWait: waits === 'w',
    queue: queue!,
    epoch: long(epoch!),
    guessedFrom: guess ? long(guess) : undefined,
    offset,
    until: long(until!),
    unfinished,
  };
  const numbers = [mark.epoch, mark.until, mark.guessedFrom ?? 0, ...unfinished.flat()];
  return numbers.every(Number.isSafeInteger) ? mark : undefined;
}
