import type { FileFormat } from '#model/subscriptions/batch-settings.js';

/** The encoded part of a file. It is all that a format needs to continue the file. */
export interface Encoded {
  readonly bytes: number;
  /** The file's footer will be no larger. */
  readonly footerBytes: number;
  /** The format's own notes for the footer. */
  readonly notes: readonly string[];
}

/** A file before its first block. */
export const NOTHING_ENCODED: Encoded = { bytes: 0, footerBytes: 0, notes: [] };

/** The next bytes of a file, and the file with them. */
export interface Block {
  readonly content: Uint8Array;
  readonly encoded: Encoded;
}

/** Encodes a file block by block. It has no state, so a block can be tried and dropped. */
export interface Format {
  /** The position after the row that starts at `start`. */
  rowEnd(rows: Buffer, start: number): number;
  /** The first block includes the file's header. @param rows as the spool has them; may be empty */
  block(rows: Buffer, before: Encoded): Block;
  footer(encoded: Encoded): Uint8Array;
}

/** The size that a file would have at most, if it were finished now. */
export const sizeOf = ({ bytes, footerBytes }: Encoded): number => bytes + footerBytes;

/** Whether a file is so near its limit that further, ever smaller blocks are not worth their cost. */
export const isNear = (encoded: Encoded, maxBytes: number): boolean =>
  sizeOf(encoded) >= 0.95 * maxBytes;

/**
 * The most that rows add to a file as one block, header and footer included. Deflate stores what
 * it cannot compress. Snappy may add a sixth, and Parquet describes each column of each block.
 */
export const worstCase = (format: FileFormat, rowBytes: number): number =>
  format === 'ndjson' ? 1.01 * rowBytes + 64 : 1.5 * rowBytes + 8192;

/** The limits of a block. */
export interface Fit {
  /** The block takes the rows before this position in any case. */
  readonly promisedBytes: number;
  /** Of the finished file. */
  readonly maxBytes: number;
}

/**
 * Encodes the promised rows and as many others as the file has space for.
 * @returns `taken`: the number of those others
 */
export function fittingBlock(
  format: Format,
  rows: Buffer,
  before: Encoded,
  { promisedBytes, maxBytes }: Fit,
): Block & { readonly taken: number } {
  const ends = [promisedBytes];
  for (let end = promisedBytes; end < rows.length;) ends.push((end = format.rowEnd(rows, end)));
  const blockOf = (taken: number): Block =>
    ends[taken] === 0 && before.bytes > 0
      ? { content: new Uint8Array(), encoded: before }
      : format.block(rows.subarray(0, ends[taken]), before);
  let best: Block | undefined;
  let [taken, tooMany] = [0, ends.length];
  for (let count = tooMany - 1; count > taken; count = (taken + tooMany) >>> 1) {
    const block = blockOf(count);
    if (sizeOf(block.encoded) > maxBytes) tooMany = count;
    else [best, taken] = [block, count];
    if (best !== undefined && isNear(best.encoded, maxBytes)) break;
  }
  return { ...(best ?? blockOf(0)), taken };
}
