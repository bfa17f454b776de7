/**
 * Helps to handle bytes four at a time. V8 needs as long for a word of a DataView as for one byte
 * of a Buffer. All words are little-endian.
 */

/** The highest bit of each byte of a word. */
const HIGH_BITS = 0x8080_8080 | 0;

const ONES = 0x0101_0101;
/** XOR with 2 swaps the quote and the space, so quote and control characters lie below 0x21. */
const TWOS = 0x0202_0202;
const AFTER_SPACES = 0x2121_2121;
const BACKSLASHES = 0x5c5c_5c5c;

/** A new DataView of all bytes. */
export const dataViewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

const NOTHING: Uint8Array = Buffer.alloc(0);
const last = { bytes: NOTHING, words: dataViewOf(NOTHING) };

/**
 * Like `dataViewOf`, but cheap for the bytes of the call before: records share their batch. It keeps
 * that one buffer in memory.
 */
export function wordsOf(bytes: Uint8Array): DataView {
  if (bytes !== last.bytes) {
    last.words = dataViewOf(bytes);
    last.bytes = bytes;
  }
  return last.words;
}

/**
 * Marks the bytes that a JSON string must escape: control characters, quotes and backslashes.
 * Subtracting from each byte sets its highest bit if it was smaller, and XOR makes equal bytes zero.
 * @returns 0 if there are none; else the highest bit of the first one, and maybe of later bytes
 */
export const escapeMarks = (word: number): number =>
  (((word ^ TWOS) - AFTER_SPACES) | ((word ^ BACKSLASHES) - ONES)) & ~word & HIGH_BITS;

/** The index of the first marked byte in a word. @param marks not 0 */
export const firstMarked = (marks: number): number => (31 - Math.clz32(marks & (~marks + 1))) >> 3;
