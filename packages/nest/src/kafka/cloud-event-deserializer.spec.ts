import { jest } from '@jest/globals';
import { KafkaParser } from '@nestjs/microservices';

import { CloudEventDeserializer } from './cloud-event-deserializer.js';

/** Reads a record as a server does that has only this deserializer. */
function read(value: string | Buffer, headers = {}, { topic = 'orders', keepBinary = true } = {}) {
  const position = { topic, partition: 2, offset: '7', timestamp: '0' };
  const record = { ...position, key: null, value: Buffer.from(value), headers };
  return new CloudEventDeserializer().deserialize(new KafkaParser({ keepBinary }).parse(record))
    .data;
}

describe('CloudEventDeserializer', () => {
  it('completes a record that is no event', () => {
    expect(read('{"a":1}')).toEqual({
      specversion: '1.0',
      id: '2-7',
      source: '/topics/orders',
      type: 'orders',
      time: '1970-01-01T00:00:00.000Z',
      data: { a: 1 },
    });
  });

  it.each([
    [
      'a Java long',
      '000000000000002a',
      {},
      { partitionkeybase64: 'AAAAAAAAACo=', millracetombstone: true },
    ],
    ['bytes', 'ff', { ce_specversion: '1.0' }, { partitionkeybase64: '/w==' }],
    [
      'text',
      '6b',
      { ce_partitionkeybase64: 'AA==' },
      { partitionkey: 'k', millracetombstone: true },
    ],
  ])('reads a null value whose key is %s as Millrace does', (_, hex, headers, expected) => {
    const position = { topic: 'a', partition: 0, offset: '0', timestamp: '-1' };
    const record = { ...position, key: Buffer.from(hex, 'hex'), value: null, headers };
    const defaults = { specversion: '1.0', id: '0-0', source: '/topics/a', type: 'a' };
    const { data } = new CloudEventDeserializer().deserialize(record);
    expect(data).toEqual({ ...defaults, ...expected });
  });

  it('gives a domain event its name and its message id, which a repetition keeps', () => {
    const topic = 'millrace.catalog.topic.deleted.v1';
    expect(read('{}', { 'millrace-message-id': 'm1' }, { topic })).toMatchObject({
      id: 'm1',
      type: 'catalog.topic.deleted.v1',
    });
  });

  it("takes no id from Millrace's header in another topic", () => {
    expect(read('{}', { 'millrace-message-id': 'm1' }).id).toBe('2-7');
  });

  it('does not copy a plain record byte by byte', () => {
    const get = jest.fn();
    const bytes = Object.defineProperty(Buffer.from([0xff]), 'probe', { enumerable: true, get });
    const record = { topic: 'a', partition: 0, offset: '0', timestamp: '0', key: null };
    new CloudEventDeserializer().deserialize({ ...record, value: bytes });
    expect(get).not.toHaveBeenCalled();
  });

  const whole = { specversion: '1.0', id: '1', source: '/s', type: 't', tenant: 'a' };

  it('reads structured mode, where headers win', () => {
    const headers = { 'content-type': 'application/cloudevents+json', ce_tenant: 'b' };
    expect(read(JSON.stringify({ ...whole, data_base64: '/w==' }), headers)).toMatchObject({
      ...whole,
      tenant: 'b',
      data: Buffer.from([0xff]),
    });
  });

  it('omits a tenant that is no text', () => {
    expect(read(JSON.stringify({ ...whole, tenant: { $ne: null } }))).not.toHaveProperty('tenant');
  });

  it('takes no attribute from data that looks like an event', () => {
    const event = read(JSON.stringify(whole), { ce_id: '2', 'content-type': 'application/json' });
    expect(event).toMatchObject({ id: '2', data: whole });
    expect(event.tenant).toBeUndefined();
  });

  it('passes on data that does not fit its type', () => {
    const json = { 'content-type': 'application/json' };
    expect(read('{"a"', json).data).toBe('{"a"');
    expect(read(Buffer.from([0xff]), json).data).toEqual(Buffer.from([0xff]));
  });

  it('refuses a value that Nest has decoded', () => {
    expect(() => read('text', {}, { keepBinary: false })).toThrow('keepBinary');
  });
});
