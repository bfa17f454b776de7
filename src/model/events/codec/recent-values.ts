import { wordsOf } from '#lib/json/words.js';

const WORD_BYTES = 4;
const SLOT_BITS = 8;
const SLOTS = 1 << SLOT_BITS;
/** Longer bytes are read anew each time. */
const SLOT_BYTES = 128;
/** 2^32 divided by the golden ratio: Fibonacci hashing. */
const HASH_FACTOR = 0x9e37_79b9 | 0;

/** The last four bytes, or all if there are fewer. Numbered names and times differ there. */
function tailOf(words: DataView, start: number, length: number): number {
  if (length >= WORD_BYTES) return words.getInt32(start + length - WORD_BYTES, true);
  let tail = 0;
  for (let at = start; at < start + length; at += 1) tail = (tail << 8) | words.getUint8(at);
  return tail;
}

/** Types such as `order.created` and `refund.created` differ only before their tail. */
function slotOf(words: DataView, start: number, length: number, tail: number): number {
  const middle = length < 2 * WORD_BYTES ? 0 : words.getInt32(start + (length >> 1) - 2, true);
  const hash = Math.imul(Math.imul(middle + length, HASH_FACTOR) ^ tail, HASH_FACTOR);
  return hash >>> (32 - SLOT_BITS);
}

/**
 * Remembers what a function made of recent bytes. Neighbouring records repeat their header names,
 * source, type and tenant, and comparing bytes costs far less than decoding and checking them. A
 * value is returned only for equal bytes: a collision of hashes just replaces an older entry.
 */
export class RecentValues<Value> {
  /** A key is its length, its tail, and the words that start before the tail. */
  private readonly lengths = new Int32Array(SLOTS).fill(-1);
  private readonly tails = new Int32Array(SLOTS);
  private readonly heads = new DataView(new ArrayBuffer(SLOTS * SLOT_BYTES));
  private readonly values = Array.from<Value | undefined>({ length: SLOTS });
  /** Which of its two slots the next new key takes. */
  private turn = 0;

  /** @param read a pure function; its result must not refer to the bytes */
  constructor(private readonly read: (bytes: Buffer) => Value) {}

  /** The result of `read` for a part of a buffer. */
  get(bytes: Buffer, start: number, length: number): Value {
    const words = wordsOf(bytes);
    const tail = tailOf(words, start, length);
    const slot = slotOf(words, start, length, tail);
    // A key has two slots, or two common header names could replace each other in every record.
    for (let way = 0; way < 2; way += 1) {
      const at = slot ^ way;
      if (this.lengths[at] === length && this.tails[at] === tail && this.hasHead(at, words, start))
        return this.values[at] as Value;
    }
    this.turn ^= 1;
    return this.add(slot ^ this.turn, tail, bytes.subarray(start, start + length));
  }

  private hasHead(slot: number, words: DataView, start: number): boolean {
    const { heads } = this;
    for (let at = 0, end = this.lengths[slot]! - WORD_BYTES; at < end; at += WORD_BYTES)
      if (heads.getInt32(slot * SLOT_BYTES + at, true) !== words.getInt32(start + at, true))
        return false;
    return true;
  }

  private add(slot: number, tail: number, bytes: Buffer): Value {
    const value = this.read(bytes);
    if (bytes.length > SLOT_BYTES) return value;
    for (let at = 0; at < bytes.length - WORD_BYTES; at += WORD_BYTES)
      this.heads.setInt32(slot * SLOT_BYTES + at, bytes.readInt32LE(at), true);
    this.lengths[slot] = bytes.length;
    this.tails[slot] = tail;
    this.values[slot] = value;
    return value;
  }
}
