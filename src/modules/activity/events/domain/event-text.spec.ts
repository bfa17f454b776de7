import type { PlainEvent } from '#model/events/cloud-event.js';
import { EventData } from '#model/events/event-data.js';
import { excerptOf, hasText } from './event-text.js';

const id = '7d0e9a52-1042-4c1b-9f3e-5a6b7c8d9e0f';
const base: PlainEvent = { specversion: '1.0', id, source: '/s', type: 'paid', extensions: {} };
const json = (text: string) => ({ data: EventData.received(Buffer.from(text)) });

describe('the text of an event', () => {
  it.each<[string, boolean, Partial<PlainEvent>]>([
    ['1042', false, {}],
    ['7D0E9A52', true, {}],
    ['1042', true, { id: 'order-1042' }],
    ['order-1042', true, { partitionkey: 'ORDER-1042' }],
    ['1042', true, { subject: 'orders/1042' }],
    ['1234567890123456789', true, json('{"id":1234567890123456789}')],
    ['MÜLLER/2', true, json('{"name":"M\\u00fcller\\/2"}')],
    ['ü', false, json('{"path":"\\\\u00fc"}')],
    ['.*', false, json('{"a":1}')],
  ])('contains %s: %s (case %#)', (text, expected, fields) => {
    expect(hasText({ ...base, ...fields }, text)).toBe(expected);
  });

  it.each([
    ['R-41', 'x-request: r-41'],
    ['west', 'region: eu-west'],
    ['7d0e', `x-call: ${id}`],
    ['5a6b7c8d', 'x-call: …-1042-4c1b-9f3e-5a6b7c8d9e0f'],
    ['4c1b', undefined],
    ['x-request', undefined],
  ])('has %s in a header or an extension: %s', (text, excerpt) => {
    const event = { ...base, ...json('{}'), id: 'a', extensions: { region: 'eu-west' } };
    const headers = Object.entries({ 'x-request': 'r-41', 'x-call': id }).map(([name, value]) => ({
      name,
      value: Buffer.from(value),
    }));
    expect(hasText(event, text, headers)).toBe(excerpt !== undefined);
    expect(excerptOf(event, text, headers)).toBe(excerpt ?? '{}');
  });

  it.each([
    ['application/json', '{"order":', '{"order":'],
    ['application/json', '\0\0\0\0\u0007', null],
    ['application/x-protobuf', '\n\tnine more', null],
  ])('of the type %s and the bytes %j has the excerpt %j', (datacontenttype, text, excerpt) => {
    const data = EventData.received(Buffer.from(text), datacontenttype);
    expect(excerptOf({ ...base, datacontenttype, data })).toBe(excerpt);
  });

  it('is cut around the match, and never inside a character', () => {
    const event = { ...base, ...json(`{"a":"${'😀'.repeat(200)}","no":1042}`) };
    expect(excerptOf(event, '1042')).toBe('…😀😀😀😀","no":1042}');
  });
});
