import { BACKSLASH, QUOTE, SPACE, ZERO } from './json-bytes.js';
import { dataViewOf, escapeMarks, firstMarked, wordsOf } from './words.js';

const FIRST_NON_ASCII = 0x80;
const WORD_BYTES = 4;
/** Beyond the bytes of a string: its longest escape, and a word that is written ahead. */
const ESCAPE_ROOM = 6 + WORD_BYTES;

/** Up to these lengths, a loop copies faster than a call of Node's native code. */
const SHORT_BYTES = 16;
const SHORT_TEXT = 32;
/** UTF-8 needs at most this many bytes for one UTF-16 code unit. */
const MAX_BYTES_PER_UNIT = 3;
const MAX_INT32 = 0x7fff_ffff;

const FIRST_CAPACITY = 1024;
const MAX_SPARE_BYTES = 4 * 1024 * 1024;

const NOTHING = Buffer.alloc(0);
const NO_WORDS = dataViewOf(NOTHING);

/** The memory of a finished writer. The next one uses it, so it rarely has to grow. */
const spare: { buffer: Buffer; words: DataView } = { buffer: NOTHING, words: NO_WORDS };

/** JSON's escape of each byte up to the backslash, as `JSON.stringify` writes it. */
const escapes = Array.from({ length: BACKSLASH + 1 }, (_, byte) =>
  JSON.stringify(String.fromCharCode(byte)).slice(1, -1),
);

const needsEscape = (code: number): boolean => code < SPACE || code === QUOTE || code === BACKSLASH;

/** Text that is written often, encoded once. It is written several times as fast as a string. */
export class Fragment {
  readonly length: number;
  /** The last word is padded. */
  readonly words: Int32Array;

  constructor(json: string) {
    this.length = Buffer.byteLength(json);
    const padded = Buffer.from(json + ' '.repeat(WORD_BYTES));
    this.words = new Int32Array(Math.ceil(this.length / WORD_BYTES));
    for (let index = 0; index < this.words.length; index += 1)
      this.words[index] = padded.readInt32LE(index * WORD_BYTES);
  }
}

/**
 * A growing buffer for JSON text in UTF-8. It writes values as `JSON.stringify` does; the caller
 * writes the punctuation. A new writer, and one after `take`, holds no memory.
 */
export class JsonWriter {
  private buffer: Buffer = NOTHING;
  private words = NO_WORDS;
  private end = 0;

  /** The number of bytes written. */
  get length(): number {
    return this.end;
  }

  byte(byte: number): void {
    this.reserve(1)[this.end++] = byte;
  }

  /** Copies bytes unchanged. */
  raw(bytes: Uint8Array, start = 0, end = bytes.length): void {
    const length = end - start;
    const buffer = this.reserve(length);
    let to = this.end;
    this.end = to + length;
    if (length <= SHORT_BYTES) for (let at = start; at < end; at += 1) buffer[to++] = bytes[at]!;
    else if (length === bytes.length) buffer.set(bytes, to);
    else buffer.set(new Uint8Array(bytes.buffer, bytes.byteOffset + start, length), to);
  }

  /** Writes a fragment unchanged. */
  fragment({ words: source, length }: Fragment): void {
    this.reserve(length + WORD_BYTES);
    const { words, end } = this;
    for (let index = 0; index < source.length; index += 1)
      words.setInt32(end + index * WORD_BYTES, source[index]!, true);
    this.end = end + length;
  }

  /** Writes ASCII text unchanged. */
  ascii(text: string): void {
    const { length } = text;
    const buffer = this.reserve(length);
    let to = this.end;
    this.end = to + length;
    if (length > SHORT_TEXT) buffer.write(text, to, 'latin1');
    else for (let at = 0; at < length; at += 1) buffer[to++] = text.charCodeAt(at);
  }

  /** Writes any text unchanged: the caller knows that it is JSON. */
  text(json: string): void {
    const most = json.length > FIRST_CAPACITY ? Buffer.byteLength(json) : undefined;
    const buffer = this.reserve(most ?? json.length * MAX_BYTES_PER_UNIT);
    this.end += buffer.write(json, this.end, 'utf8');
  }

  /** Writes text as a JSON string. */
  string(text: string): void {
    const { length } = text;
    if (length > SHORT_TEXT) return this.text(JSON.stringify(text));
    const buffer = this.reserve(length + 2);
    let to = this.end;
    buffer[to++] = QUOTE;
    for (let at = 0; at < length; at += 1) {
      const code = text.charCodeAt(at);
      if (code >= FIRST_NON_ASCII || needsEscape(code)) return this.text(JSON.stringify(text));
      buffer[to++] = code;
    }
    buffer[to++] = QUOTE;
    this.end = to;
  }

  /** Writes bytes as a JSON string. They must be valid UTF-8. */
  stringOfBytes(bytes: Uint8Array, start = 0, end = bytes.length): void {
    const source = wordsOf(bytes);
    let buffer = this.reserve(end - start + ESCAPE_ROOM);
    let to = this.end;
    buffer[to++] = QUOTE;
    for (let at = start; at < end;) {
      // Zero bytes need an escape, so the last bytes go one by one.
      const word = at + WORD_BYTES <= end ? source.getInt32(at, true) : 0;
      const marks = escapeMarks(word);
      const plainBytes = marks === 0 ? WORD_BYTES : firstMarked(marks);
      this.words.setInt32(to, word, true);
      at += plainBytes;
      to += plainBytes;
      if (marks === 0) continue;
      const byte = bytes[at++]!;
      if (!needsEscape(byte)) {
        buffer[to++] = byte;
        continue;
      }
      this.end = to;
      buffer = this.reserve(end - at + ESCAPE_ROOM);
      // JSON text in a string has many quotes.
      if (byte === QUOTE) {
        buffer[to++] = BACKSLASH;
        buffer[to++] = QUOTE;
      } else {
        this.ascii(escapes[byte]!);
        to = this.end;
      }
    }
    buffer[to++] = QUOTE;
    this.end = to;
  }

  /** Writes a safe integer. */
  integer(value: number): void {
    if (value < 0 || value > MAX_INT32) return this.ascii(String(value));
    let digits = 1;
    for (let limit = 10; limit <= value; limit *= 10) digits += 1;
    const buffer = this.reserve(digits);
    const start = this.end;
    this.end = start + digits;
    for (let to = this.end - 1, rest = value | 0; to >= start; to -= 1, rest = (rest / 10) | 0)
      buffer[to] = ZERO + (rest % 10);
  }

  /** Writes bytes in base64 (RFC 4648), without quotes. */
  base64(bytes: Buffer): void {
    this.ascii(bytes.toString('base64'));
  }

  /**
   * Closes a list and the object that has it as a member.
   * @param members follow the list; undefined ones are left out
   */
  closeList(members: object): void {
    const more = JSON.stringify(members);
    this.text(more === '{}' ? ']}' : `],${more.slice(1)}`);
  }

  /** Writes four bytes, little-endian: for a binary format that frames its values by length. */
  int32(value: number): void {
    this.reserve(4);
    this.end += 4;
    this.setInt32(this.end - 4, value);
  }

  /** Replaces what `int32` wrote at a position. */
  setInt32(at: number, value: number): void {
    this.words.setInt32(at, value, true);
  }

  /** The written bytes, without a copy. They are valid until the next write or `take`. */
  view(): Buffer {
    return this.buffer.subarray(0, this.end);
  }

  /** Discards all that was written after the first `length` bytes. */
  truncate(length: number): void {
    this.end = Math.min(this.end, length);
  }

  /** Returns what was written, and starts anew. The caller owns the result. */
  take(): Buffer {
    const { buffer, end } = this;
    const written = Buffer.allocUnsafe(end);
    buffer.copy(written, 0, 0, end);
    this.offerAsSpare();
    this.buffer = NOTHING;
    this.words = NO_WORDS;
    this.end = 0;
    return written;
  }

  /**
   * Gives up memory beyond `maxBytes`, except what the written bytes need. Call it before you keep
   * a writer for long: it may have got the large buffer of another one.
   */
  shrink(maxBytes: number): void {
    const capacity = Math.max(maxBytes, this.end);
    if (this.buffer.length <= capacity) return;
    const smaller = Buffer.allocUnsafeSlow(capacity);
    this.buffer.copy(smaller, 0, 0, this.end);
    this.offerAsSpare();
    this.buffer = smaller;
    this.words = dataViewOf(smaller);
  }

  /** The caller must then replace the buffer. */
  private offerAsSpare(): void {
    const { buffer } = this;
    if (buffer.length <= spare.buffer.length || buffer.length > MAX_SPARE_BYTES) return;
    spare.buffer = buffer;
    spare.words = this.words;
  }

  /** The buffer, with room for `bytes` more. */
  private reserve(bytes: number): Buffer {
    const needed = this.end + bytes;
    return needed <= this.buffer.length ? this.buffer : this.grow(needed);
  }

  private grow(needed: number): Buffer {
    let larger = spare.buffer;
    if (larger.length >= needed) {
      this.words = spare.words;
      spare.buffer = NOTHING;
      spare.words = NO_WORDS;
    } else {
      larger = Buffer.allocUnsafeSlow(Math.max(needed, 2 * this.buffer.length, FIRST_CAPACITY));
      this.words = dataViewOf(larger);
    }
    if (this.end > 0) this.buffer.copy(larger, 0, 0, this.end);
    this.buffer = larger;
    return larger;
  }
}
