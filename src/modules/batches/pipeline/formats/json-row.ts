/** An event as a line of an NDJSON file, in the columns of docs/file-formats.md. */
import { ByteRange } from '#common/events/byte-range.js';
import { knownAttributes, type CloudEvent } from '#common/events/cloud-event.js';
import type { KafkaHeader } from '#common/events/codec/kafka-binding.js';
import { keyRange } from '#common/events/codec/record-bytes.js';
import { writeAttribute, writeMessageId } from '#common/events/codec/write-event.js';
import { headersNamed } from '#common/events/record-headers.js';
import { recordTime } from '#common/events/record-time.js';
import type { JsonWriter } from '#common/json/json-writer.js';
import type { FileEvent } from '../../domain/ports.js';
import { hasTextPayload, isText, payloadOf } from './row-values.js';

const QUOTE = 0x22;
const COMMA = 0x2c;

const attributes = knownAttributes.map((name) => ({ name, member: `,"${name}":` }));

/** The members of a value that is text, or else base64. */
const pairOf = (name: string) => ({ text: `,"${name}":`, base64: `,"${name}_base64":` });
const [VALUE, KEY, DATA] = [pairOf('value'), pairOf('key'), pairOf('data')];

function writePair(
  out: JsonWriter,
  pair: typeof KEY,
  bytes: ByteRange | undefined,
  asText: boolean,
): void {
  out.ascii(pair.text);
  if (bytes !== undefined && asText)
    out.stringOfBytes(bytes.buffer, bytes.start, bytes.start + bytes.length);
  else out.ascii('null');
  out.ascii(pair.base64);
  if (bytes === undefined || asText) return out.ascii('null');
  out.byte(QUOTE);
  out.base64(bytes.bytes);
  out.byte(QUOTE);
}

function writeExtensions(out: JsonWriter, { extensions }: CloudEvent): void {
  out.ascii(',"extensions":{');
  const start = out.length;
  for (const name in extensions) {
    if (out.length > start) out.byte(COMMA);
    out.string(name);
    out.ascii(':');
    out.string(String(extensions[name]));
  }
  out.ascii('}');
}

function writeHeaders(out: JsonWriter, headers: readonly KafkaHeader[]): void {
  out.ascii(',"headers":[');
  const start = out.length;
  for (const { name, value } of headers) {
    if (out.length > start) out.byte(COMMA);
    out.ascii('{"name":');
    out.string(name);
    const bytes = ByteRange.of(value);
    writePair(out, VALUE, bytes, isText(bytes));
    out.ascii('}');
  }
  out.ascii(']');
}

/** Writes one line. @param recordHeaders the names of the headers to keep, in lower case */
export function writeJsonRow(
  out: JsonWriter,
  fileEvent: FileEvent,
  recordHeaders: readonly string[],
): void {
  const { record, event } = fileEvent;
  const { topic } = record;
  const key = keyRange(record);
  const timestamp = recordTime(record.timestamp);
  out.ascii('{"message_id":"');
  writeMessageId(out, topic, event);
  out.ascii('","topic":');
  out.string(topic);
  out.ascii(',"partition":');
  out.integer(record.partition);
  out.ascii(',"offset":');
  out.integer(record.offset);
  out.ascii(',"timestamp":');
  if (timestamp === undefined) out.ascii('null');
  else out.string(timestamp);
  for (const { name, member } of attributes) {
    out.ascii(member);
    if (!writeAttribute(out, event, name)) out.ascii('null');
  }
  writeExtensions(out, event);
  writeHeaders(out, headersNamed(record, recordHeaders));
  writePair(out, KEY, key, isText(key));
  writePair(out, DATA, payloadOf(fileEvent), hasTextPayload(fileEvent));
  out.ascii('}\n');
}
