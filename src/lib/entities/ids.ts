import { randomFillSync } from 'node:crypto';

/** The format of ids that users choose; safe in URLs and file names. */
export const ENTITY_ID = /^[a-z0-9][a-z0-9._-]{0,63}$/;

const POOL_BYTES = 16 * 256;
const pool = Buffer.alloc(POOL_BYTES);
let used = POOL_BYTES;
const HEX = Buffer.from('0123456789abcdef');
/** Where the two digits of each byte stand in the text. */
const DIGITS_AT = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];
/** Joining five slices would take longer, and so would the first use of the joined text. */
const text = Buffer.alloc(36, '-');

/**
 * Generates a uid: UUID version 7 (RFC 9562), so that consecutive rows are adjacent in an index.
 */
export function newUid(): string {
  if (used === POOL_BYTES) {
    randomFillSync(pool);
    used = 0;
  }
  pool.writeUIntBE(Date.now(), used, 6);
  pool[used + 6] = 0x70 | (pool[used + 6]! & 0x0f);
  pool[used + 8] = 0x80 | (pool[used + 8]! & 0x3f);
  for (const at of DIGITS_AT) {
    const byte = pool[used++]!;
    text[at] = HEX[byte >> 4]!;
    text[at + 1] = HEX[byte & 0x0f]!;
  }
  return text.toString('latin1');
}
