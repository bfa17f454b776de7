import { constants, crc32, deflateRawSync } from 'node:zlib';

import type { Encoded, Format } from './format.js';

/** RFC 1952: deflate, no name, no time, unknown system. */
const HEADER = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]);
/** An empty last block of deflate, then the checksum and the length of no content. */
const EMPTY_FOOTER = '03000000000000000000';
const CHECKSUM_AT = 2;
const LENGTH_AT = 6;
const NEWLINE = 0x0a;
/** Level 4 takes 1.7 times as long for files that are 5 to 7 % smaller. */
const LEVEL = 3;

const footer = ({ notes }: Encoded): Buffer => Buffer.from(notes[0] ?? EMPTY_FOOTER, 'hex');

/**
 * NDJSON in one gzip member, because some readers stop after the first. A sync flush ends each block
 * at a whole byte, so a new compressor can continue the stream.
 */
export const ndjson: Format = {
  rowEnd: (lines, start) => lines.indexOf(NEWLINE, start) + 1 || lines.length,
  block(lines, before) {
    const deflated = deflateRawSync(lines, { level: LEVEL, finishFlush: constants.Z_SYNC_FLUSH });
    const content = before.bytes === 0 ? Buffer.concat([HEADER, deflated]) : deflated;
    const end = footer(before);
    end.writeUInt32LE(crc32(lines, end.readUInt32LE(CHECKSUM_AT)), CHECKSUM_AT);
    end.writeUInt32LE((end.readUInt32LE(LENGTH_AT) + lines.length) % 2 ** 32, LENGTH_AT);
    const bytes = before.bytes + content.length;
    return { content, encoded: { bytes, footerBytes: end.length, notes: [end.toString('hex')] } };
  },
  footer,
};
