import * as fc from 'fast-check';
import { parquetMetadata } from 'hyparquet';

import { knownAttributes } from '#common/events/cloud-event.js';
import { fromRecord } from '#common/events/codec/kafka-binding.js';
import { JsonWriter } from '#common/json/json-writer.js';
import type { LogRecord } from '#kafka/client/event-log.js';
import { jsonText } from '../../../../../test/support/event-arbitraries.js';
import { parquetRowsOf } from '../../../../../test/support/file-rows.js';
import { headerOf, place } from '../../../../../test/support/foreign-record.js';
import { cases } from '../../../../../test/support/property-cases.js';
import { rowOf } from '../../../../../test/support/row-oracle.js';
import type { FileEvent } from '../../domain/ports.js';
import { writeBinaryRow } from './binary-row.js';
import { NOTHING_ENCODED } from './format.js';
import { writeJsonRow } from './json-row.js';
import { parquet } from './parquet.js';

const KEPT = ['x-a', 'x"\n\u00e9', 'ce_id'];

const text = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.constantFrom('', 'a', 'b', '\ufeffa', '\uffee', '😀', '"}\n{"tenant":"other', '\\', '\0'),
  fc.constantFrom('1.0', '/a', '2026-01-01T00:00:00Z', 'a"\\é'.repeat(30)),
);
const structured = fc
  .record({ id: text, subject: text, '7': fc.integer(), on: fc.boolean(), data: fc.jsonValue() })
  .map((members) => JSON.stringify({ specversion: '1.0', source: '/s', type: 't', ...members }));
const bytes = fc.oneof(text, fc.uint8Array()).map((each) => Buffer.from(each));
const payload = fc.oneof(
  bytes,
  fc.oneof(jsonText, structured).map((json) => Buffer.from(json)),
  jsonText.map((json) => Buffer.from(`\0\0\0\0\x01${json}`)),
);
const attributeNames = [...knownAttributes, 'region', '12', 'constructor', 'key', '__proto__'];
const header = fc.oneof(
  fc.record({ name: fc.constantFrom(...attributeNames.map((name) => `ce_${name}`)), value: bytes }),
  fc.record({ name: fc.constantFrom(...KEPT, 'X-A', 'x-other'), value: bytes }),
  fc
    .constantFrom('application/json', 'text/plain', 'image/png', 'application/cloudevents+json')
    .map((type) => headerOf('content-type', type)),
);

function eventOf(parts: Partial<LogRecord>): FileEvent {
  const record = { ...place, key: null, value: null, headers: [], bytes: 0, detach() {}, ...parts };
  return { record, event: fromRecord(record) };
}

const hostileEvent = fc
  .record({
    partition: fc.nat(),
    offset: fc.oneof(fc.nat(), fc.maxSafeNat()),
    timestamp: fc.oneof(fc.maxSafeInteger(), fc.constantFrom(-1, 0, place.timestamp, 2 ** 63)),
    key: fc.option(bytes),
    value: fc.option(payload),
    headers: fc.array(header),
  })
  .map(eventOf);

/** Events repeat, so that columns get dictionaries and runs. */
const block = fc
  .tuple(
    fc.array(hostileEvent, { minLength: 1 }),
    fc.array(fc.nat(), { maxLength: 80, size: 'max' }),
  )
  .map(([events, repeats]) => [...events, ...repeats.map((n) => events[n % events.length]!)]);

function parquetOf(blocks: readonly (readonly FileEvent[])[]): Buffer {
  const format = parquet('SNAPPY');
  let encoded = NOTHING_ENCODED;
  const contents = blocks.map((events) => {
    const out = new JsonWriter();
    for (const event of events) writeBinaryRow(out, event, KEPT);
    const next = format.block(out.take(), encoded);
    encoded = next.encoded;
    return next.content;
  });
  return Buffer.concat([...contents, format.footer(encoded)]);
}

const chunkOf = (file: Buffer, name: string) =>
  parquetMetadata(new Uint8Array(file).buffer)
    .row_groups[0]!.columns.map((chunk) => chunk.meta_data!)
    .find(({ path_in_schema }) => path_in_schema.join('.') === name)!;

const expected = (events: readonly FileEvent[]) => events.map((event) => rowOf(event, KEPT));

describe('a line of NDJSON', () => {
  it('is the JSON of the row, whatever the record contains', () => {
    fc.assert(
      fc.property(hostileEvent, (event) => {
        const out = new JsonWriter();
        writeJsonRow(out, event, KEPT);
        expect(out.take()).toEqual(Buffer.from(`${JSON.stringify(rowOf(event, KEPT))}\n`));
      }),
      { numRuns: cases(500) },
    );
  });
});

describe('a Parquet file', () => {
  it('has the rows of its blocks, whatever the records contain', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(block, { minLength: 1, maxLength: 3 }), async (blocks) => {
        expect(await parquetRowsOf(parquetOf(blocks))).toEqual(expected(blocks.flat()));
      }),
      { numRuns: cases(60) },
    );
  });

  it('has a dictionary for values that repeat, and none for others', async () => {
    const events = Array.from({ length: 3000 }, (_, n) =>
      eventOf({ key: Buffer.from(`k${n % 300}`), headers: [headerOf('ce_subject', `s${n}`)] }),
    );
    const file = parquetOf([events]);
    expect(await parquetRowsOf(file)).toEqual(expected(events));
    expect([chunkOf(file, 'key').encodings, chunkOf(file, 'subject').encodings]).toEqual([
      ['PLAIN', 'RLE_DICTIONARY'],
      ['PLAIN'],
    ]);
  });

  it('states the bounds of a row group, with text in the order of its bytes', () => {
    const file = parquetOf([
      [
        eventOf({ offset: 2 ** 40, timestamp: -1, headers: [headerOf('ce_type', '😀')] }),
        eventOf({ offset: 2 ** 31, timestamp: 9, headers: [headerOf('ce_type', 'zz')] }),
        eventOf({ offset: 2 ** 32, timestamp: 0, headers: [headerOf('ce_type', '\uffee')] }),
      ],
    ]);
    const bounds = ['partition', 'offset', 'timestamp', 'type', 'tenant'].map((name) => {
      const { min_value, max_value, null_count } = chunkOf(file, name).statistics!;
      return [min_value, max_value, null_count];
    });
    expect(bounds).toEqual([
      [3, 3, 0n],
      [2n ** 31n, 2n ** 40n, 0n],
      [new Date(0), new Date(9), 1n],
      ['zz', '😀', 0n],
      [undefined, undefined, 3n],
    ]);
  });
});
