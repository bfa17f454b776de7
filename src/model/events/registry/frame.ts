/** Finds the id of a record's schema, where the serializers of Confluent and Apicurio put it. */
import type { KafkaHeader } from '../codec/record-bytes.js';
import { uuidText } from './value-text.js';

/** Names a schema in its registry. */
export interface SchemaId {
  /** `id` is Confluent's id, which Apicurio calls the content id. `globalId` is Apicurio's own. */
  readonly kind: 'id' | 'guid' | 'globalId';
  /** Decimal digits, or a UUID in lower case. */
  readonly id: string;
  /** Such as `orders-value`. An `id` is unique only in one context, which the subject selects. */
  readonly subject?: string;
}

/** A key or a value that a serializer wrote. */
export interface Frame {
  readonly schema: SchemaId;
  /** The bytes after the id. For Protobuf, they begin with the message's indexes or name. */
  readonly payload: Buffer;
}

const ID_END = 5;
const LONG_ID_END = 9;
const GUID_END = 17;

const headerNames = (part: string) => ({
  confluent: `__${part}_schema_id`,
  globalId: `apicurio.${part}.globalId`,
  contentId: `apicurio.${part}.contentId`,
  encoding: `apicurio.${part}.encoding`,
  message: `apicurio.protobuf.type${part === 'key' ? '.key' : ''}`,
});
const HEADERS = { key: headerNames('key'), value: headerNames('value') };

/** The headers that may have the id of a value's schema. */
export const valueSchemaHeaders = (['confluent', 'globalId', 'contentId'] as const).map(
  (name) => HEADERS.value[name],
);

/** Registries count from 1. So a small Java long, whose first five bytes are zero, is no frame. */
const numbered = (kind: SchemaId['kind'], id: number | bigint, payload: Buffer) =>
  id > 0 ? { schema: { kind, id: String(id) }, payload } : undefined;

/** The byte 0 and an id of four bytes; or of eight, as Apicurio 2 writes it without headers. */
function withId(bytes: Buffer): Frame | undefined {
  if (bytes.length < ID_END || bytes[0] !== 0) return undefined;
  const id = bytes.readInt32BE(1);
  return id === 0 && bytes.length >= LONG_ID_END
    ? numbered('globalId', bytes.readInt32BE(ID_END), bytes.subarray(LONG_ID_END))
    : numbered('id', id, bytes.subarray(ID_END));
}

/** The byte 1 and a GUID. */
function withGuid(bytes: Buffer): Frame | undefined {
  if (bytes.length < GUID_END || bytes[0] !== 1) return undefined;
  const id = uuidText(bytes.subarray(1, GUID_END));
  return { schema: { kind: 'guid', id }, payload: bytes.subarray(GUID_END) };
}

/** Puts the name of a Protobuf message before its bytes, unless Apicurio 3 has done so. */
function withMessageName(name: Buffer, bytes: Buffer): Buffer {
  const prefix = Buffer.concat([Buffer.of(name.length + 2, 0x0a, name.length), name]);
  return prefix.equals(bytes.subarray(0, prefix.length)) ? bytes : Buffer.concat([prefix, bytes]);
}

function fromHeaders(
  names: typeof HEADERS.key,
  bytes: Buffer,
  headers: readonly KafkaHeader[],
): Frame | undefined {
  const last = (wanted: string) => headers.findLast(({ name }) => name === wanted)?.value;
  const confluent = last(names.confluent);
  const head = confluent && (withGuid(confluent) ?? withId(confluent));
  if (head) {
    const indexes = head.payload;
    return { ...head, payload: indexes.length === 0 ? bytes : Buffer.concat([indexes, bytes]) };
  }
  const globalId = last(names.globalId);
  const id = globalId ?? last(names.contentId);
  // Apicurio can write Avro as JSON, which needs no schema.
  if (id?.length !== 8 || last(names.encoding)?.toString() === 'JSON') return undefined;
  const message = last(names.message);
  const payload = message ? withMessageName(message, bytes) : bytes;
  return numbered(globalId ? 'globalId' : 'id', id.readBigInt64BE(), payload);
}

/**
 * The schema's id and the payload of a record's key or value. An id in a header wins over one in
 * the bytes, and the last of several headers wins.
 * @returns undefined for null, and for bytes that name no schema
 */
export function frameOf(
  part: 'key' | 'value',
  bytes: Buffer | null,
  headers: readonly KafkaHeader[],
): Frame | undefined {
  if (bytes === null) return undefined;
  return (headers.length > 0 && fromHeaders(HEADERS[part], bytes, headers)) || withId(bytes);
}
