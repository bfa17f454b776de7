/** An event as a line of an NDJSON file, in the columns of docs/reference/batches.md. */
import { CLOSE_BRACE, CLOSE_BRACKET, COLON, COMMA, QUOTE } from '#lib/json/json-bytes.js';
import { Fragment, type JsonWriter } from '#lib/json/json-writer.js';
import { ByteRange } from '#model/events/byte-range.js';
import { knownAttributes, type CloudEvent } from '#model/events/cloud-event.js';
import type { KafkaHeader } from '#model/events/codec/kafka-binding.js';
import { writeAttribute, writeMessageId } from '#model/events/codec/write-event.js';
import { headersNamed } from '#model/events/record-headers.js';
import { recordTime } from '#model/events/record-time.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { FileEvent } from '../../domain/ports.js';
import { hasTextPayload, isKeyText, isText, keyOf, payloadOf } from './row-values.js';

const member = (name: string): Fragment => new Fragment(`,"${name}":`);

const NULL = new Fragment('null');
const ROW_START = new Fragment('{"message_id":"');
const TOPIC = member('topic');
const PARTITION = member('partition');
const OFFSET = member('offset');
const TIMESTAMP = member('timestamp');
const EXTENSIONS = new Fragment(',"extensions":{');
const HEADERS = new Fragment(',"headers":[');
const HEADER_START = new Fragment('{"name":');
const ROW_END = new Fragment('}\n');

const attributes = knownAttributes.map((name) => ({ name, start: member(name) }));

/** The members of a value that is text, or else base64. */
const pairOf = (name: string) => ({ text: member(name), base64: member(`${name}_base64`) });
const [VALUE, KEY, DATA] = [pairOf('value'), pairOf('key'), pairOf('data')];

function writePair(
  out: JsonWriter,
  pair: typeof KEY,
  bytes: ByteRange | undefined,
  asText: boolean,
): void {
  out.fragment(pair.text);
  if (bytes === undefined || !asText) out.fragment(NULL);
  else out.stringOfBytes(bytes.buffer, bytes.start, bytes.start + bytes.length);
  out.fragment(pair.base64);
  if (bytes === undefined || asText) return out.fragment(NULL);
  out.byte(QUOTE);
  out.base64(bytes.bytes);
  out.byte(QUOTE);
}

function writePosition(out: JsonWriter, { topic, partition, offset, timestamp }: LogRecord): void {
  const time = recordTime(timestamp);
  out.fragment(TOPIC);
  out.string(topic);
  out.fragment(PARTITION);
  out.integer(partition);
  out.fragment(OFFSET);
  out.integer(offset);
  out.fragment(TIMESTAMP);
  if (time === undefined) out.fragment(NULL);
  else out.string(time);
}

function writeExtensions(out: JsonWriter, { extensions }: CloudEvent): void {
  out.fragment(EXTENSIONS);
  const start = out.length;
  for (const name in extensions) {
    if (out.length > start) out.byte(COMMA);
    out.string(name);
    out.byte(COLON);
    out.string(String(extensions[name]));
  }
  out.byte(CLOSE_BRACE);
}

function writeHeaders(out: JsonWriter, headers: readonly KafkaHeader[]): void {
  out.fragment(HEADERS);
  const start = out.length;
  for (const { name, value } of headers) {
    const bytes = ByteRange.of(value);
    if (out.length > start) out.byte(COMMA);
    out.fragment(HEADER_START);
    out.string(name);
    writePair(out, VALUE, bytes, isText(bytes));
    out.byte(CLOSE_BRACE);
  }
  out.byte(CLOSE_BRACKET);
}

/** Writes one line. @param recordHeaders the names of the headers to keep, in lower case */
export function writeJsonRow(
  out: JsonWriter,
  fileEvent: FileEvent,
  recordHeaders: readonly string[],
): void {
  const { record, event } = fileEvent;
  const key = keyOf(fileEvent);
  out.fragment(ROW_START);
  writeMessageId(out, record.topic, event);
  out.byte(QUOTE);
  writePosition(out, record);
  for (const { name, start } of attributes) {
    out.fragment(start);
    if (!writeAttribute(out, event, name)) out.fragment(NULL);
  }
  writeExtensions(out, event);
  writeHeaders(out, headersNamed(record, recordHeaders));
  writePair(out, KEY, key, isKeyText(key));
  writePair(out, DATA, payloadOf(fileEvent), hasTextPayload(fileEvent));
  out.fragment(ROW_END);
}
