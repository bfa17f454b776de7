/** Removes members and elements from JSON text in one pass. All other bytes stay as they are. */
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
} from '#lib/json/json-bytes.js';
import { checkJson, spaceEnd, stringEnd, valueEnd } from '#lib/json/json-check.js';
import { ByteRange } from '../byte-range.js';
import type { EventData } from '../event-data.js';
import { arrayIndex } from '../filter/data-path.js';
import type { DataPath } from '../filter/filter-node.js';
import type { Selector } from './transform-path.js';

/** A path passes through any number of arrays, so the data decides how deep the calls go. */
const MAX_DEPTH = 64;

/** The rest of a path. */
interface Step {
  readonly name: string;
  readonly utf8: Buffer;
  /** Undefined: in an array, the step applies inside each element. */
  readonly index: number | undefined;
  readonly next: Step | undefined;
  /** The texts around the stars, if the name is a pattern. */
  readonly pieces: readonly string[] | undefined;
  readonly selector: Selector;
}

/** An entry of `omit` or `keep`. */
export interface CutSelector extends Selector {
  readonly paths: readonly DataPath[];
}

/** The paths that go on inside a value, or `whole` if one of them ends at it. */
type Selection = readonly Step[] | 'whole';

const NONE: readonly Step[] = [];

const stepOf = (
  [name = '', ...rest]: DataPath,
  selector: Selector,
  hasPatterns: boolean,
): Step => ({
  name,
  utf8: Buffer.from(name),
  index: arrayIndex.test(name) ? Number(name) : undefined,
  next: rest.length > 0 ? stepOf(rest, selector, hasPatterns) : undefined,
  pieces: hasPatterns && name.includes('*') ? name.split('*') : undefined,
  selector,
});

/** Whether a name fits a pattern. A regular expression could take very long. */
function fits(name: string, pieces: readonly string[]): boolean {
  let at = 0;
  for (const piece of pieces.slice(0, -1)) {
    at = name.indexOf(piece, at);
    if (at < 0) return false;
    at += piece.length;
  }
  return name.startsWith(pieces[0]!) && name.slice(at).endsWith(pieces.at(-1)!);
}

const opens = (byte: number | undefined): boolean => byte === OPEN_BRACE || byte === OPEN_BRACKET;

/** Whether data is a JSON object or array. Text counts too, because SQS clients send JSON as text. */
export function isDocument({ kind, range: { buffer, start, length } }: EventData): boolean {
  const end = start + length;
  if (kind === 'bytes' || !opens(buffer[spaceEnd(buffer, start, end)])) return false;
  return kind === 'json' || checkJson(buffer, start, end) !== 'invalid';
}

/** Whether data is JSON's `null`, which has no field to hide. */
export const isNull = (data: EventData): boolean =>
  data.kind !== 'bytes' && data.length < 16 && data.bytes.toString().trim() === 'null';

function spells(json: Buffer, start: number, end: number, name: Buffer): boolean {
  if (end - start !== name.length) return false;
  for (let at = start; at < end; at += 1) if (json[at] !== name[at - start]) return false;
  return true;
}

/** The cut does not enter a whole value, so the longer paths into it count as matched. */
function whole(covered = NONE): Selection {
  for (const { selector } of covered) selector.hasMatched = true;
  return 'whole';
}

/** Selects in the member whose name, with its quotes, goes from `start` to `end`. */
function inMember(steps: readonly Step[], json: Buffer, start: number, end: number): Selection {
  let at = start;
  while (at < end && json[at] !== BACKSLASH) at += 1;
  const unescaped =
    at < end ? (JSON.parse(json.toString('utf8', start, end)) as string) : undefined;
  let inside: Step[] | undefined;
  let isWhole = false;
  for (const step of steps) {
    const { name, utf8, next, pieces } = step;
    if (pieces !== undefined) {
      if (!fits(unescaped ?? json.toString('utf8', start + 1, end - 1), pieces)) continue;
    } else if (at < end ? name !== unescaped : !spells(json, start + 1, end - 1, utf8)) continue;
    if (next === undefined) isWhole = step.selector.hasMatched = true;
    else (inside ??= []).push(next);
  }
  return isWhole ? whole(inside) : (inside ?? NONE);
}

function inElement(steps: readonly Step[], index: number): Selection {
  const inside: Step[] = [];
  for (const step of steps) {
    if (step.index === undefined) inside.push(step);
    else if (step.index !== index) continue;
    else if (step.next === undefined) return whole(steps.filter((each) => each.index === index));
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
 * A cut marks the selectors that match. Only `omit` reads a star as a wildcard
 * (docs/design/topics.md#a-path-that-nearly-matches).
 * @returns a function for data that `isDocument`. It returns its argument if there is nothing to
 * remove, and undefined if the data is nested too deep.
 */
export function compileCut(
  mode: 'omit' | 'keep',
  selectors: readonly CutSelector[],
): (json: ByteRange) => ByteRange | undefined {
  const steps = selectors.flatMap((each) =>
    each.paths.map((path) => stepOf(path, each, mode === 'omit')),
  );
  return (json) => new Cut(json, mode === 'keep').run(steps);
}
