/**
 * The oracle of the JSON format's reader: the plain way, which parses the whole body with
 * `JSON.parse` and then looks for the bytes of each payload.
 */
import { isJsonObject, type JsonObject } from '#lib/json/json-object.js';
import type { CloudEvent } from '#model/events/cloud-event.js';
import { parseJsonBytes } from '#model/events/codec/json-body.js';
import { elementStarts, memberRange } from '#model/events/codec/json-scan.js';
import { contentClassOf } from '#model/events/content-type.js';
import { EventBuilder } from '#model/events/event-builder.js';
import { EventData } from '#model/events/event-data.js';
import { BatchEmpty, DataInvalid, mapBatch, NotAnEvent } from '#model/events/event.errors.js';

/** Returns the bytes of the event's `data` as sent. */
type DataBytes = () => Buffer;

/** Whether a text is base64, with complete padding or none. */
const isBase64 = (text: string): boolean => {
  const padding = /^[A-Za-z\d+/]*(={0,2})$/.exec(text)?.[1];
  if (padding === undefined) return false;
  return padding === '' ? text.length % 4 !== 1 : text.length % 4 === 0;
};

const decodeBase64 = (text: unknown, contentType: string): EventData => {
  if (typeof text !== 'string' || !isBase64(text))
    throw new DataInvalid('"data_base64" must be a string in base64 (RFC 4648).');
  const bytes = Buffer.from(text, 'base64');
  if (contentClassOf(contentType) === 'json') parseJsonBytes(bytes, 'The data');
  return EventData.received(bytes, contentType);
};

/** Whether a member of an event in JSON format is its payload. */
const isDataMember = (name: string): boolean => name === 'data' || name === 'data_base64';

/**
 * Reads the payload of an event in JSON format. `event` must already have the attributes.
 * @throws DataInvalid, MalformedJson, InvalidUtf8
 */
const readData = (
  json: JsonObject,
  event: EventBuilder,
  bytes: DataBytes,
): EventData | undefined => {
  // The JSON format defines the default content type; other bindings need it explicitly.
  const contentTypeOr = (implied: string): string => {
    event.fallback('datacontenttype', implied);
    return event.get('datacontenttype') ?? implied;
  };
  // A null `data_base64` means unset, as for attributes; a null `data` is JSON's null.
  if (Object.hasOwn(json, 'data_base64') && json['data_base64'] !== null) {
    if (Object.hasOwn(json, 'data'))
      throw new DataInvalid('Send either "data" or "data_base64", not both.');
    return decodeBase64(json['data_base64'], contentTypeOr('application/octet-stream'));
  }
  if (!Object.hasOwn(json, 'data')) return undefined;
  const value = json['data'];
  const contentType = contentTypeOr('application/json');
  if (contentClassOf(contentType) === 'json') return EventData.received(bytes(), contentType);
  if (typeof value === 'string') return EventData.received(Buffer.from(value), contentType);
  throw new DataInvalid(
    `"data" of type ${contentType} must be a string. Send bytes in "data_base64".`,
  );
};

const readEvent = (json: unknown, bytes: DataBytes): CloudEvent => {
  if (!isJsonObject(json)) throw new NotAnEvent('An event in JSON format must be a JSON object.');
  const event = new EventBuilder();
  for (const name of Object.keys(json)) {
    const value = json[name];
    if (value !== null && !isDataMember(name)) event.set(name, value);
  }
  return event.build(readData(json, event, bytes));
};

/** The bytes of `data` in the event that starts at `from`. */
const dataBytes =
  (text: Buffer, from = 0): DataBytes =>
  () => {
    const range = memberRange(text, 'data', from)!;
    return text.subarray(range.start, range.end);
  };

/**
 * Reads a structured-mode body. The payload keeps its bytes, including numbers beyond 2^53, key
 * order and spaces.
 * @throws EventError
 */
export const expectedEvent = (body: Buffer): CloudEvent =>
  readEvent(parseJsonBytes(body, 'The body'), dataBytes(body));

/**
 * Reads a batch (`application/cloudevents-batch+json`).
 * @throws EventError with the `index` of the invalid event in its details
 */
export const expectedBatch = (body: Buffer): CloudEvent[] => {
  const items = parseJsonBytes(body, 'The body');
  if (!Array.isArray(items)) throw new NotAnEvent('A batch must be a JSON array of events.');
  if (items.length === 0) throw new BatchEmpty('A batch must contain at least one event.');
  const starts = elementStarts(body);
  return mapBatch(items, (item: unknown, index) =>
    readEvent(item, dataBytes(body, starts[index] ?? 0)),
  );
};
