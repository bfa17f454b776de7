import { parseHttpEvents } from './codec/http-binding.js';
import { fromRecord } from './codec/kafka-binding.js';
import { toRecord } from './codec/to-record.js';
import { traceHeadersOf } from './trace-context.js';

const traceparent = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
const other = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00';
const tracestate = 'rojo=00f067aa0ba902b7,congo=t61rcWkgMzE';
const position = {
  topic: 't',
  topicId: 'i',
  partition: 0,
  leaderEpoch: 0,
  offset: 1,
  timestamp: 0,
};
const recordWith = (headers: Readonly<Record<string, string>>, value = '1') => ({
  ...position,
  key: null,
  value: Buffer.from(value),
  headers: Object.entries(headers).map(([name, text]) => ({ name, value: Buffer.from(text) })),
});
const read = (...record: Parameters<typeof recordWith>) => fromRecord(recordWith(...record));

describe('the trace of an event', () => {
  it('comes from its record and is passed on in headers', () => {
    const event = read({ traceparent, tracestate, other: 'x' });
    expect(event.extensions).toEqual({ traceparent, tracestate });
    expect(traceHeadersOf(event)).toEqual(['traceparent', traceparent, 'tracestate', tracestate]);
    expect(traceHeadersOf(read({ traceparent }))).toEqual(['traceparent', traceparent]);
    expect(traceHeadersOf(read({ tracestate }))).toEqual([]);
  });

  it('comes from the event itself if it has one', () => {
    const binary = read({ ce_traceparent: other, traceparent, tracestate });
    expect(binary.extensions).toEqual({ traceparent: other });
    const envelope = { specversion: '1.0', id: '1', source: '/s', type: 't', traceparent: other };
    expect(read({ traceparent }, JSON.stringify(envelope)).extensions).toEqual({
      traceparent: other,
    });
  });

  it.each([
    '',
    traceparent.toUpperCase(),
    traceparent.slice(1),
    `ff${traceparent.slice(2)}`,
    `00-${'0'.repeat(32)}-00f067aa0ba902b7-01`,
    `00-4bf92f3577b34da6a3ce929d0e0e4736-${'0'.repeat(16)}-01`,
    `${traceparent}, ${other}`,
  ])('is empty if the context is invalid: %j', (invalid) => {
    expect(read({ traceparent: invalid, tracestate }).extensions).toEqual({});
    const event = read({ ce_traceparent: invalid, tracestate });
    expect(traceHeadersOf(event)).toEqual([]);
  });

  it('comes from the publish request, for a single event and for a batch', () => {
    const json = { specversion: '1.0', id: '1', source: '/s', type: 't' };
    const publish = (contentType: string, body: unknown, headers = {}) =>
      parseHttpEvents({
        contentType,
        headers: { traceparent, tracestate, ...headers },
        query: {},
        body: Buffer.from(JSON.stringify(body)),
        topic: 't',
      }).events.map((event) => fromRecord({ ...position, ...toRecord(event) }).extensions);
    expect(publish('application/json', 1)).toEqual([{ traceparent, tracestate }]);
    const batch = [json, { ...json, traceparent: other }];
    expect(publish('application/cloudevents-batch+json', batch)).toEqual([
      { traceparent, tracestate },
      { traceparent: other },
    ]);
    const binary = { 'ce-specversion': '1.0', 'ce-id': '1', 'ce-source': '/s', 'ce-type': 't' };
    expect(publish('application/json', 1, binary)).toEqual([{ traceparent, tracestate }]);
  });
});
