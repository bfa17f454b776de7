import { JsonWriter } from '#lib/json/json-writer.js';
import { headerOf, readForeign } from '../../../test/support/foreign-record.js';
import type { CloudEvent } from './cloud-event.js';
import { parseHttpEvents, toHttpBinary } from './codec/http-binding.js';
import { parseJsonEvent, parseJsonEventBytes } from './codec/json-format.js';
import type { ReadRecord } from './codec/kafka-binding.js';
import { toRecord } from './codec/to-record.js';
import { checkKey, hasKey, keyFieldsOf, writeKey } from './event-key.js';
import { writtenText } from './testing/written-text.js';

const LONG_42 = Buffer.from('000000000000002a', 'hex');
const keyBase64 = 'AAAAAAAAACo=';
const text = Buffer.from('k');
const value = Buffer.from('{}');
const cloudEvent = headerOf('ce_specversion', '1.0');
const mark = headerOf('ce_millracetombstone', 'true');
const whole = { specversion: '1.0', id: '1', source: '/s', type: 't' };

const cases: [string, Partial<ReadRecord>, object][] = [
  ['a text key', { key: text, value }, { key: 'k' }],
  ['a Java long', { key: LONG_42, value }, { keyBase64 }],
  ['a key that is not UTF-8', { key: Buffer.from([0xff]), value }, { keyBase64: '/w==' }],
  ['an empty key', { key: Buffer.alloc(0), value }, { keyBase64: '' }],
  ['a tombstone', { key: LONG_42 }, { keyBase64, tombstone: true }],
  ['a tombstone with a text key', { key: text }, { key: 'k', tombstone: true }],
  ['a null value without a key', {}, {}],
  ['an empty value', { key: text, value: Buffer.alloc(0) }, { key: 'k' }],
  ['a CloudEvent without data', { key: text, headers: [cloudEvent] }, { key: 'k' }],
  ['a structured one', { key: LONG_42, value: Buffer.from(JSON.stringify(whole)) }, { keyBase64 }],
  ['a marked one', { key: text, headers: [cloudEvent, mark] }, { key: 'k', tombstone: true }],
  [
    'headers that contradict their record',
    { key: text, value, headers: [mark, headerOf('ce_partitionkeybase64', 'AA==')] },
    { key: 'k' },
  ],
];

function shown(event: CloudEvent): unknown {
  const out = new JsonWriter();
  writeKey(out, event);
  return JSON.parse(`{${out.take().toString().slice(1)}}`);
}

describe.each(cases)('%s', (_, record, expected) => {
  const event = readForeign(record);
  const { headers, body } = toHttpBinary(event);

  it('has its key, and is found by it', () => {
    expect(shown(event)).toEqual(expected);
    expect(keyFieldsOf(event)).toEqual({ key: null, ...expected });
    expect(hasKey(record.key ?? Buffer.alloc(0))(event)).toBe(record.key !== undefined);
    expect(hasKey(Buffer.from([0]))(event)).toBe(false);
  });

  it('keeps its key when it is published again', () => {
    const request = { headers, body, contentType: headers['content-type'], query: {}, topic: 't' };
    const structured = parseJsonEventBytes(Buffer.from(writtenText(event)));
    for (const again of [structured, ...parseHttpEvents(request).events]) {
      checkKey(again);
      const written = toRecord(again);
      expect(written.key).toEqual(record.key ?? null);
      if (record.key) expect(written.partitionBy).toEqual(record.key);
      expect(shown(readForeign(written))).toEqual(expected);
    }
  });
});

it.each([
  { partitionkeybase64: 'not base64' },
  { partitionkeybase64: 42 },
  { partitionkeybase64: keyBase64, partitionkey: 'k' },
  { millracetombstone: true },
  { millracetombstone: true, partitionkey: 'k', data: {} },
  { millracetombstone: 'yes', partitionkey: 'k' },
])('an event to publish is refused if no record can say %j', (attributes) => {
  expect(() => checkKey(parseJsonEvent({ ...whole, ...attributes }))).toThrow(
    expect.objectContaining({ code: 'EVENTS.ATTRIBUTE_INVALID' }),
  );
});
