/** The packed form of attempts, in reports and in Postgres. A range takes about four bytes. */
import type { AttemptGroup } from '#model/deliveries/attempt-report.js';
import { lengthOfNames, type EventNames } from './event-names.js';

/** Events with consecutive offsets. */
export interface OffsetRange {
  readonly offset: number;
  readonly count: number;
}

/** Consecutive events whose attempts ended at the same time. */
export interface AttemptRange extends OffsetRange {
  /** Unix milliseconds. */
  readonly at: number;
  /** Whole milliseconds; -1: unknown. */
  readonly durationMs: number;
  /** Only a range of one event may have them. */
  readonly names?: EventNames | undefined;
}

/** Ranges in the form of a report. Either all of them have names, or none has. */
export type Pack = Pick<AttemptGroup, 'ranges' | 'names'>;

/** The limits of one pack. Queries rely on them to find the packs around an offset or a time. */
export const PACK_LIMITS = { ranges: 1_000, offsets: 65_536, ms: 60_000 } as const;

/** A pack fits a report even if JSON needs six bytes for each character of its names. */
const NAMES_LENGTH = 12_000;
const NAMES_PER_RANGE = 3;

const FIELDS = 4;
const LONGEST_VARINT = 8;
const scratch = Buffer.alloc(PACK_LIMITS.ranges * FIELDS * LONGEST_VARINT);

/** Without bit operators, which end at 32 bits. @returns the position after it */
function writeVarint(value: number, position: number): number {
  let rest = value < 0 ? -2 * value - 1 : 2 * value;
  let next = position;
  for (; rest >= 128; rest = Math.floor(rest / 128)) scratch[next++] = 128 + (rest % 128);
  scratch[next] = rest;
  return next + 1;
}

function pack(ranges: readonly AttemptRange[]): Pack {
  const names: string[] = [];
  let end = 0;
  let previous: AttemptRange | undefined;
  for (const range of ranges) {
    end = writeVarint(range.offset - (previous?.offset ?? 0), end);
    end = writeVarint(range.count, end);
    end = writeVarint(range.at - (previous?.at ?? 0), end);
    end = writeVarint(range.durationMs, end);
    if (range.names !== undefined) {
      const { type, eventId, messageId } = range.names;
      names.push(type === previous?.names?.type ? '' : type, eventId, messageId);
    }
    previous = range;
  }
  return { ranges: scratch.toString('base64', 0, end), ...(names.length > 0 && { names }) };
}

/** The ranges by offset, with those cut that are too long for a pack. */
function sortedPieces(ranges: readonly AttemptRange[]): readonly AttemptRange[] {
  const { offsets: count } = PACK_LIMITS;
  const pieces: AttemptRange[] = [];
  for (let rest of ranges) {
    while (rest.count > count) {
      pieces.push({ ...rest, count });
      rest = { ...rest, offset: rest.offset + count, count: rest.count - count };
    }
    pieces.push(rest);
  }
  return pieces.sort((one, other) => one.offset - other.offset);
}

const belongsTo = (first: AttemptRange, { offset, count, at, names }: AttemptRange): boolean =>
  offset + count - first.offset <= PACK_LIMITS.offsets &&
  Math.abs(at - first.at) <= PACK_LIMITS.ms / 2 &&
  (names === undefined) === (first.names === undefined);

/** Packs ranges of any order within PACK_LIMITS. */
export function packRanges(ranges: readonly AttemptRange[]): readonly Pack[] {
  const packs: AttemptRange[][] = [];
  let length = 0;
  for (const range of sortedPieces(ranges)) {
    const open = packs.at(-1);
    length += lengthOfNames(range.names);
    const hasRoom = open && open.length < PACK_LIMITS.ranges && length <= NAMES_LENGTH;
    if (hasRoom && belongsTo(open[0]!, range)) open.push(range);
    else {
      packs.push([range]);
      length = lengthOfNames(range.names);
    }
  }
  return packs.map(pack);
}

function namesAt(names: readonly string[], index: number, previous?: EventNames): EventNames {
  const at = index * NAMES_PER_RANGE;
  const type = names[at] || (previous?.type ?? '');
  return { type, eventId: names[at + 1]!, messageId: names[at + 2]! };
}

/** The ranges of a pack, by offset. @throws RangeError if the pack ends inside a range */
export function unpackRanges(packed: Uint8Array, names?: Pack['names']): readonly AttemptRange[] {
  let position = 0;
  const read = (): number => {
    for (let value = 0, weight = 1; position < packed.length; weight *= 128) {
      const byte = packed[position++]!;
      value += (byte % 128) * weight;
      if (byte < 128) return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    }
    throw new RangeError('A pack of attempts ends inside a range.');
  };
  const ranges: AttemptRange[] = [];
  for (let offset = 0, at = 0; position < packed.length;) {
    offset += read();
    const count = read();
    at += read();
    const named = names && namesAt(names, ranges.length, ranges.at(-1)?.names);
    ranges.push({ offset, count, at, durationMs: read(), names: named });
  }
  return ranges;
}
