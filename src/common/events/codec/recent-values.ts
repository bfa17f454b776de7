const SLOTS = 256;
/** Longer bytes are read anew each time. */
const SLOT_BYTES = 128;
/** Numbered names and times differ in their last bytes. */
const HASHED_TAIL_BYTES = 4;
const HASH_FACTOR = 31;

function slotOf(bytes: Buffer, start: number, length: number): number {
  const end = start + length;
  let hash = length === 0 ? 0 : length + bytes[start + (length >> 1)]!;
  for (let at = Math.max(start, end - HASHED_TAIL_BYTES); at < end; at += 1)
    hash = (hash * HASH_FACTOR + bytes[at]!) & 0xffff;
  return hash % SLOTS;
}

/**
 * Remembers what a function made of recent bytes. Neighbouring records repeat their header names,
 * source, type and tenant, and comparing bytes costs far less than decoding and checking them. A
 * value is returned only for equal bytes: a collision of hashes just replaces the older entry.
 */
export class RecentValues<Value> {
  private readonly keys = new Uint8Array(SLOTS * SLOT_BYTES);
  private readonly lengths = new Int16Array(SLOTS).fill(-1);
  private readonly values = Array.from<Value | undefined>({ length: SLOTS });

  /** @param read a pure function; its result must not refer to the bytes */
  constructor(private readonly read: (bytes: Buffer) => Value) {}

  /** The result of `read` for a part of a buffer. */
  get(bytes: Buffer, start: number, length: number): Value {
    const slot = slotOf(bytes, start, length);
    if (this.lengths[slot] !== length) return this.add(slot, bytes.subarray(start, start + length));
    const { keys } = this;
    for (let index = 0, key = slot * SLOT_BYTES; index < length; index += 1)
      if (keys[key + index] !== bytes[start + index])
        return this.add(slot, bytes.subarray(start, start + length));
    return this.values[slot] as Value;
  }

  private add(slot: number, bytes: Buffer): Value {
    const value = this.read(bytes);
    if (bytes.length > SLOT_BYTES) return value;
    this.keys.set(bytes, slot * SLOT_BYTES);
    this.lengths[slot] = bytes.length;
    this.values[slot] = value;
    return value;
  }
}
