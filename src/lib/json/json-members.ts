/** Reads the members of JSON objects from bytes, and builds only the values that somebody asks for. */
import { CLOSE_BRACE, COLON, COMMA, OPEN_BRACE, QUOTE } from './json-bytes.js';
import { INVALID, spaceEnd, stringEnd, valueEnd } from './json-check.js';

const repeats = (json: Buffer, start: number, end: number, at: number): boolean => {
  for (let index = start, shift = at - start; index < end; index += 1)
    if (json[index] !== json[index + shift]) return false;
  return true;
};

/** Whether the string from `start` to `end`, with its quotes, is this ASCII text without escapes. */
const spells = (json: Buffer, start: number, end: number, text: string): boolean => {
  if (end - start !== text.length + 2) return false;
  for (let index = 0; index < text.length; index += 1)
    if (json[start + 1 + index] !== text.charCodeAt(index)) return false;
  return true;
};

/** The value of valid JSON text. Most attributes are strings without escapes. */
const decode = (json: Buffer, start: number, end: number): unknown => {
  const text = json[start] === QUOTE ? json.toString('utf8', start + 1, end - 1) : undefined;
  return text === undefined || text.includes('\\')
    ? JSON.parse(json.toString('utf8', start, end))
    : text;
};

/** A name with its latest value. All objects of a text share the member of a name. */
export class JsonMember {
  /** For the caller, who checks a value once. It becomes false when the value changes. */
  isChecked = false;
  /** The member that followed this one the last time. */
  next: JsonMember | undefined = undefined;
  /** The start of the latest object that has this member. */
  objectStart = INVALID;
  private start = 0;
  private end = 0;
  private isString = false;
  private decoded: unknown = undefined;

  constructor(
    private readonly json: Buffer,
    readonly name: string,
    /** Where the name first stood, with its quotes. */
    readonly nameStart: number,
    readonly nameEnd: number,
  ) {}

  /** The value as `JSON.parse` builds it. */
  get value(): unknown {
    return (this.decoded ??= decode(this.json, this.start, this.end));
  }

  /** The value's text; a slice of the whole. */
  get bytes(): Buffer {
    return this.json.subarray(this.start, this.end);
  }

  /**
   * Reads the value at `start`. A string that repeats keeps what was built and checked.
   * @returns the position after it; -1 if no valid value starts there
   */
  read(start: number): number {
    const { json } = this;
    // Only a string is sure to end where the former one did: 12 starts like 1.
    if (this.isString && repeats(json, this.start, this.end, start))
      return start + this.end - this.start;
    this.start = start;
    this.end = valueEnd(json, start, json.length);
    this.isString = json[start] === QUOTE;
    this.decoded = undefined;
    this.isChecked = false;
    return this.end;
  }
}

/**
 * Reads objects of one JSON text (RFC 8259), one after the other, and proves each to be JSON. The
 * objects of a list mostly repeat names and values, and a repetition costs only a comparison.
 */
export class JsonMembers {
  /**
   * The members of the latest object; the next `read` changes them. As in `JSON.parse`, a repeated
   * name has its first place and its last value.
   */
  list: JsonMember[] = [];
  private readonly byName = new Map<string, JsonMember>();

  /**
   * @param json must be valid UTF-8
   * @param usualNames in ASCII. They need no decoding, and V8 compares constants much faster.
   */
  constructor(
    private readonly json: Buffer,
    private readonly usualNames: readonly string[],
  ) {}

  /**
   * Reads the object that starts at `start`, which must lie after the former one. Stop after a failure.
   * @returns the position after it; -1 if no valid object starts there
   */
  read(start: number): number {
    const { json } = this;
    if (json[start] !== OPEN_BRACE) return INVALID;
    let expected = this.list[0];
    let previous: JsonMember | undefined;
    this.list = [];
    let at = spaceEnd(json, start + 1, json.length);
    if (json[at] === CLOSE_BRACE) return at + 1;
    for (;;) {
      const isExpected =
        expected !== undefined && repeats(json, expected.nameStart, expected.nameEnd, at);
      const nameEnd = isExpected
        ? at + expected!.nameEnd - expected!.nameStart
        : stringEnd(json, at, json.length);
      if (nameEnd === INVALID) return INVALID;
      const member = isExpected ? expected! : this.named(at, nameEnd);
      if (member.objectStart !== start) this.list.push(member);
      member.objectStart = start;
      at = this.readValue(member, nameEnd);
      if (previous !== undefined) previous.next = member;
      if (json[at] !== COMMA) return json[at] === CLOSE_BRACE ? at + 1 : INVALID;
      at = spaceEnd(json, at + 1, json.length);
      previous = member;
      expected = member.next;
    }
  }

  private named(start: number, end: number): JsonMember {
    const name =
      this.usualNames.find((usual) => spells(this.json, start, end, usual)) ??
      (decode(this.json, start, end) as string);
    let member = this.byName.get(name);
    if (member === undefined) {
      member = new JsonMember(this.json, name, start, end);
      this.byName.set(name, member);
    }
    return member;
  }

  /** Reads the colon and the value. @returns the position of the next token, or -1 */
  private readValue(member: JsonMember, nameEnd: number): number {
    const { json } = this;
    const colon = spaceEnd(json, nameEnd, json.length);
    if (json[colon] !== COLON) return INVALID;
    const end = member.read(spaceEnd(json, colon + 1, json.length));
    return end === INVALID ? INVALID : spaceEnd(json, end, json.length);
  }
}

/**
 * The members of a text that is one JSON object; undefined for any other text.
 * @param json must be valid UTF-8
 */
export const membersOf = (
  json: Buffer,
  usualNames: readonly string[] = [],
): readonly JsonMember[] | undefined => {
  const members = new JsonMembers(json, usualNames);
  const end = members.read(spaceEnd(json, 0, json.length));
  const isWhole = end !== INVALID && spaceEnd(json, end, json.length) === json.length;
  return isWhole ? members.list : undefined;
};
