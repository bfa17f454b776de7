/**
 * Checks JSON text (RFC 8259) in bytes without building values. It accepts exactly what
 * `JSON.parse` accepts, at any depth. It reads nothing at or after `end`.
 */
import { isUtf8 } from 'node:buffer';
import {
  BACKSLASH,
  CARRIAGE_RETURN,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  LINE_FEED,
  MINUS,
  NINE,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  SPACE,
  ZERO,
} from './json-bytes.js';
import { escapeMarks, firstMarked, wordsOf } from './words.js';

/** The result of a scan that found no valid JSON. */
export const INVALID = -1;

const TAB = 0x09;
const PLUS = 0x2b;
const POINT = 0x2e;
const LOWER_E = 0x65;
const LOWER_F = 0x66;
const LOWER_N = 0x6e;
const LOWER_T = 0x74;
const LOWER_U = 0x75;
const LOWER_CASE_BIT = 0x20;
const WORD_BYTES = 4;
const NON_ASCII_BITS = 0x8080_8080 | 0;

/** For each byte, 1 if it matches the pattern. */
const tableOf = (pattern: RegExp): Uint8Array =>
  Uint8Array.from({ length: 256 }, (_, byte) => (pattern.test(String.fromCharCode(byte)) ? 1 : 0));

const shortEscapes = tableOf(/["\\/bfnrt]/);
const hexDigits = tableOf(/[\da-fA-F]/);

/** The scans' findings since `checkJson` began. A second pass for these would cost as much again. */
const seen = { lineBreak: false, nonAscii: false };

/** The closing byte of each open container. Deeper text gets a larger copy for one scan. */
const shallowStack = new Uint8Array(256);

const byteAt = (bytes: Uint8Array, at: number, end: number): number =>
  at < end ? bytes[at]! : INVALID;

/** The position of the first byte at or after `from` that is not white space. */
export function spaceEnd(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  for (; at < end; at += 1) {
    const byte = bytes[at]!;
    if (byte > SPACE) break;
    if (byte === LINE_FEED || byte === CARRIAGE_RETURN) seen.lineBreak = true;
    else if (byte !== SPACE && byte !== TAB) break;
  }
  return at;
}

/** Like `spaceEnd`, but small enough for V8 to inline: most JSON has no white space. */
const tokenStart = (bytes: Uint8Array, at: number, end: number): number =>
  at < end && bytes[at]! > SPACE ? at : spaceEnd(bytes, at, end);

/** @param at the position after the backslash */
function escapeEnd(bytes: Uint8Array, at: number, end: number): number {
  if (at >= end) return INVALID;
  if (shortEscapes[bytes[at]!] === 1) return at + 1;
  const after = at + 'u0000'.length;
  if (bytes[at] !== LOWER_U || after > end) return INVALID;
  for (let digit = at + 1; digit < after; digit += 1)
    if (hexDigits[bytes[digit]!] === 0) return INVALID;
  return after;
}

/**
 * The position after the string that starts at `from`; -1 if no valid one starts there. It does not
 * check UTF-8.
 */
export function stringEnd(bytes: Uint8Array, from: number, end: number): number {
  if (byteAt(bytes, from, end) !== QUOTE) return INVALID;
  const words = wordsOf(bytes);
  let at = from + 1;
  // A stop at each byte beyond ASCII would make text in other scripts twenty times as slow.
  let allBits = 0;
  for (;;) {
    for (const lastWord = end - WORD_BYTES; at <= lastWord; at += WORD_BYTES) {
      const word = words.getInt32(at, true);
      allBits |= word;
      const marks = escapeMarks(word);
      if (marks === 0) continue;
      at += firstMarked(marks);
      break;
    }
    if (at >= end) return INVALID;
    const byte = bytes[at++]!;
    allBits |= byte;
    if (byte === QUOTE) {
      if ((allBits & NON_ASCII_BITS) !== 0) seen.nonAscii = true;
      return at;
    }
    if (byte < SPACE) return INVALID;
    if (byte === BACKSLASH && (at = escapeEnd(bytes, at, end)) === INVALID) return INVALID;
  }
}

/** The position after one or more digits. */
function digitsEnd(bytes: Uint8Array, from: number, end: number): number {
  let at = from;
  while (at < end && bytes[at]! >= ZERO && bytes[at]! <= NINE) at += 1;
  return at === from ? INVALID : at;
}

function numberEnd(bytes: Uint8Array, from: number, end: number): number {
  let at = bytes[from] === MINUS ? from + 1 : from;
  at = byteAt(bytes, at, end) === ZERO ? at + 1 : digitsEnd(bytes, at, end);
  if (at !== INVALID && byteAt(bytes, at, end) === POINT) at = digitsEnd(bytes, at + 1, end);
  if (at === INVALID || (byteAt(bytes, at, end) | LOWER_CASE_BIT) !== LOWER_E) return at;
  const sign = byteAt(bytes, at + 1, end);
  return digitsEnd(bytes, sign === PLUS || sign === MINUS ? at + 2 : at + 1, end);
}

function wordEnd(bytes: Uint8Array, from: number, end: number, word: string): number {
  if (from + word.length > end) return INVALID;
  for (let index = 1; index < word.length; index += 1)
    if (bytes[from + index] !== word.charCodeAt(index)) return INVALID;
  return from + word.length;
}

/** The position after a number, `true`, `false` or `null`. */
function literalEnd(bytes: Uint8Array, from: number, end: number): number {
  const first = bytes[from];
  if (first === LOWER_T) return wordEnd(bytes, from, end, 'true');
  if (first === LOWER_F) return wordEnd(bytes, from, end, 'false');
  if (first === LOWER_N) return wordEnd(bytes, from, end, 'null');
  return numberEnd(bytes, from, end);
}

/** The start of the value of the member whose name starts at `from`. */
function memberValueStart(bytes: Uint8Array, from: number, end: number): number {
  const nameEnd = stringEnd(bytes, from, end);
  if (nameEnd === INVALID) return INVALID;
  const colon = tokenStart(bytes, nameEnd, end);
  return byteAt(bytes, colon, end) === COLON ? tokenStart(bytes, colon + 1, end) : INVALID;
}

function doubled(stack: Uint8Array): Uint8Array {
  const larger = new Uint8Array(2 * stack.length);
  larger.set(stack);
  return larger;
}

/**
 * The position after the value that starts at `from`; -1 if no valid one starts there. It does not
 * check UTF-8.
 */
export function valueEnd(bytes: Uint8Array, from: number, end: number): number {
  let stack: Uint8Array = shallowStack;
  let depth = 0;
  for (let at = from; ;) {
    // An element starts at `at`. In an object, it has a name.
    if (depth > 0 && stack[depth - 1] === CLOSE_BRACE) at = memberValueStart(bytes, at, end);
    if (at === INVALID || at >= end) return INVALID;
    const first = bytes[at];
    if (first === OPEN_BRACE || first === OPEN_BRACKET) {
      const closing = first === OPEN_BRACE ? CLOSE_BRACE : CLOSE_BRACKET;
      at = tokenStart(bytes, at + 1, end);
      if (byteAt(bytes, at, end) !== closing) {
        if (depth === stack.length) stack = doubled(stack);
        stack[depth++] = closing;
        continue;
      }
      at += 1;
    } else at = first === QUOTE ? stringEnd(bytes, at, end) : literalEnd(bytes, at, end);
    if (at === INVALID) return INVALID;
    // A value has ended. Containers close until a comma announces the next element.
    for (; ; depth -= 1) {
      if (depth === 0) return at;
      at = tokenStart(bytes, at, end);
      const next = byteAt(bytes, at++, end);
      if (next === COMMA) break;
      if (next !== stack[depth - 1]) return INVALID;
    }
    at = tokenStart(bytes, at, end);
  }
}

/** Whether bytes are JSON, and if so, whether a line break stands between its tokens. */
export type JsonVerdict = 'invalid' | 'one-line' | 'many-lines';

/** Checks that a range is one JSON value in UTF-8, with white space around it or without. */
export function checkJson(bytes: Uint8Array, start = 0, end = bytes.length): JsonVerdict {
  seen.lineBreak = false;
  seen.nonAscii = false;
  const after = valueEnd(bytes, tokenStart(bytes, start, end), end);
  if (after === INVALID || tokenStart(bytes, after, end) !== end) return 'invalid';
  if (seen.nonAscii && !isUtf8(bytes.subarray(start, end))) return 'invalid';
  return seen.lineBreak ? 'many-lines' : 'one-line';
}
