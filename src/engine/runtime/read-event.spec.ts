import { plainEvent } from '#model/events/cloud-event.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import type { LogRecord } from '#model/log/log-record.js';
import { ReadEvent } from './read-event.js';

/** A record that is part of a large response until it is detached. */
function recordIn(value: string, contentType: string) {
  const answer = Buffer.alloc(1_000_000);
  answer.write(value, 500_000);
  let source = answer.subarray(500_000, 500_000 + value.length);
  const record: LogRecord = {
    topic: 't',
    topicId: 'i',
    partition: 0,
    offset: 3,
    timestamp: 0,
    leaderEpoch: 0,
    key: null,
    get value() {
      return source;
    },
    headers: [{ name: 'content-type', value: Buffer.from(contentType) }],
    bytes: value.length,
    detach: () => {
      source = Buffer.from(source);
    },
  };
  return { record, answer };
}

describe('an event that was read', () => {
  it.each([
    ['application/json', '{"total":1}', 'json'],
    ['text/plain', 'some text', 'text'],
    ['application/octet-stream', 'bytes', 'bytes'],
    [
      'application/cloudevents+json',
      '{"specversion":"1.0","id":"1","source":"/s","type":"t","data":{"a":1}}',
      'json',
    ],
  ])('releases the response that contained it, and keeps its content: %s', (type, value, kind) => {
    const { record, answer } = recordIn(value, type);
    const before = fromRecord(record);
    const read = ReadEvent.of(record);
    expect([read.event.data!.kind, read.messageId]).toEqual([kind, expect.any(String)]);
    const sentAs = read.messageId;
    read.detach();
    const { data, ...attributes } = plainEvent(read.event);
    expect(data!.bytes.buffer).not.toBe(answer.buffer);
    expect([data!.kind, data!.value]).toEqual([before.data!.kind, before.data!.value]);
    expect(attributes).toEqual({ ...plainEvent(before), data: undefined });
    expect(read.messageId).toBe(sentAs);
  });

  it('forgets its payloads whenever it has to wait', () => {
    const read = ReadEvent.of(recordIn('{}', 'application/json').record);
    for (const payload of ['first', 'second']) {
      read.prepared = payload;
      read.detach();
      expect(read.prepared).toBeUndefined();
    }
  });

  it('is parsed from its own copy if it is first accessed later', () => {
    const { record, answer } = recordIn('{"total":1}', 'application/json');
    const read = ReadEvent.of(record);
    read.detach();
    expect(read.event.data!.bytes.buffer).not.toBe(answer.buffer);
    expect(read.event.data!.value).toEqual({ total: 1 });
  });

  it('keeps its ids when it comes from a row, which has no leader epoch', () => {
    const { record } = recordIn('{"total":1}', 'application/json');
    const first = ReadEvent.of(record);
    const position = { topic: 't', topicId: 'i', partition: 0, offset: 3 };
    const again = ReadEvent.at({ ...record, names: first.summary }, position);
    expect([first.event.id, again.event.id]).toEqual(['i-0-0-3', 'i-0-0-3']);
    expect(again.messageId).toBe(first.messageId);
  });
});
