/** The columns of docs/reference/batches.md in Parquet. binary-row.ts writes their cells in this order. */
import type { ColumnSource, SchemaElement } from 'hyparquet-writer';

import { CellTable, entriesOf, type Decode } from './cells.js';

interface Column extends Pick<ColumnSource, 'encoding' | 'statistics'> {
  /** The column's element, followed by its descendants. */
  readonly elements: readonly [SchemaElement, ...SchemaElement[]];
  readonly decode: Decode;
}

type Repetition = SchemaElement['repetition_type'];

const bytes = (name: string): SchemaElement => ({
  name,
  type: 'BYTE_ARRAY',
  repetition_type: 'OPTIONAL',
});

const text = (name: string, repetition: Repetition = 'OPTIONAL'): SchemaElement => ({
  ...bytes(name),
  repetition_type: repetition,
  converted_type: 'UTF8',
  logical_type: { type: 'STRING' },
});

const timestamp: SchemaElement = {
  name: 'timestamp',
  type: 'INT64',
  repetition_type: 'OPTIONAL',
  converted_type: 'TIMESTAMP_MILLIS',
  logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: true, unit: 'MILLIS' },
};

const group = (name: string, repetition: Repetition, children: number): SchemaElement => ({
  name,
  repetition_type: repetition,
  num_children: children,
});

const collection = (name: string, type: 'MAP' | 'LIST'): SchemaElement => ({
  ...group(name, 'REQUIRED', 1),
  converted_type: type,
  logical_type: { type },
});

const asText: Decode = (rows, start, end) => rows.toString('utf8', start, end);
const asBytes: Decode = (rows, start, end) =>
  new Uint8Array(rows.buffer, rows.byteOffset + start, end - start);
const asInt32: Decode = (rows, start) => rows.readInt32LE(start);
const asInt64: Decode = (rows, start) =>
  BigInt(rows.readUInt32LE(start) + rows.readUInt32LE(start + 4) * 2 ** 32);

/** Text that may repeat: the library decides on a dictionary. */
const repeating = (name: string, repetition?: Repetition): Column => ({
  elements: [text(name, repetition)],
  decode: asText,
});

/** Values that seldom repeat. The library copies bytes; for a string it would allocate memory. */
const unique = (element: SchemaElement): Column => ({
  elements: [element],
  decode: asBytes,
  encoding: 'PLAIN',
});

const int64 = (element: SchemaElement): Column => ({
  elements: [element],
  decode: asInt64,
  encoding: 'PLAIN',
  statistics: true,
});

const columns: readonly Column[] = [
  unique(text('message_id', 'REQUIRED')),
  repeating('topic', 'REQUIRED'),
  {
    elements: [{ name: 'partition', type: 'INT32', repetition_type: 'REQUIRED' }],
    decode: asInt32,
    statistics: true,
  },
  int64({ name: 'offset', type: 'INT64', repetition_type: 'REQUIRED' }),
  int64(timestamp),
  repeating('specversion', 'REQUIRED'),
  unique(text('id', 'REQUIRED')),
  repeating('source', 'REQUIRED'),
  { ...repeating('type', 'REQUIRED'), statistics: true },
  repeating('subject'),
  unique(text('time')),
  repeating('datacontenttype'),
  repeating('dataschema'),
  repeating('partitionkey'),
  { ...repeating('tenant'), statistics: true },
  {
    elements: [
      collection('extensions', 'MAP'),
      group('key_value', 'REPEATED', 2),
      text('key', 'REQUIRED'),
      text('value'),
    ],
    decode: entriesOf({ key: asText, value: asText }),
  },
  {
    elements: [
      collection('headers', 'LIST'),
      group('list', 'REPEATED', 1),
      group('element', 'REQUIRED', 3),
      text('name', 'REQUIRED'),
      text('value'),
      bytes('value_bytes'),
    ],
    decode: entriesOf({ name: asText, value: asText, value_bytes: asBytes }),
  },
  repeating('key'),
  unique(bytes('key_bytes')),
  unique(text('data')),
  unique(bytes('data_bytes')),
];

/** The schema of every Parquet file. */
export const schema: SchemaElement[] = [
  { name: 'event', num_children: columns.length },
  ...columns.flatMap(({ elements }) => elements),
];

/**
 * The columns of rows, for the library. Each is decoded when the library asks for it, and is
 * garbage when the next one is. So its values die young.
 */
export function columnsOf(rows: Buffer): ColumnSource[] {
  const table = new CellTable(rows, columns.length);
  let latest = { index: -1, values: [] as unknown[] };
  return columns.map(({ elements: [{ name }], decode, encoding, statistics = false }, index) => ({
    name,
    encoding,
    statistics,
    offsetIndex: false,
    get data() {
      if (latest.index !== index) latest = { index, values: table.column(index, decode) };
      return latest.values;
    },
  }));
}
