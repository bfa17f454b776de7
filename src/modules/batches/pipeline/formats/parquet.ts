import { ByteWriter, ParquetWriter } from 'hyparquet-writer';
import { snappyCompress } from 'hyparquet-writer/src/snappy.js';
import { deserialize, serialize } from 'node:v8';
import zlib from 'node:zlib';

import { endOf } from './cells.js';
import type { Format } from './format.js';
import { schema } from './parquet-schema.js';
import { writeRowGroup, type Codec, type RowGroup } from './row-group.js';

const MAGIC = Buffer.from('PAR1');
/** The numbers of rows and of row groups take more bytes in the footer as they grow. */
const COUNTER_BYTES = 16;

/** Node has zstd from 22.15 on. */
const compressors = {
  SNAPPY: snappyCompress,
  ZSTD: (zlib as { zstdCompressSync?: Codec['compress'] }).zstdCompressSync,
};

/** Notes stay in memory while a file is open, so they are compressed. */
const toNote = (groups: RowGroup[]): string =>
  zlib.deflateRawSync(serialize(groups)).toString('latin1');
const fromNote = (note: string) =>
  deserialize(zlib.inflateRawSync(Buffer.from(note, 'latin1'))) as RowGroup[];

function footerOf(groups: RowGroup[]): Uint8Array {
  const writer = new ByteWriter();
  const file = new ParquetWriter({ writer, schema, statisticsTruncateLength: 64 });
  file.row_groups = groups;
  file.num_rows = groups.reduce((sum, rowGroup) => sum + rowGroup.num_rows, 0n);
  void file.finish();
  // A new ParquetWriter writes the file's header at once.
  return writer.getBytes().subarray(MAGIC.length);
}

const EMPTY_FOOTER_BYTES = footerOf([]).length;

/** Parquet, with a row group for each block. @throws if this version of Node lacks the codec */
export function parquet(name: Codec['name']): Format {
  const compress = compressors[name];
  if (compress === undefined) throw new Error(`This version of Node.js cannot write ${name}.`);
  return {
    rowEnd: endOf,
    block(rows, before) {
      const isFirst = before.bytes === 0;
      const writer = new ByteWriter();
      writer.offset = before.bytes;
      if (isFirst) writer.appendBytes(MAGIC);
      const groups = rows.length === 0 ? [] : [writeRowGroup(writer, rows, { name, compress })];
      const rest = isFirst ? COUNTER_BYTES : before.footerBytes - EMPTY_FOOTER_BYTES;
      return {
        content: writer.getBytes(),
        encoded: {
          bytes: writer.offset,
          footerBytes: footerOf(groups).length + rest,
          notes: [...before.notes, toNote(groups)],
        },
      };
    },
    footer: ({ notes }) => footerOf(notes.flatMap(fromNote)),
  };
}
