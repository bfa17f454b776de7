/**
 * Turns the rows of binary-row.ts into a Parquet row group. The library encodes the headers and the
 * levels. Its own writer of columns needs an object for each value: see ADR 156.
 */
import { ByteWriter, type ParquetWriter } from 'hyparquet-writer';
import { writePageHeader } from 'hyparquet-writer/src/datapage.js';
import { writeRleBitPackedHybrid } from 'hyparquet-writer/src/encoding.js';

import { JsonWriter } from '#common/json/json-writer.js';
import { ColumnReader, endOf, LENGTH_BYTES, type Leaf } from './cells.js';
import { columns, type Column, type Field } from './parquet-schema.js';

/** What the footer says about a row group. */
export type RowGroup = ParquetWriter['row_groups'][number];
type ColumnChunk = RowGroup['columns'][number];
type Statistics = NonNullable<ColumnChunk['meta_data']>['statistics'];

/** The compression of pages. */
export interface Codec {
  readonly name: 'SNAPPY' | 'ZSTD';
  readonly compress: (bytes: Uint8Array) => Uint8Array;
}

/** A block that is being written. */
interface Target {
  readonly writer: ByteWriter;
  readonly codec: Codec;
  readonly rows: Buffer;
  readonly rowCount: number;
}

interface Dictionary {
  /** One cell for each distinct value. */
  readonly cells: Int32Array;
  readonly indexes: Int32Array;
}

/** Memory that a huge event needed is not kept. */
const MAX_KEPT_BYTES = 8 * 1024 * 1024;
/** All pages use it. New buffers of their size would pile up between garbage collections. */
let pageMemory = new JsonWriter();

const bitWidthOf = (largest: number): number => 32 - Math.clz32(largest);
const isOptional = ({ element }: Field): boolean => element.repetition_type === 'OPTIONAL';

/** Parquet's PLAIN encoding: only a byte array keeps its length. @returns valid until the next call */
function plainOf(rows: Buffer, cells: Int32Array, { element }: Field): Buffer {
  const out = pageMemory;
  const skipped = element.type === 'BYTE_ARRAY' ? 0 : LENGTH_BYTES;
  out.truncate(0);
  for (const cell of cells) out.raw(rows, cell + skipped, endOf(rows, cell));
  if (out.length > MAX_KEPT_BYTES) pageMemory = new JsonWriter();
  return out.view();
}

/** Cells begin with their lengths, so those of different lengths differ at once. */
function areEqual(rows: Buffer, cell: number, other: number): boolean {
  for (let at = cell, end = endOf(rows, cell); at < end; at += 1)
    if (rows[at] !== rows[at - cell + other]) return false;
  return true;
}

/** @returns undefined unless a dictionary halves the values */
function dictionaryOf(rows: Buffer, { cells, bytes }: Leaf): Dictionary | undefined {
  const indexOf = new Map<string, number>();
  const distinct: number[] = [];
  const indexes = new Int32Array(cells.length);
  let distinctBytes = 0;
  for (let at = 0; at < cells.length; at += 1) {
    const cell = cells[at]!;
    if (at > 0 && areEqual(rows, cell, cells[at - 1]!)) {
      indexes[at] = indexes[at - 1]!;
      continue;
    }
    const value = rows.toString('latin1', cell, endOf(rows, cell));
    let index = indexOf.get(value);
    if (index === undefined) {
      distinctBytes += value.length;
      if (2 * distinctBytes > bytes) return undefined;
      indexOf.set(value, (index = distinct.push(cell) - 1));
    }
    indexes[at] = index;
  }
  return distinct.length === 0 ? undefined : { cells: Int32Array.from(distinct), indexes };
}

function encodeIndexes({ cells, indexes }: Dictionary): Uint8Array {
  const out = new ByteWriter();
  const bitWidth = bitWidthOf(cells.length - 1);
  out.appendUint8(bitWidth);
  writeRleBitPackedHybrid(out, indexes, bitWidth);
  return out.getBytes();
}

/** No integer of a row is negative or beyond 2^53. */
function integerAt(rows: Buffer, cell: number): number {
  const start = cell + LENGTH_BYTES;
  const low = rows.readUInt32LE(start);
  return rows.readInt32LE(cell) === 4 ? low : low + rows.readUInt32LE(start + 4) * 2 ** 32;
}

/** Parquet orders text by its bytes, as JavaScript orders Latin-1. */
function boundsOf(rows: Buffer, cells: Int32Array, { element }: Field): Statistics {
  if (cells.length === 0) return {};
  const textAt = (cell: number, encoding: BufferEncoding): string =>
    rows.toString(encoding, cell + LENGTH_BYTES, endOf(rows, cell));
  const isText = element.type === 'BYTE_ARRAY';
  const rankOf = (cell: number) => (isText ? textAt(cell, 'latin1') : integerAt(rows, cell));
  let [min, max] = [cells[0]!, cells[0]!];
  let [minRank, maxRank] = [rankOf(min), rankOf(max)];
  for (const cell of cells) {
    const rank = rankOf(cell);
    if (rank < minRank) [min, minRank] = [cell, rank];
    if (rank > maxRank) [max, maxRank] = [cell, rank];
  }
  const valueOf = (cell: number) => (isText ? textAt(cell, 'utf8') : integerAt(rows, cell));
  return { min_value: valueOf(min), max_value: valueOf(max) };
}

/** @returns the number of bytes that compression saved */
function writeDictionaryPage({ writer, codec }: Target, values: Buffer, count: number): number {
  const compressed = codec.compress(values);
  writePageHeader(writer, {
    type: 'DICTIONARY_PAGE',
    uncompressed_page_size: values.length,
    compressed_page_size: compressed.length,
    dictionary_page_header: { num_values: count, encoding: 'PLAIN' },
  });
  writer.appendBytes(compressed);
  return values.length - compressed.length;
}

/** A page of version 2, whose levels are not compressed. @returns like `writeDictionaryPage` */
function writeDataPage(
  { writer, codec, rowCount }: Target,
  { definitionLevels, repetitionLevels, maxDefinitionLevel, cells }: Leaf,
  page: { values: Uint8Array; encoding: 'PLAIN' | 'RLE_DICTIONARY'; isRepeated: boolean },
): number {
  const { values, encoding, isRepeated } = page;
  const levels = new ByteWriter();
  const repetitionBytes = isRepeated ? writeRleBitPackedHybrid(levels, repetitionLevels, 1) : 0;
  if (maxDefinitionLevel > 0)
    writeRleBitPackedHybrid(levels, definitionLevels, bitWidthOf(maxDefinitionLevel));
  const compressed = codec.compress(values);
  writePageHeader(writer, {
    type: 'DATA_PAGE_V2',
    uncompressed_page_size: levels.offset + values.length,
    compressed_page_size: levels.offset + compressed.length,
    data_page_header_v2: {
      num_values: definitionLevels.length,
      num_nulls: definitionLevels.length - cells.length,
      num_rows: rowCount,
      encoding,
      definition_levels_byte_length: levels.offset - repetitionBytes,
      repetition_levels_byte_length: repetitionBytes,
      is_compressed: true,
    },
  });
  writer.appendBytes(levels.getBytes());
  writer.appendBytes(compressed);
  return values.length - compressed.length;
}

/** A row group is small, so one data page holds a whole field. */
function writeChunk(target: Target, { groups }: Column, field: Field, leaf: Leaf): ColumnChunk {
  const { writer, rows } = target;
  const { cells, definitionLevels } = leaf;
  const start = writer.offset;
  const dictionary = field.isUnique ? undefined : dictionaryOf(rows, leaf);
  const stored = dictionary?.cells ?? cells;
  const plain = plainOf(rows, stored, field);
  let saved = dictionary ? writeDictionaryPage(target, plain, stored.length) : 0;
  const dataStart = writer.offset;
  const encoding = dictionary ? 'RLE_DICTIONARY' : 'PLAIN';
  const values = dictionary ? encodeIndexes(dictionary) : plain;
  saved += writeDataPage(target, leaf, { values, encoding, isRepeated: groups.length > 0 });
  const nulls = BigInt(definitionLevels.length - cells.length);
  return {
    file_offset: BigInt(start),
    meta_data: {
      type: field.element.type!,
      encodings: dictionary ? ['PLAIN', encoding] : [encoding],
      path_in_schema: [...groups, field.element].map(({ name }) => name),
      codec: target.codec.name,
      num_values: BigInt(definitionLevels.length),
      total_compressed_size: BigInt(writer.offset - start),
      total_uncompressed_size: BigInt(writer.offset - start + saved),
      data_page_offset: BigInt(dataStart),
      dictionary_page_offset: dictionary && BigInt(start),
      statistics: field.hasStatistics
        ? { ...boundsOf(rows, stored, field), null_count: nulls }
        : undefined,
    },
  };
}

/** Writes at least one row as a row group. `writer.offset` must be its position in the file. */
export function writeRowGroup(writer: ByteWriter, rows: Buffer, codec: Codec): RowGroup {
  const reader = new ColumnReader(rows);
  const target = { writer, codec, rows, rowCount: reader.rowCount };
  const start = writer.offset;
  const chunks = columns.flatMap((column) => {
    const { groups, fields } = column;
    const leaves =
      groups.length === 0
        ? [reader.readFlat(isOptional(fields[0]!))]
        : reader.readRepeated(fields.map(isOptional));
    return fields.map((field, index) => writeChunk(target, column, field, leaves[index]!));
  });
  return {
    columns: chunks,
    num_rows: BigInt(reader.rowCount),
    total_byte_size: chunks.reduce(
      (sum, each) => sum + each.meta_data!.total_uncompressed_size,
      0n,
    ),
    total_compressed_size: BigInt(writer.offset - start),
  };
}
