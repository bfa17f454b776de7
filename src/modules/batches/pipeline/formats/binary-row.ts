/**
 * An event as a row that waits for a Parquet file. A row is its length, then a cell for each column
 * in the order of the schema. A cell is its length and its bytes. The cell of a map or a list holds
 * a cell for each field of each entry. Integers are little-endian.
 */
import type { JsonWriter } from '#lib/json/json-writer.js';
import { ByteRange } from '#model/events/byte-range.js';
import { knownAttributes, type CloudEvent } from '#model/events/cloud-event.js';
import type { KafkaHeader } from '#model/events/codec/kafka-binding.js';
import { writeAttributeText, writeMessageId } from '#model/events/codec/write-event.js';
import { headersNamed } from '#model/events/record-headers.js';
import { millisecondsOf } from '#model/events/record-time.js';
import type { FileEvent } from '../../domain/ports.js';
import { LENGTH_BYTES, NULL } from './cells.js';
import { hasTextPayload, isKeyText, isText, keyOf, payloadOf } from './row-values.js';

/** Begins a cell, which is null unless `end` follows. @returns the argument for `end` */
function begin(out: JsonWriter): number {
  out.int32(NULL);
  return out.length;
}

function end(out: JsonWriter, start: number): void {
  out.setInt32(start - LENGTH_BYTES, out.length - start);
}

function writeText(out: JsonWriter, text: string): void {
  const start = begin(out);
  out.text(text);
  end(out, start);
}

function writeBytes(out: JsonWriter, bytes: ByteRange | undefined): void {
  if (bytes === undefined) return out.int32(NULL);
  const { buffer, start, length } = bytes;
  out.int32(length);
  out.raw(buffer, start, start + length);
}

function writePair(out: JsonWriter, bytes: ByteRange | undefined, asText: boolean): void {
  writeBytes(out, asText ? bytes : undefined);
  writeBytes(out, asText ? undefined : bytes);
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

function writeAttributes(out: JsonWriter, event: CloudEvent): void {
  for (const name of knownAttributes) {
    const start = begin(out);
    if (writeAttributeText(out, event, name)) end(out, start);
  }
}

function writeExtensions(out: JsonWriter, { extensions }: CloudEvent): void {
  const start = begin(out);
  for (const name in extensions) {
    writeText(out, name);
    writeText(out, String(extensions[name]));
  }
  end(out, start);
}

function writeHeaders(out: JsonWriter, headers: readonly KafkaHeader[]): void {
  const start = begin(out);
  for (const { name, value } of headers) {
    const bytes = ByteRange.of(value);
    writeText(out, name);
    writePair(out, bytes, isText(bytes));
  }
  end(out, start);
}

/** Writes one row. @param recordHeaders the names of the headers to keep, in lower case */
export function writeBinaryRow(
  out: JsonWriter,
  fileEvent: FileEvent,
  recordHeaders: readonly string[],
): void {
  const { record, event } = fileEvent;
  const key = keyOf(fileEvent);
  const rowStart = begin(out);
  const idStart = begin(out);
  writeMessageId(out, record.topic, event);
  end(out, idStart);
  writeText(out, record.topic);
  writeInt32(out, record.partition);
  writeInt64(out, record.offset);
  writeInt64(out, millisecondsOf(record.timestamp));
  writeAttributes(out, event);
  writeExtensions(out, event);
  writeHeaders(out, headersNamed(record, recordHeaders));
  writePair(out, key, isKeyText(key));
  writePair(out, payloadOf(fileEvent), hasTextPayload(fileEvent));
  end(out, rowStart);
}
