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

  it('is cut around the match, and never inside a character', () => {
    const event = { ...base, ...json(`{"a":"${'😀'.repeat(200)}","no":1042}`) };
    expect(excerptOf(event, '1042')).toBe('…😀😀😀😀","no":1042}');
  });
});
