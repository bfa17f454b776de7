/**
 * Finds the positions of values in JSON text without parsing them, so that a payload can be sliced
 * out of its envelope unchanged. Call it only for bytes that JSON.parse has accepted.
 * json-check.ts also skips values, but it checks them, which takes twice as long for small events.
 */

import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COMMA,
  MINUS,
  NINE,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  ZERO,
} from '#lib/json/json-bytes.js';

/** A half-open range of bytes. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

/** Position of the first byte at or after `from` that is not white space. */
export const skipSpace = (json: Buffer, from: number): number => {
  let at = from;
  while (json[at]! <= 0x20) at += 1;
  return at;
};

/**
 * Position after the string whose opening quote is at `from`. Most strings are so short that a
 * call of Buffer.indexOf would cost more than this loop.
 */
const skipString = (json: Buffer, from: number): number => {
  let at = from + 1;
  for (let byte = json[at]; byte !== QUOTE; byte = json[at]) at += byte === BACKSLASH ? 2 : 1;
  return at + 1;
};

const skipContainer = (json: Buffer, from: number): number => {
  let depth = 0;
  for (let at = from; ;) {
    const byte = json[at];
    if (byte === QUOTE) {
      at = skipString(json, at);
      continue;
    }
    at += 1;
    if (byte === OPEN_BRACE || byte === OPEN_BRACKET) depth += 1;
    else if ((byte === CLOSE_BRACE || byte === CLOSE_BRACKET) && (depth -= 1) === 0) return at;
  }
};

/** Position after the value that starts at `from`. */
const skipValue = (json: Buffer, from: number): number => {
  const byte = json[from];
  if (byte === QUOTE) return skipString(json, from);
  if (byte === OPEN_BRACE || byte === OPEN_BRACKET) return skipContainer(json, from);
  let at = from;
  for (; at < json.length; at += 1) {
    const next = json[at]!;
    if (next === COMMA || next === CLOSE_BRACE || next === CLOSE_BRACKET || next <= 0x20) break;
  }
  return at;
};

/** Whether the string from `start` to `end`, including its quotes, equals a name. */
const isName = (json: Buffer, start: number, end: number, name: string): boolean => {
  for (let at = start + 1; at < end - 1; at += 1) {
    if (json[at] === BACKSLASH || json[at]! > 0x7e)
      return JSON.parse(json.toString('utf8', start, end)) === name;
    if (json[at] !== name.charCodeAt(at - start - 1)) return false;
  }
  return end - start === name.length + 2;
};

/**
 * Range of a member's value in the object at `from`. Like JSON.parse, it uses the last member if
 * the name repeats, and recognises names with escapes.
 */
export const memberRange = (json: Buffer, name: string, from = 0): Range | undefined => {
  let found: Range | undefined;
  let at = skipSpace(json, skipSpace(json, from) + 1);
  while (json[at] === QUOTE) {
    const nameEnd = skipString(json, at);
    const colon = skipSpace(json, nameEnd);
    const start = skipSpace(json, colon + 1);
    const end = skipValue(json, start);
    if (isName(json, at, nameEnd, name)) found = { start, end };
    at = skipSpace(json, end);
    if (json[at] !== COMMA) break;
    at = skipSpace(json, at + 1);
  }
  return found;
};

/** The start of each element of the array at `from`. */
export const elementStarts = (json: Buffer, from = 0): readonly number[] => {
  const starts: number[] = [];
  let at = skipSpace(json, skipSpace(json, from) + 1);
  while (json[at] !== CLOSE_BRACKET) {
    starts.push(at);
    at = skipSpace(json, skipValue(json, at));
    if (json[at] === COMMA) at = skipSpace(json, at + 1);
  }
  return starts;
};

/** Text of the value at a path of member names and array indexes. The value must exist. */
export const textAt = (json: Buffer, path: readonly string[]): string => {
  let at = skipSpace(json, 0);
  for (const step of path)
    at =
      json[at] === OPEN_BRACKET
        ? elementStarts(json, at)[Number(step)]!
        : memberRange(json, step, at)!.start;
  return json.toString('utf8', at, skipValue(json, at));
};

/**
 * The text with some of its numbers replaced.
 * @param replace returns JSON, or undefined to keep the number
 * @returns undefined if it has replaced none
 */
export const replaceNumbers = (
  json: Buffer,
  replace: (number: string) => string | undefined,
): string | undefined => {
  let [text, copied] = ['', 0];
  for (let at = 0; at < json.length;) {
    const byte = json[at]!;
    if (byte === QUOTE) at = skipString(json, at);
    else if (byte !== MINUS && (byte < ZERO || byte > NINE)) at += 1;
    else {
      const end = skipValue(json, at);
      const other = replace(json.toString('latin1', at, end));
      if (other !== undefined) {
        text += json.toString('utf8', copied, at) + other;
        copied = end;
      }
      at = end;
    }
  }
  return copied === 0 ? undefined : text + json.toString('utf8', copied);
};
