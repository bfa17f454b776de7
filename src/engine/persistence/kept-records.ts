import type { EntityManager } from 'typeorm';

import { GroupCommit } from '#lib/async/group-commit.js';
import { ROWS_PER_STATEMENT } from '#lib/collections/chunks-of.js';
import { columnsOf } from '#lib/database/columns-of.js';
import type { EventNames } from '#model/deliveries/delivery-shapes.js';
import type { PendingName, KeptRecord } from '../core/checkpoint.js';
import { pendingAt } from './plans.js';

/** Bytes of records per statement, so that no round trip blocks the process for long. */
const STATEMENT_BYTES = 16 * 1024 * 1024;

/** Splits a list into parts whose records fit into a statement. */
export function* statementParts<T extends { readonly record: KeptRecord | null }>(
  items: readonly T[],
): Generator<readonly T[]> {
  let part: T[] = [];
  let bytes = 0;
  for (const item of items) {
    const size = item.record === null ? 0 : sizeOf(item.record);
    if (part.length === ROWS_PER_STATEMENT || (part.length > 0 && bytes + size > STATEMENT_BYTES)) {
      yield part;
      part = [];
      bytes = 0;
    }
    part.push(item);
    bytes += size;
  }
  if (part.length > 0) yield part;
}

const sizeOf = ({ key, value, headers }: KeptRecord): number =>
  (key?.length ?? 0) +
  (value?.length ?? 0) +
  headers.reduce((sum, header) => sum + header.name.length + header.value.length, 0);

/**
 * The columns in which a pending record stores a copy of its Kafka record. They are all null if it
 * has no copy. Each header is [name, base64, isNull].
 */
export interface RecordColumns {
  readonly record_key: Buffer | null;
  readonly record_value: Buffer | null;
  readonly record_headers: readonly (readonly [string, string, true?])[] | null;
  readonly record_timestamp: string | null;
  /** Null if the row is `done` or missing. */
  readonly summary: EventNames | null;
}

/** The SELECT list for `RecordColumns`. The query must call the table `pending_records` `e`. */
export const RECORD_COLUMNS =
  'e.record_key, e.record_value, e.record_headers, e.record_timestamp, e.summary' as const;

/**
 * Turns Kafka records into parameters of an INSERT. All values are concatenated into one binary
 * parameter, from which each row cuts its part. In an array they would be text of twice the size,
 * processed byte by byte.
 */
export const recordParameters = (
  records: readonly (KeptRecord | null)[],
): [
  keys: (Buffer | null)[],
  headers: (string | null)[],
  timestamps: (number | null)[],
  valueStarts: number[],
  valueSizes: (number | null)[],
  values: Buffer,
] => [
  records.map((record) => record?.key ?? null),
  records.map((record) => (record === null ? null : headersText(record))),
  records.map((record) => (record === null ? null : storableTime(record))),
  startsOf(records),
  records.map((record) => record?.value?.length ?? null),
  Buffer.concat(records.flatMap((record) => record?.value ?? [])),
];

/** The largest number whose text fits a bigint. */
const LAST_TIME = 2 ** 63 - 1024;

/**
 * Clamps a record's timestamp. A producer may write any value, even nanoseconds, and as JavaScript
 * numbers the most extreme ones do not fit a bigint. A negative timestamp means that there is none.
 */
const storableTime = ({ timestamp }: KeptRecord): number =>
  Math.min(Math.max(timestamp, -1), LAST_TIME);

/** Where each value starts in the concatenation of all values, counted from 1 as in SQL. */
function startsOf(records: readonly (KeptRecord | null)[]): number[] {
  let start = 1;
  return records.map((record) => {
    const here = start;
    start += record?.value?.length ?? 0;
    return here;
  });
}

const headersText = ({ headers }: KeptRecord): string =>
  JSON.stringify(
    headers.map(({ name, value, isNull }) =>
      isNull ? [name, '', true] : [name, value.toString('base64')],
    ),
  );

/** Returns the Kafka record that a row stores, or undefined if it stores none. */
export const recordOf = (row: RecordColumns): KeptRecord | undefined =>
  row.record_headers === null
    ? undefined
    : {
        key: row.record_key,
        value: row.record_value,
        headers: row.record_headers.map(([name, value, isNull]) => ({
          name,
          value: Buffer.from(value, 'base64'),
          ...(isNull && { isNull }),
        })),
        timestamp: Number(row.record_timestamp),
        names: row.summary ?? undefined,
      };

type RowName = PendingName & { readonly partition: number };

/**
 * Reads the Kafka records that these pending records store, in the order of `names`. An entry is
 * undefined if the row is missing or stores no record.
 * @param maxBytes the result ends with the record whose size reaches this sum
 */
export async function keptRecords(
  manager: EntityManager,
  names: readonly RowName[],
  maxBytes = Infinity,
): Promise<readonly (KeptRecord | undefined)[]> {
  // `octet_length` reads only a value's header, so the rows beyond the limit cost little.
  const rows = await manager.query<RecordColumns[]>(
    `SELECT ${RECORD_COLUMNS} FROM (
       SELECT ${RECORD_COLUMNS}, n.ordinal, sum(coalesce(octet_length(e.record_value), 0)
           + coalesce(octet_length(e.record_key), 0) + octet_length(e.record_headers::text))
         OVER (ORDER BY n.ordinal ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS bytes_before
       FROM unnest($1::int[], $2::uuid[], $3::text[], $4::bigint[]) WITH ORDINALITY
           AS n (partition, subscription_uid, topic_id, "offset", ordinal)
         LEFT JOIN LATERAL ${pendingAt('n')} AS e ON true) AS e
     WHERE coalesce(bytes_before, 0) < $5::float8 ORDER BY ordinal`,
    [...columnsOf(names, 'partition', 'subscriptionUid', 'topicId', 'offset'), maxBytes],
  );
  return rows.map(recordOf);
}

/** Few, because a record may have a megabyte. */
const RECORDS_PER_READ = 32;

/**
 * Returns a function that reads the Kafka records stored in pending records, like `keptRecords`.
 * Concurrent callers share a query, and all use one connection. Each retry reads its record. With a
 * query for each, a thousand failing endpoints would keep the pool's queue full, and checkpoints
 * and stats would wait behind them.
 */
export function sharedRecordReads(
  manager: EntityManager,
): (names: readonly RowName[]) => Promise<readonly (KeptRecord | undefined)[]> {
  const reads = new GroupCommit(async (calls: readonly (readonly RowName[])[]) => {
    const names = calls.flat();
    const records = await keptRecords(manager, names);
    return new Map(names.map((name, at) => [name, records[at]]));
  }, RECORDS_PER_READ);
  return async (names) => {
    const records = await reads.run(names, names.length);
    return names.map((name) => records.get(name));
  };
}
