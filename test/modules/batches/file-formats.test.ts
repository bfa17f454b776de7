import { readFileSync } from 'node:fs';

import { messageId } from '#model/events/message-id.js';
import type { FileEncoding } from '#model/subscriptions/batch-settings.js';
import type { FileEvent } from '#modules/batches/domain/ports.js';
import { worstCase } from '#modules/batches/pipeline/formats/format.js';
import { RowBuffer } from '#modules/batches/pipeline/spool/row-buffer.js';
import { headerOf } from '../../support/foreign-record.js';
import { rowOf } from '../../support/row-oracle.js';
import {
  eventOf,
  eventsOf,
  noise,
  offsetsIn,
  optionsOf,
  rowsIn,
  upTo,
  useSpools,
} from './support/spool-harness.js';

const harness = useSpools();

const encodings: FileEncoding[] = [
  { format: 'ndjson', compression: 'gzip' },
  { format: 'parquet', compression: 'snappy' },
  { format: 'parquet', compression: 'zstd' },
];

function bytesIn(row: Record<string, unknown>, name: string): Buffer | null {
  const [text, base64] = [row[name], row[`${name}_base64`]];
  if (typeof text === 'string') return Buffer.from(text);
  return typeof base64 === 'string' ? Buffer.from(base64, 'base64') : null;
}

it.each([
  ['DuckDB', /^ {2}'(\w+)': '/gm],
  ['pyarrow', /^ {4}\("(\w+)", /gm],
])('the docs give %s every column of NDJSON', (_, column) => {
  const page = readFileSync(new URL('../../../docs/reference/batches.md', import.meta.url), 'utf8');
  expect([...page.matchAll(column)].map(([, name]) => name)).toEqual(
    Object.keys(rowOf(eventOf({}), [])),
  );
});

describe.each(encodings)('a file in $format with $compression', (encoding) => {
  async function write(events: readonly FileEvent[], maxBytes = Infinity, step = Infinity) {
    const limit = { maxBytes, onCrowded() {} };
    const draft = harness.spool().open(optionsOf({ ...encoding, recordHeaders: ['x-a'], limit }));
    let taken = 0;
    for (let at = 0; at === taken && at < events.length; at += step)
      taken += await draft.append(events.slice(at, at + step));
    return { taken, ...(await draft.finish()) };
  }

  it('has the documented columns', async () => {
    const attributes = {
      specversion: '1.0',
      id: 'e1',
      source: '/shop',
      type: 'paid',
      subject: 'é',
      time: '2026-01-01T01:00:00.123456+01:00',
      dataschema: 'urn:s',
      partitionkey: 'p',
      tenant: 'acme',
    };
    const headers = [
      ...Object.entries({ ...attributes, region: 'eu' }).map(([name, value]) =>
        headerOf(`ce_${name}`, value),
      ),
      headerOf('X-A', 'one'),
      headerOf('x-a', Buffer.from([255])),
      headerOf('x-secret', 'not chosen'),
    ];
    const event = eventOf({
      headers,
      offset: 2 ** 53 - 1,
      key: Buffer.from('k'),
      value: Buffer.from('{}'),
    });
    expect(await rowsIn(await write([event]))).toEqual([
      {
        ...attributes,
        message_id: messageId('orders', { source: '/shop', id: 'e1', tenant: 'acme' }),
        topic: 'orders',
        partition: 3,
        offset: 2 ** 53 - 1,
        timestamp: '2023-11-14T22:13:20.000Z',
        datacontenttype: 'application/json',
        extensions: { region: 'eu' },
        headers: [
          { name: 'X-A', value: 'one', value_base64: null },
          { name: 'x-a', value: null, value_base64: '/w==' },
        ],
        key: 'k',
        key_base64: null,
        data: '{}',
        data_base64: null,
      },
    ]);
  });

  it('keeps the bytes of keys and payloads, whatever their content type', async () => {
    const texts = [
      '{\r\n "n": 12345678901234567890.10\n}\n',
      '',
      'null',
      '{"a":',
      '"\\ud800"',
      '\0😀\u2028',
    ];
    const values = [null, noise(0, 50), ...texts.map((text) => Buffer.from(text))];
    const events = ['', 'application/json', 'text/plain', 'image/png'].flatMap((type) =>
      values.map((value) =>
        eventOf({ key: value, value, headers: type ? [headerOf('content-type', type)] : [] }),
      ),
    );
    const rows = await rowsIn(await write(events));
    for (const name of ['key', 'data'])
      expect(rows.map((row) => bytesIn(row, name))).toEqual(
        events.map(({ record }) => record.value),
      );
  });

  it('takes any timestamp', async () => {
    const events = [-(2 ** 63), -1, 0, 2 ** 63].map((timestamp) => eventOf({ timestamp }));
    const times = (await rowsIn(await write(events))).map((row) => row['timestamp']);
    expect(times).toEqual([null, null, '1970-01-01T00:00:00.000Z', '2262-04-11T23:47:16.854Z']);
  });

  it('is valid without events', async () => {
    expect(await rowsIn(await write([]))).toEqual([]);
  });

  it.each([1, Infinity])('comes near its limit when %d events arrive at once', async (step) => {
    const file = await write(eventsOf(300), 70_000, step);
    expect(file.bytes).toBeLessThanOrEqual(70_000);
    expect(file.bytes).toBeGreaterThan(66_000);
    expect(await offsetsIn(file)).toEqual(upTo(file.taken));
  });

  it('takes an event beyond its limit, but only alone', async () => {
    const file = await write(eventsOf(2, 5000), 1000);
    expect([file.taken, await offsetsIn(file)]).toEqual([1, [0]]);
  });

  it('stays below its worst case with long attributes and many short extensions', async () => {
    const headers = [
      headerOf('ce_type', noise(0, 500).toString('base64')),
      ...upTo(2000).map((n) => headerOf(`ce_${n.toString(36)}`, noise(n, 1).toString('hex'))),
    ];
    for (const event of [eventOf({}), eventOf({ headers })]) {
      const { rows } = new RowBuffer().write([event], optionsOf(encoding));
      expect((await write([event])).bytes).toBeLessThan(worstCase(encoding.format, rows.length));
    }
  });
});
