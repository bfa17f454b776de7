/** Removes members and elements from JSON text in one pass. All other bytes stay as they are. */
import { checkJson, spaceEnd, stringEnd, valueEnd } from '#common/json/json-check.js';
import { ByteRange } from '../byte-range.js';
import type { EventData } from '../event-data.js';
import { arrayIndex } from '../filter/data-path.js';
import type { DataPath } from '../filter/filter-node.js';

const COMMA = 0x2c;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** A path passes through any number of arrays, so the data decides how deep the calls go. */
const MAX_DEPTH = 64;

/** The rest of a path. */
interface Step {
  readonly name: string;
  readonly utf8: Buffer;
  /** Undefined: in an array, the step applies inside each element. */
  readonly index: number | undefined;
  readonly next: Step | undefined;
}

/** The paths that go on inside a value, or `whole` if one of them ends at it. */
type Selection = readonly Step[] | 'whole';

const NONE: readonly Step[] = [];

const stepOf = ([name = '', ...rest]: DataPath): Step => ({
  name,
  utf8: Buffer.from(name),
  index: arrayIndex.test(name) ? Number(name) : undefined,
  next: rest.length > 0 ? stepOf(rest) : undefined,
});

const opens = (byte: number | undefined): boolean => byte === OPEN_BRACE || byte === OPEN_BRACKET;

/** Whether data is a JSON object or array. Text counts too, because SQS clients send JSON as text. */
export function isDocument({ kind, range: { buffer, start, length } }: EventData): boolean {
  const end = start + length;
  if (kind === 'bytes' || !opens(buffer[spaceEnd(buffer, start, end)])) return false;
  return kind === 'json' || checkJson(buffer, start, end) !== 'invalid';
}

function spells(json: Buffer, start: number, end: number, name: Buffer): boolean {
  if (end - start !== name.length) return false;
  for (let at = start; at < end; at += 1) if (json[at] !== name[at - start]) return false;
  return true;
}

/** Selects in the member whose name, with its quotes, goes from `start` to `end`. */
function inMember(steps: readonly Step[], json: Buffer, start: number, end: number): Selection {
  let at = start;
  while (at < end && json[at] !== BACKSLASH) at += 1;
  const unescaped: unknown = at < end ? JSON.parse(json.toString('utf8', start, end)) : undefined;
  let inside: Step[] | undefined;
  for (const { name, utf8, next } of steps) {
    if (at < end ? name !== unescaped : !spells(json, start + 1, end - 1, utf8)) continue;
    if (next === undefined) return 'whole';
    (inside ??= []).push(next);
  }
  return inside ?? NONE;
}

function inElement(steps: readonly Step[], index: number): Selection {
  const inside: Step[] = [];
  for (const step of steps) {
    if (step.index === undefined) inside.push(step);
    else if (step.index !== index) continue;
    else if (step.next === undefined) return 'whole';
    else inside.push(step.next);
  }
  return inside;
}

/** One pass over valid JSON. */
class Cut {
  private readonly json: Buffer;
  private readonly end: number;
  private out: Buffer | undefined;
  private written = 0;
  /** Each byte before this position is copied or dropped. */
  private done: number;

  constructor(
    private readonly range: ByteRange,
    private readonly keeps: boolean,
  ) {
    this.json = range.buffer;
    this.done = range.start;
    this.end = range.start + range.length;
  }

  run(steps: readonly Step[]): ByteRange | undefined {
    if (this.container(this.tokenAt(this.done), steps, 1) < 0) return undefined;
    if (this.out === undefined) return this.range;
    this.drop(this.end, this.end);
    return new ByteRange({ buffer: this.out, start: 0 }, 0, this.written);
  }

  /** Cuts the object or array at `start`. @returns the position after it; -1: it is too deep */
  private container(start: number, steps: readonly Step[], depth: number): number {
    if (depth > MAX_DEPTH) return -1;
    const { json } = this;
    const isObject = json[start] === OPEN_BRACE;
    const closing = isObject ? CLOSE_BRACE : CLOSE_BRACKET;
    let at = this.tokenAt(start + 1);
    for (let index = 0, previousEnd = at, hasKept = false; json[at] !== closing; index += 1) {
      const nameEnd = isObject ? stringEnd(json, at, this.end) : at;
      const value = isObject ? this.tokenAt(this.tokenAt(nameEnd) + 1) : at;
      const inside = isObject ? inMember(steps, json, at, nameEnd) : inElement(steps, index);
      const enters = inside !== 'whole' && inside.length > 0 && opens(json[value]);
      const end = enters
        ? this.container(value, inside, depth + 1)
        : valueEnd(json, value, this.end);
      if (end < 0) return -1;
      const next = this.entryAfter(end);
      if (enters || (inside === 'whole') === this.keeps) hasKept = true;
      // An entry takes the comma before it along, or else the one after it.
      else if (hasKept) this.drop(previousEnd, end);
      else this.drop(at, next);
      previousEnd = end;
      at = next;
    }
    return at + 1;
  }

  /** The start of the next member or element, or else the closing byte. */
  private entryAfter(end: number): number {
    const at = this.tokenAt(end);
    return this.json[at] === COMMA ? this.tokenAt(at + 1) : at;
  }

  private tokenAt(from: number): number {
    return spaceEnd(this.json, from, this.end);
  }

  private drop(from: number, to: number): void {
    this.out ??= Buffer.allocUnsafe(this.range.length);
    this.written += this.json.copy(this.out, this.written, this.done, from);
    this.done = to;
  }
}

/**
 * Prepares the removal of these paths, or of all others. A name that repeats counts each time.
 * @returns a function for data that `isDocument`. It returns its argument if there is nothing to
 * remove, and undefined if the data is nested too deep.
 */
export function compileCut(
  mode: 'omit' | 'keep',
  paths: readonly DataPath[],
): (json: ByteRange) => ByteRange | undefined {
  const steps = paths.map(stepOf);
  return (json) => new Cut(json, mode === 'keep').run(steps);
}
