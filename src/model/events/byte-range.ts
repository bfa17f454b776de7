import { isUtf8 } from 'node:buffer';

/** Bytes that may move: a record that leaves its batch gets another buffer and start. */
export interface Memory {
  readonly buffer: Buffer;
  readonly start: number;
}

/**
 * A part of some memory. It is much cheaper than a slice of a Buffer, and it follows the memory
 * when that moves. So do not keep its `buffer` or `start`.
 */
export class ByteRange {
  /** Its bytes as UTF-8, once somebody has decoded these or equal bytes. */
  text: string | undefined = undefined;

  /** @param offset from the memory's start */
  constructor(
    private readonly memory: Memory,
    private readonly offset: number,
    readonly length: number,
  ) {}

  /** All bytes of a buffer. */
  static of(buffer: Buffer): ByteRange {
    return new ByteRange({ buffer, start: 0 }, 0, buffer.length);
  }

  get buffer(): Buffer {
    return this.memory.buffer;
  }

  /** The position of its first byte in `buffer`. */
  get start(): number {
    return this.memory.start + this.offset;
  }

  /** Its bytes, without a copy. */
  get bytes(): Buffer {
    const { buffer, start, length } = this;
    return length === buffer.length ? buffer : buffer.subarray(start, start + length);
  }

  /** @param offset from the start of this range */
  part(offset: number, length: number): ByteRange {
    return new ByteRange(this.memory, this.offset + offset, length);
  }

  isUtf8(): boolean {
    return isUtf8(this.bytes);
  }

  /** Decodes it as UTF-8, once. */
  toString(): string {
    return (this.text ??= this.buffer.toString('utf8', this.start, this.start + this.length));
  }
}
