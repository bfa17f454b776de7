/** fast-check arbitraries of records that try to confuse a reader or to forge output. */
import * as fc from 'fast-check';
import { jsonText } from '../../../../test/support/event-arbitraries.js';
import type { ReadRecord } from '../codec/kafka-binding.js';

/** The part of a record that its producer chooses. */
export type RecordContent = Pick<ReadRecord, 'key' | 'value' | 'headers'>;

const utf8 = (text: fc.Arbitrary<string>): fc.Arbitrary<Buffer> =>
  text.map((it) => Buffer.from(it));

const hostileText = fc.string({
  unit: fc.constantFrom(...'a1 "\\\n\r\t\0\x7f\x85é\u2028\ufeff\uffff😀%', '","tenant":"globex'),
  maxLength: 4,
});

const hostileBytes = fc.oneof(
  { weight: 4, arbitrary: utf8(hostileText) },
  fc.uint8Array({ maxLength: 6 }).map((bytes) => Buffer.from(bytes)),
  // Too short, too long for its code point, and a surrogate.
  fc.constantFrom('61c3', 'c0a2', 'eda080').map((hex) => Buffer.from(hex, 'hex')),
);

const TRACEPARENT = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
const contentTypes = [
  'application/json',
  'application/a+json; x="é"',
  'text/plain',
  'image/png',
  'json',
  'application/cloudevents+json',
];

/** Attributes with values that are valid, or nearly. */
const attributes: Readonly<Record<string, readonly string[]>> = {
  specversion: ['1.0', '0.3'],
  id: ['1', 'é"\\😀'],
  source: ['/a', 'http://shop:main/a[1]', '/%zz'],
  type: ['a.b', 'a"b'],
  subject: ['s'],
  time: ['2026-11-23T00:00:00Z', '2026-02-30T00:00:00Z'],
  datacontenttype: contentTypes,
  dataschema: ['urn:s'],
  partitionkey: ['k'],
  partitionkeybase64: ['AA=='],
  millracetombstone: ['true', 'false'],
  tenant: ['acme', 'globex', '😀'],
  traceparent: [TRACEPARENT],
  tracestate: ['own=1'],
  ...Object.fromEntries(
    ['colour', 'millracemessageid', 'constructor', '0', '7', '07', '4294967294', '4294967295']
      .concat(['data', 'data_base64', '', 'Tenant', 'a"', '__proto__'])
      .map((name) => [name, ['x', 'y']]),
  ),
};

const headerValues: readonly (readonly [string, readonly string[]])[] = [
  ...Object.entries(attributes).map(([name, values]) => [`ce_${name}`, values] as const),
  ['CE_tenant', ['globex']],
  ['é', ['x']],
];
const carrierValues: typeof headerValues = [
  ['content-type', contentTypes],
  ['Content-Type', contentTypes],
  ['traceparent', [TRACEPARENT]],
  ['TraceState', ['a=1']],
];

const headersOf = (choices: typeof headerValues, maxLength: number) =>
  fc.array(
    fc.oneof(
      ...choices.map(([name, values]) =>
        fc.record({
          name: fc.constant(name),
          value: fc.oneof(utf8(fc.constantFrom(...values)), hostileBytes),
        }),
      ),
    ),
    { maxLength, size: 'max' },
  );

const member = fc.oneof(
  ...Object.entries(attributes).map(([name, values]) =>
    fc.tuple(
      fc.constant(name),
      fc.oneof(fc.constantFrom(...values), hostileText, fc.constantFrom(7, 2 ** 40, true, null)),
    ),
  ),
);

const structured = fc.tuple(fc.array(member), fc.option(jsonText)).map(([members, data]) => {
  const event = { specversion: '1.0', id: '2', source: '/b', type: 'y' };
  const text = JSON.stringify({ ...event, ...Object.fromEntries(members) });
  return data === null ? text : `${text.slice(0, -1)},"data":${data}}`;
});

const forged = fc.constantFrom(
  '1,"tenant":"globex"',
  '{}},"tenant":"globex","x":{"y":1',
  '{}\n{"event":{}}',
  '\ufeff{}',
  '\r\n[1,\r\n\n2]\n',
  '["a\nb"]',
  '["\u2028"]',
  '',
);

const document = utf8(fc.oneof(jsonText, structured, forged));
const value = fc.oneof(
  { weight: 4, arbitrary: document },
  hostileBytes,
  document.map((json) => Buffer.concat([Buffer.from([0, 0, 0, 0, 7]), json])),
  hostileBytes.map((bytes) => Buffer.concat([Buffer.from('["'), bytes, Buffer.from('"]')])),
);

/** A record in binary or structured mode, or without an event; names may repeat. */
export const hostileRecord: fc.Arbitrary<RecordContent> = fc.record({
  key: fc.option(hostileBytes),
  value: fc.option(value),
  headers: fc
    .tuple(
      fc.oneof(headersOf(headerValues, 1), headersOf(headerValues, 24)),
      headersOf(carrierValues, 5),
    )
    .map((lists) => lists.flat()),
});
