/**
 * An event as a row that waits for a Parquet file. A row is its length, then a cell for each column
 * in the order of the schema. A cell is its length and its bytes, as in Parquet's PLAIN encoding. A
 * map or a list is the number of its entries, then their cells. Integers are little-endian.
 */
import { attributeOf, knownAttributes, type CloudEvent } from '#common/events/cloud-event.js';
import { messageId } from '#common/events/message-id.js';
import { headersNamed } from '#common/events/record-headers.js';
import { millisecondsOf } from '#common/events/record-time.js';
import type { JsonWriter } from '#common/json/json-writer.js';
import type { FileEvent } from '../../domain/ports.js';
import { LENGTH_BYTES, NULL } from './cells.js';
import { hasTextPayload, isText, payloadOf } from './row-values.js';

/** Leaves room for the length of what follows. @returns the argument for `end` */
function begin(out: JsonWriter): number {
  out.int32(0);
  return out.length;
}

function end(out: JsonWriter, start: number): void {
  out.setInt32(start - LENGTH_BYTES, out.length - start);
}

function writeText(out: JsonWriter, text: string | undefined): void {
  if (text === undefined) return out.int32(NULL);
  const start = begin(out);
  out.text(text);
  end(out, start);
}

function writeBytes(out: JsonWriter, bytes: Buffer | null): void {
  if (bytes === null) return out.int32(NULL);
  out.int32(bytes.length);
  out.raw(bytes);
}

function writePair(out: JsonWriter, bytes: Buffer | null, asText: boolean): void {
  writeBytes(out, asText ? bytes : null);
  writeBytes(out, asText ? null : bytes);
}

function writeInt32(out: JsonWriter, value: number): void {
  out.int32(4);
  out.int32(value);
}

/** Drops a fraction. A negative value is null. */
function writeInt64(out: JsonWriter, value: number): void {
  if (value < 0) return out.int32(NULL);
  out.int32(8);
  out.int32(value | 0);
  out.int32((value / 2 ** 32) | 0);
}

function writeExtensions(out: JsonWriter, { extensions }: CloudEvent): void {
  const names = Object.keys(extensions);
  out.int32(names.length);
  for (const name of names) {
    writeText(out, name);
    writeText(out, String(extensions[name]));
  }
}

/** Writes one row. @param recordHeaders the names of the headers to keep, in lower case */
export function writeBinaryRow(
  out: JsonWriter,
  fileEvent: FileEvent,
  recordHeaders: readonly string[],
): void {
  const { record, event } = fileEvent;
  const { topic, key } = record;
  const start = begin(out);
  writeText(out, messageId(topic, event));
  writeText(out, topic);
  writeInt32(out, record.partition);
  writeInt64(out, record.offset);
  writeInt64(out, millisecondsOf(record.timestamp));
  for (const name of knownAttributes) writeText(out, attributeOf(event, name));
  writeExtensions(out, event);
  const headers = headersNamed(record, recordHeaders);
  out.int32(headers.length);
  for (const { name, value } of headers) {
    writeText(out, name);
    writePair(out, value, isText(value));
  }
  writePair(out, key, isText(key));
  writePair(out, payloadOf(fileEvent), hasTextPayload(fileEvent));
  end(out, start);
}
