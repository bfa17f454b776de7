/** The columns of docs/file-formats.md in Parquet. binary-row.ts writes their cells in this order. */
import type { SchemaElement } from 'hyparquet-writer';

/** An element of the schema that has values, and how to store them. */
export interface Field {
  readonly element: SchemaElement;
  /** The values seldom repeat, so no dictionary is tried. */
  readonly isUnique?: boolean;
  /** The footer has the smallest and the largest value, so readers can skip row groups. */
  readonly hasStatistics?: boolean;
}

/** One field, or a map or a list with the fields of its entries. */
export interface Column {
  /** The elements above the fields, from the outermost one on. */
  readonly groups: readonly SchemaElement[];
  readonly fields: readonly Field[];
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

const flat = (element: SchemaElement, storage?: Omit<Field, 'element'>): Column => ({
  groups: [],
  fields: [{ element, ...storage }],
});

const repeated = (groups: SchemaElement[], elements: SchemaElement[]): Column => ({
  groups,
  fields: elements.map((element) => ({ element })),
});

const [isUnique, hasStatistics] = [true, true];

/** In the order of the schema. */
export const columns: readonly Column[] = [
  flat(text('message_id', 'REQUIRED'), { isUnique }),
  flat(text('topic', 'REQUIRED')),
  flat({ name: 'partition', type: 'INT32', repetition_type: 'REQUIRED' }, { hasStatistics }),
  flat({ name: 'offset', type: 'INT64', repetition_type: 'REQUIRED' }, { isUnique, hasStatistics }),
  flat(timestamp, { isUnique, hasStatistics }),
  flat(text('specversion', 'REQUIRED')),
  flat(text('id', 'REQUIRED'), { isUnique }),
  flat(text('source', 'REQUIRED')),
  flat(text('type', 'REQUIRED'), { hasStatistics }),
  flat(text('subject')),
  flat(text('time'), { isUnique }),
  flat(text('datacontenttype')),
  flat(text('dataschema')),
  flat(text('partitionkey')),
  flat(text('tenant'), { hasStatistics }),
  repeated(
    [collection('extensions', 'MAP'), group('key_value', 'REPEATED', 2)],
    [text('key', 'REQUIRED'), text('value')],
  ),
  repeated(
    [collection('headers', 'LIST'), group('list', 'REPEATED', 1), group('element', 'REQUIRED', 3)],
    [text('name', 'REQUIRED'), text('value'), bytes('value_bytes')],
  ),
  flat(text('key')),
  flat(bytes('key_bytes'), { isUnique }),
  flat(text('data'), { isUnique }),
  flat(bytes('data_bytes'), { isUnique }),
];

/** The schema of every Parquet file. */
export const schema: SchemaElement[] = [
  { name: 'event', num_children: columns.length },
  ...columns.flatMap(({ groups, fields }) => [...groups, ...fields.map(({ element }) => element)]),
];
