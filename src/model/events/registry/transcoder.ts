import { isUtf8 } from 'node:buffer';
import { QUOTE } from '#lib/json/json-bytes.js';
import { JsonWriter } from '#lib/json/json-writer.js';
import { RecordDoesNotFit } from './decoding.errors.js';
import { LIMITS } from './limits.js';
import type { Long } from './value-text.js';

/** Reads one value, and writes its JSON. */
export type Step = (io: Transcoder) => void;

/**
 * Reads the encodings that Avro and Protobuf share, and writes JSON, without objects in between.
 * Each loop of a decoder reads bytes or writes some, so the limits on both also limit its time.
 * All methods throw RecordDoesNotFit.
 */
export class Transcoder {
  readonly json = new JsonWriter();
  /** The position of the next byte. */
  at = 0;
  /** No read passes this position. */
  end: number;
  private depth = 0;
  private readonly maxJsonBytes: number;

  private constructor(readonly input: Buffer) {
    const { atLeast, perByte, atMost } = LIMITS.jsonBytes;
    this.end = input.length;
    this.maxJsonBytes = Math.min(atLeast + perByte * input.length, atMost);
  }

  /** The JSON of a payload. The step must read all of it. */
  static run(payload: Buffer, step: Step): Buffer {
    const io = new Transcoder(payload);
    step(io);
    if (io.at !== payload.length) throw new RecordDoesNotFit('Bytes follow the value.');
    io.checkSize();
    const json = io.json.take();
    // Only strings can be invalid, and one check of all is cheaper than one for each.
    if (!isUtf8(json)) throw new RecordDoesNotFit('A string is not UTF-8.');
    return json;
  }

  /** Passes some bytes. @returns the position of the first */
  skip(length: number): number {
    const { at } = this;
    if (length < 0 || length > this.end - at)
      throw new RecordDoesNotFit('A length does not fit the payload.');
    this.at = at + length;
    return at;
  }

  /** The next bytes, without a copy. */
  bytes(length: number): Buffer {
    return this.input.subarray(this.skip(length), this.at);
  }

  /** An unsigned integer of up to 64 bits, in groups of seven. */
  varint(): Long {
    const first = this.at < this.end ? this.input[this.at]! : 0x80;
    if (first >= 0x80) return this.longVarint();
    this.at += 1;
    return first;
  }

  /** Apart from `varint`, so that V8 inlines that. */
  private longVarint(): Long {
    const { input } = this;
    let low = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = input[this.skip(1)]!;
      low |= (byte & 0x7f) << shift;
      if (byte < 0x80) return low;
    }
    let high = 0;
    for (let factor = 1; factor < 2 ** 36; factor *= 128) {
      const byte = input[this.skip(1)]!;
      high += (byte & 0x7f) * factor;
      if (byte >= 0x80) continue;
      if (high < 2 ** 25) return high * 2 ** 28 + low;
      if (high < 2 ** 36) return (BigInt(high) << 28n) | BigInt(low);
    }
    throw new RecordDoesNotFit('An integer has more than 64 bits.');
  }

  /** A signed integer of up to 64 bits, with the sign in its lowest bit. */
  zigzag(): Long {
    const value = this.varint();
    if (typeof value === 'bigint') return (value >> 1n) ^ -(value & 1n);
    if (value < 2 ** 30) return (value >> 1) ^ -(value & 1);
    return (value & 1) === 0 ? value / 2 : -(value + 1) / 2;
  }

  /** Like `zigzag`, for 32 bits. */
  zigzag32(): number {
    const value = this.zigzag();
    if (typeof value === 'number' && (value | 0) === value) return value | 0;
    throw new RecordDoesNotFit('An integer has more than 32 bits.');
  }

  float(): number {
    return this.input.readFloatLE(this.skip(4));
  }

  double(): number {
    return this.input.readDoubleLE(this.skip(8));
  }

  /** Copies the next bytes into a JSON string. */
  copyString(length: number): void {
    this.json.stringOfBytes(this.input, this.skip(length), this.at);
  }

  /** Copies the next bytes into a JSON string, in base64. */
  copyBase64(length: number): void {
    this.writeQuoted(this.input.toString('base64', this.skip(length), this.at));
  }

  writeLong(value: Long): void {
    if (typeof value === 'number') this.json.integer(value);
    else this.json.ascii(String(value));
  }

  /** Writes a string of ASCII that needs no escapes. */
  writeQuoted(text: string): void {
    this.json.byte(QUOTE);
    this.json.ascii(text);
    this.json.byte(QUOTE);
  }

  /** Begins a level of the value. */
  enter(): void {
    this.depth += 1;
    if (this.depth > LIMITS.depth)
      throw new RecordDoesNotFit(`The value has more than ${LIMITS.depth} levels.`, 'too-large');
  }

  leave(): void {
    this.depth -= 1;
    this.checkSize();
  }

  /** Each loop over items calls this: an item may take no bytes to read. */
  checkSize(): void {
    if (this.json.length > this.maxJsonBytes)
      throw new RecordDoesNotFit(`The JSON has more than ${this.maxJsonBytes} bytes.`, 'too-large');
  }
}
