/** Reads a record as an event whose key and data are JSON. */
import { QUOTE } from '#lib/json/json-bytes.js';
import { ByteRange } from '#model/events/byte-range.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import {
  EventView,
  indexOf,
  type StoredAttributes,
  type StoredExtensions,
} from '#model/events/codec/event-view.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import { resemblesEvent } from '#model/events/codec/kafka-value.js';
import { valueRange } from '#model/events/codec/record-bytes.js';
import { withRecordKey } from '#model/events/codec/record-key.js';
import { EventData } from '#model/events/event-data.js';
import { isTombstone } from '#model/events/event-key.js';
import { DECODE_ERROR, RecordDoesNotFit } from '#model/events/registry/decoding.errors.js';
import { schemaUrn } from '#model/events/registry/encoding.js';
import { frameOf, type Frame } from '#model/events/registry/frame.js';
import type { Schema } from './schema-cache.js';

/** The values of `millracedecodeerror`. */
export const decodeErrors = [
  'unknown-schema',
  'unusable-schema',
  'does-not-fit',
  'too-large',
] as const;
export type DecodeError = (typeof decodeErrors)[number];

/** The answers for a record's ids; undefined: that part has none. */
export interface RecordSchemas {
  key: Schema | undefined;
  value: Schema | undefined;
}

/** An event, and why a part of it is still bytes. */
export interface DecodedEvent {
  readonly event: CloudEvent;
  readonly error: DecodeError | undefined;
}

const JSON_TYPE = 'application/json';
const BYTES_TYPE = 'application/octet-stream';
const JAVA_LONG_BYTES = 8;

function decode(schema: Schema, { payload }: Frame): Buffer | DecodeError {
  if ('error' in schema) return schema.error;
  try {
    return schema.decode(payload);
  } catch (error) {
    if (error instanceof RecordDoesNotFit) return error.reason;
    throw error;
  }
}

/** A key that is one string is that string, without quotes. */
const keyText = (json: Buffer): ByteRange =>
  ByteRange.of(json[0] === QUOTE ? Buffer.from(JSON.parse(json.toString()) as string) : json);

/** Whether an event has its `partitionkey` from a header or an envelope, and not from this key. */
const hasOwnKey = ({ partitionkey }: CloudEvent, key: Buffer): boolean =>
  partitionkey !== undefined && partitionkey !== key.toString();

/** Whether `fromRecord` has found an envelope: only then is the data less than the payload. */
const isStructured = ({ data }: CloudEvent, { payload }: Frame): boolean =>
  (data?.length ?? 0) < payload.length && resemblesEvent(payload);

/**
 * Decodes a record's key and value. Id, source and tenant stay those of `fromRecord`, so decoded
 * data never becomes an envelope. A structured event keeps its data, which is readable already.
 */
export function decodedEvent(record: ReadRecord, schemas: RecordSchemas): DecodedEvent {
  const plain = fromRecord(record) as EventView;
  const { headers } = record;
  const attributes: StoredAttributes = plain.stored.slice();
  let extensions: StoredExtensions = plain.storedExtensions;
  let { data } = plain;
  let error: DecodeError | undefined;

  const key = schemas.key && record.key;
  if (schemas.key && key && !hasOwnKey(plain, key)) {
    const json = decode(schemas.key, frameOf('key', key, headers)!);
    if (typeof json !== 'string') {
      attributes[indexOf.partitionkey] = undefined;
      extensions = withRecordKey(attributes, extensions, keyText(json), isTombstone(plain));
      // A long between 2^24 and 2^55 looks like a frame.
    } else if (key.length !== JAVA_LONG_BYTES) error = json;
  }

  const frame = schemas.value && frameOf('value', record.value, headers);
  if (schemas.value && frame && !isStructured(plain, frame)) {
    const json = decode(schemas.value, frame);
    const isDecoded = typeof json !== 'string';
    data = isDecoded
      ? EventData.at(ByteRange.of(json), JSON_TYPE, { dataForm: 'one-line-json' })
      : EventData.at(valueRange(record)!, BYTES_TYPE, { dataForm: 'bytes', isUndecodable: true });
    attributes[indexOf.datacontenttype] = isDecoded ? JSON_TYPE : BYTES_TYPE;
    attributes[indexOf.dataschema] ??= schemaUrn(frame.schema);
    if (!isDecoded) error = json;
  }

  if (error !== undefined) extensions = { ...extensions, [DECODE_ERROR]: error };
  return { event: new EventView(attributes, extensions, data, plain.isWithheld), error };
}
