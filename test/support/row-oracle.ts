/** The plain way to make a row of a file. The writers of rows must agree with it. */
import { isUtf8 } from 'node:buffer';

import { contentTypeOf } from '#model/events/cloud-event.js';
import { messageId } from '#model/events/message-id.js';
import { headersNamed } from '#model/events/record-headers.js';
import { recordTime } from '#model/events/record-time.js';
import type { FileEvent } from '#modules/batches/domain/ports.js';

/** JSON needs up to six characters for a byte of text, and the length of a string is limited. */
const MAX_TEXT_BYTES = 16 * 1024 * 1024;

const PLAIN = /^[^\p{Cc}\p{Noncharacter_Code_Point}]+$/u;

type TextOrBase64 = readonly [text: string | null, base64: string | null];

function textOrBase64(bytes: Buffer | null, isText?: boolean): TextOrBase64 {
  if (bytes === null) return [null, null];
  return bytes.length <= MAX_TEXT_BYTES && (isText ?? isUtf8(bytes))
    ? [bytes.toString('utf8'), null]
    : [null, bytes.toString('base64')];
}

function payloadOf({ record, event: { data } }: FileEvent): TextOrBase64 {
  if (data !== undefined) return textOrBase64(data.bytes, data.kind !== 'bytes');
  // An empty value is no tombstone, although the event of neither has data.
  return [null, record.value?.length === 0 ? '' : null];
}

/** An event in the columns of docs/reference/batches.md. Its JSON is a line of an NDJSON file. */
export function rowOf(fileEvent: FileEvent, recordHeaders: readonly string[]) {
  const { record, event } = fileEvent;
  const isText = record.key !== null && isUtf8(record.key) && PLAIN.test(record.key.toString());
  const [key, keyBase64] = textOrBase64(record.key, isText);
  const [data, dataBase64] = payloadOf(fileEvent);
  return {
    message_id: messageId(record.topic, event),
    topic: record.topic,
    partition: record.partition,
    offset: record.offset,
    timestamp: recordTime(record.timestamp) ?? null,
    specversion: event.specversion,
    id: event.id,
    source: event.source,
    type: event.type,
    subject: event.subject ?? null,
    time: event.time ?? null,
    datacontenttype: contentTypeOf(event) ?? null,
    dataschema: event.dataschema ?? null,
    partitionkey: event.partitionkey ?? null,
    tenant: event.tenant ?? null,
    extensions: Object.fromEntries(
      Object.entries(event.extensions).map(([name, value]) => [name, String(value)]),
    ),
    headers: headersNamed(record, recordHeaders).map((header) => {
      const [value, base64] = textOrBase64(header.value);
      return { name: header.name, value, value_base64: base64 };
    }),
    key,
    key_base64: keyBase64,
    data,
    data_base64: dataBase64,
  };
}

/** One event of a file. */
export type Row = ReturnType<typeof rowOf>;
