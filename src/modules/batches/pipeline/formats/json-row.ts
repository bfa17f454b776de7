/** An event as a line of an NDJSON file, in the columns of docs/file-formats.md. */
import { knownAttributes, type CloudEvent } from '#common/events/cloud-event.js';
import type { KafkaHeader } from '#common/events/codec/kafka-binding.js';
import { writeAttribute } from '#common/events/codec/write-event.js';
import { messageId } from '#common/events/message-id.js';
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

let latest = { timestamp: -1, json: 'null' };

/** Formatting is slow, and neighbours often have the same timestamp. */
function timeJsonOf(timestamp: number): string {
  if (timestamp !== latest.timestamp)
    latest = { timestamp, json: JSON.stringify(recordTime(timestamp) ?? null) };
  return latest.json;
}

function writePair(out: JsonWriter, pair: typeof KEY, bytes: Buffer | null, asText: boolean): void {
  out.ascii(pair.text);
  if (bytes !== null && asText) out.stringOfBytes(bytes);
  else out.ascii('null');
  out.ascii(pair.base64);
  if (bytes === null || asText) return out.ascii('null');
  out.byte(QUOTE);
  out.base64(bytes);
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
    writePair(out, VALUE, value, isText(value));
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
  const { topic, key } = record;
  out.ascii('{"message_id":');
  out.string(messageId(topic, event));
  out.ascii(',"topic":');
  out.string(topic);
  out.ascii(',"partition":');
  out.integer(record.partition);
  out.ascii(',"offset":');
  out.integer(record.offset);
  out.ascii(',"timestamp":');
  out.ascii(timeJsonOf(record.timestamp));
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
