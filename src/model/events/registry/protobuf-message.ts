/** Converts a Protobuf message to JSON: https://protobuf.dev/programming-guides/encoding/. */
import {
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
} from '#lib/json/json-bytes.js';
import { Fragment } from '#lib/json/json-writer.js';
import type { Range } from '../codec/json-scan.js';
import { RecordDoesNotFit } from './decoding.errors.js';
import { LIMITS } from './limits.js';
import type { Step, Transcoder } from './transcoder.js';
import { doubleJson, floatJson, type Long } from './value-text.js';

const VARINT = 0;
const FIXED64 = 1;
const LENGTH = 2;
const GROUP = 3;
const END_GROUP = 4;
const FIXED32 = 5;

/** A type that is no message. */
export interface Scalar {
  readonly wireType: number;
  /** Reads a value. If it has a length, it ends at `io.end`. */
  readonly step: Step;
  readonly zero: Fragment;
}

/** A field of a message. */
export interface Field {
  readonly number: number;
  /** Its place in the message's text, and so in the JSON. */
  readonly index: number;
  /** Its name as JSON, with the colon. */
  readonly label: Fragment;
  /** For a map, the message of an entry. */
  readonly type: Scalar | Message;
  /** An `implicit` field that is absent has its zero value; an `explicit` one is left out. */
  readonly rule: 'implicit' | 'explicit' | 'list' | 'map';
  /** The same object for all fields of a oneof. */
  readonly oneof?: object;
}

/** One value of a field, or several packed ones. */
export interface Occurrence extends Range {
  readonly field: Field;
  readonly wireType: number;
}

/** Writes a well-known type in its own form. If it returns false, it has written nothing. */
export type Special = (io: Transcoder, found: readonly Occurrence[], message: Message) => boolean;

/** A message's type. */
export class Message {
  readonly byNumber = new Map<number, Field>();
  /** The fields that the JSON always has. */
  readonly always: Field[] = [];

  constructor(readonly special?: Special) {}

  add(field: Field): void {
    this.byNumber.set(field.number, field);
    if (field.rule !== 'explicit') this.always.push(field);
  }
}

/** The low 32 bits of a varint, with a sign. */
export const int32 = (value: Long): number =>
  typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value));

/** A varint with a sign. */
export const int64 = (value: Long): Long =>
  typeof value === 'number' ? value : BigInt.asIntN(64, value);

const scalar = (wireType: number, step: Step, zero = '0'): Scalar => ({
  wireType,
  step,
  zero: new Fragment(zero),
});
const integer = (wireType: number, read: (io: Transcoder) => Long): Scalar =>
  scalar(wireType, (io) => io.writeLong(read(io)));

const STRING = scalar(LENGTH, (io) => io.copyString(io.end - io.at), '""');

/** By their names in a .proto file. */
export const SCALARS: ReadonlyMap<string, Scalar> = new Map([
  ['int32', integer(VARINT, (io) => int32(io.varint()))],
  ['uint32', integer(VARINT, (io) => int32(io.varint()) >>> 0)],
  ['sint32', integer(VARINT, (io) => io.zigzag32())],
  ['int64', integer(VARINT, (io) => int64(io.varint()))],
  ['uint64', integer(VARINT, (io) => io.varint())],
  ['sint64', integer(VARINT, (io) => io.zigzag())],
  ['fixed32', integer(FIXED32, (io) => io.input.readUInt32LE(io.skip(4)))],
  ['sfixed32', integer(FIXED32, (io) => io.input.readInt32LE(io.skip(4)))],
  ['fixed64', integer(FIXED64, (io) => io.input.readBigUInt64LE(io.skip(8)))],
  ['sfixed64', integer(FIXED64, (io) => io.input.readBigInt64LE(io.skip(8)))],
  ['float', scalar(FIXED32, (io) => io.json.ascii(floatJson(io.float())))],
  ['double', scalar(FIXED64, (io) => io.json.ascii(doubleJson(io.double())))],
  ['bool', scalar(VARINT, (io) => io.json.ascii(io.varint() === 0 ? 'false' : 'true'), 'false')],
  ['bytes', scalar(LENGTH, (io) => io.copyBase64(io.end - io.at), '""')],
  ['string', STRING],
]);

/** @param symbols JSON by number. A number without one stays a number. */
export function enumOf(symbols: ReadonlyMap<number, string>): Scalar {
  const fragments = new Map([...symbols].map(([number, json]) => [number, new Fragment(json)]));
  const step: Step = (io) => {
    const number = int32(io.varint());
    const symbol = fragments.get(number);
    if (symbol === undefined) io.json.integer(number);
    else io.json.fragment(symbol);
  };
  return scalar(VARINT, step, symbols.get(0));
}

/** Limits the next reads to a span. */
export function seek(io: Transcoder, { start, end }: Range): Transcoder {
  io.at = start;
  io.end = end;
  return io;
}

function readTag(io: Transcoder): number {
  const tag = io.varint();
  if (typeof tag === 'number' && tag >= 8 && tag < 2 ** 32) return tag;
  throw new RecordDoesNotFit('A field has an invalid number.');
}

function lengthAt(io: Transcoder): number {
  const length = io.varint();
  return typeof length === 'number' ? length : Infinity;
}

/** Passes the value after a tag. @returns the end of its content */
function pass(io: Transcoder, tag: number, groups = 0): number {
  const wireType = tag & 7;
  if (wireType === VARINT) io.varint();
  else if (wireType === LENGTH) io.skip(lengthAt(io));
  else if (wireType === FIXED64 || wireType === FIXED32) io.skip(wireType === FIXED64 ? 8 : 4);
  else if (wireType !== GROUP) throw new RecordDoesNotFit('A field has an invalid wire type.');
  else if (groups === LIMITS.groupDepth)
    throw new RecordDoesNotFit(`Groups have more than ${groups} levels.`, 'too-large');
  else
    for (;;) {
      const end = io.at;
      const inner = readTag(io);
      if (inner === tag - GROUP + END_GROUP) return end;
      pass(io, inner, groups + 1);
    }
  return io.at;
}

const suits = ({ type, rule }: Field, wireType: number): boolean =>
  type instanceof Message
    ? wireType === LENGTH || wireType === GROUP
    : wireType === type.wireType || (wireType === LENGTH && rule === 'list');

/** A field of a oneof clears the others. */
function withoutCleared(found: Occurrence[]): Occurrence[] {
  const winners = new Map<object, Field | undefined>();
  const isKept = ({ field }: Occurrence): boolean => {
    if (field.oneof === undefined) return true;
    const wins = !winners.has(field.oneof) || winners.get(field.oneof) === field;
    winners.set(field.oneof, wins ? field : undefined);
    return wins;
  };
  return found.toReversed().filter(isKept).toReversed();
}

/**
 * Finds the values of a message's fields, ordered by field. It passes unknown fields.
 * @param spans a message that occurs several times is the merger of all. Here and below, `from` and
 *   `to` select some of a list, which saves a slice for each field.
 */
export function scan(
  io: Transcoder,
  message: Message,
  spans: readonly Range[],
  from = 0,
  to = spans.length,
): Occurrence[] {
  let found: Occurrence[] = [];
  let isSorted = true;
  let lastIndex = 0;
  let inOneofs = 0;
  for (let at = from; at < to; at += 1)
    for (seek(io, spans[at]!); io.at < io.end;) {
      const tag = readTag(io);
      const wireType = tag & 7;
      const start = wireType === LENGTH ? io.skip(lengthAt(io)) : io.at;
      const end = wireType === LENGTH ? io.at : pass(io, tag);
      const field = message.byNumber.get(tag >>> 3);
      if (field === undefined) continue;
      // The schema is the writer's, so this is a sign of a wrong id.
      if (!suits(field, wireType))
        throw new RecordDoesNotFit(`Field ${field.number} has another type than in the schema.`);
      if (field.index < lastIndex) isSorted = false;
      if (field.oneof !== undefined) inOneofs += 1;
      lastIndex = field.index;
      found.push({ field, wireType, start, end });
    }
  if (inOneofs > 1) found = withoutCleared(found);
  return isSorted ? found : found.sort((a, b) => a.field.index - b.field.index);
}

function writeList(
  io: Transcoder,
  type: Field['type'],
  found: readonly Occurrence[],
  from: number,
  to: number,
): void {
  io.json.byte(OPEN_BRACKET);
  const empty = io.json.length;
  for (let at = from; at < to; at += 1) {
    const value = found[at]!;
    if (type instanceof Message || type.wireType === value.wireType) {
      if (io.json.length > empty) io.json.byte(COMMA);
      writeSingle(io, type, found, at, at + 1);
    } else
      for (seek(io, value); io.at < io.end; io.checkSize()) {
        if (io.json.length > empty) io.json.byte(COMMA);
        type.step(io);
      }
    io.checkSize();
  }
  io.json.byte(CLOSE_BRACKET);
}

/** The number of an entry's occurrences that belong to its key. They come first. */
function keysIn(entry: readonly Occurrence[]): number {
  let count = 0;
  while (count < entry.length && entry[count]!.field.number === 1) count += 1;
  return count;
}

function writeMap(
  io: Transcoder,
  type: Message,
  found: readonly Occurrence[],
  from: number,
  to: number,
): void {
  const keyType = type.byNumber.get(1)!.type;
  const valueType = type.byNumber.get(2)!.type;
  const needsQuotes = keyType !== STRING;
  // The last entry with a key wins. An absent key is the same as zero.
  const entries = new Map<string, Occurrence[]>();
  for (let at = from; at < to; at += 1) {
    const entry = scan(io, type, found, at, at + 1);
    const key = entry[keysIn(entry) - 1];
    const bytes = key ? io.input.toString('latin1', key.start, key.end) : '';
    entries.set(needsQuotes && bytes.replaceAll('\0', '') === '' ? '' : bytes, entry);
  }
  io.json.byte(OPEN_BRACE);
  const empty = io.json.length;
  for (const entry of entries.values()) {
    const keys = keysIn(entry);
    if (io.json.length > empty) io.json.byte(COMMA);
    if (needsQuotes) io.json.byte(QUOTE);
    writeSingle(io, keyType, entry, 0, keys);
    if (needsQuotes) io.json.byte(QUOTE);
    io.json.byte(COLON);
    writeSingle(io, valueType, entry, keys, entry.length);
    io.checkSize();
  }
  io.json.byte(CLOSE_BRACE);
}

function writeSingle(
  io: Transcoder,
  type: Field['type'],
  found: readonly Range[],
  from: number,
  to: number,
): void {
  if (type instanceof Message) writeMessage(io, type, found, from, to);
  else if (from === to) io.json.fragment(type.zero);
  else type.step(seek(io, found[to - 1]!));
}

/** Writes the value of a field; without occurrences, its zero value. */
export function writeField(
  io: Transcoder,
  { type, rule }: Field,
  found: readonly Occurrence[],
  from = 0,
  to = found.length,
): void {
  if (rule === 'list') writeList(io, type, found, from, to);
  else if (rule === 'map') writeMap(io, type as Message, found, from, to);
  else writeSingle(io, type, found, from, to);
}

/**
 * Writes the members of a message without braces. It does not visit absent fields that it leaves
 * out, because that would take time without reading or writing.
 */
export function writeMembers(
  io: Transcoder,
  { always }: Message,
  found: readonly Occurrence[],
  isFirst: boolean,
): void {
  for (let next = 0, to = 0; next < always.length || to < found.length; isFirst = false) {
    const isNextInAlways =
      next < always.length &&
      (to === found.length || always[next]!.index <= found[to]!.field.index);
    const field = isNextInAlways ? always[next++]! : found[to]!.field;
    const from = to;
    while (to < found.length && found[to]!.field === field) to += 1;
    if (!isFirst) io.json.byte(COMMA);
    io.json.fragment(field.label);
    writeField(io, field, found, from, to);
  }
}

/** Writes a message. @throws RecordDoesNotFit */
export function writeMessage(
  io: Transcoder,
  message: Message,
  spans: readonly Range[],
  from = 0,
  to = spans.length,
): void {
  io.enter();
  const found = scan(io, message, spans, from, to);
  if (!message.special?.(io, found, message)) {
    io.json.byte(OPEN_BRACE);
    writeMembers(io, message, found, true);
    io.json.byte(CLOSE_BRACE);
  }
  io.leave();
}
