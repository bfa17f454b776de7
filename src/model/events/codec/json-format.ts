/**
 * CloudEvents JSON event format 1.0.2: structured mode and batches. See docs/design/publishing.md.
 */
import { CLOSE_BRACKET, COMMA, OPEN_BRACKET, QUOTE } from '#lib/json/json-bytes.js';
import { spaceEnd } from '#lib/json/json-check.js';
import { JsonMembers, membersOf, type JsonMember } from '#lib/json/json-members.js';
import { knownAttributes, type CloudEvent, type ExtensionValue } from '../cloud-event.js';
import { contentClassOf } from '../content-type.js';
import { EventBuilder } from '../event-builder.js';
import { EventData } from '../event-data.js';
import { BatchEmpty, DataInvalid, EventError, NotAnEvent } from '../event.errors.js';
import { asExtension, EXTENSION_OF_OPTION } from '../job-options.js';
import { requireJson, requireUtf8, sentData } from './json-body.js';

const usualNames = [...knownAttributes, 'data', 'idempotencyKey', 'publishAt', 'delaySeconds'];

/** Whether a text is base64, with complete padding or none. */
export const isBase64 = (text: string): boolean => {
  const padding = /^[A-Za-z\d+/]*(={0,2})$/.exec(text)?.[1];
  if (padding === undefined) return false;
  return padding === '' ? text.length % 4 !== 1 : text.length % 4 === 0;
};

const decodeBase64 = (text: unknown, contentType: string): EventData => {
  if (typeof text !== 'string' || !isBase64(text))
    throw new DataInvalid('"data_base64" must be a string in base64 (RFC 4648).');
  return sentData(Buffer.from(text, 'base64'), contentType);
};

/** Whether a member of an event in JSON format is its payload. */
export const isDataMember = (name: string): boolean => name === 'data' || name === 'data_base64';

/** The JSON format defines the default content type; other bindings need it explicitly. */
const contentTypeOr = (event: EventBuilder, implied: string): string => {
  event.fallback('datacontenttype', implied);
  return event.get('datacontenttype') ?? implied;
};

/**
 * Reads the payload of an event in JSON format. `event` must already have the attributes.
 * @param data the text of the member `data`, which must be valid JSON
 * @param base64 the value of the member `data_base64`
 * @throws DataInvalid, MalformedJson, InvalidUtf8
 */
export const readData = (
  data: Buffer | undefined,
  base64: unknown,
  event: EventBuilder,
): EventData | undefined => {
  // A null `data_base64` means unset, as for attributes; a null `data` is JSON's null.
  if (base64 !== undefined && base64 !== null) {
    if (data !== undefined) throw new DataInvalid('Send either "data" or "data_base64", not both.');
    return decodeBase64(base64, contentTypeOr(event, 'application/octet-stream'));
  }
  if (data === undefined) return undefined;
  const contentType = contentTypeOr(event, 'application/json');
  if (contentClassOf(contentType) === 'json') return EventData.provedJson(data);
  if (data[0] === QUOTE)
    return EventData.received(Buffer.from(JSON.parse(data.toString()) as string), contentType);
  throw new DataInvalid(
    `"data" of type ${contentType} must be a string. Send bytes in "data_base64".`,
  );
};

const addAttribute = (event: EventBuilder, member: JsonMember): void => {
  const { name, value } = member;
  if (value === null) return;
  if (member.isChecked) return event.keep(name, value as ExtensionValue);
  const extension = EXTENSION_OF_OPTION.get(name);
  if (extension !== undefined) return event.set(extension, asExtension(value));
  event.set(name, value);
  member.isChecked = true;
};

/**
 * Builds an event from the members of its JSON object.
 * @param defaultId if set, the event may lack its id
 * @throws EventError
 */
export const eventOf = (members: readonly JsonMember[], defaultId?: () => string): CloudEvent => {
  const event = new EventBuilder();
  let data: Buffer | undefined;
  let base64: unknown;
  for (const member of members) {
    if (member.name === 'data') data = member.bytes;
    else if (member.name === 'data_base64') base64 = member.value;
    else addAttribute(event, member);
  }
  if (defaultId !== undefined && event.get('id') === undefined) event.fallback('id', defaultId());
  return event.build(readData(data, base64, event));
};

/**
 * Builds an event as `eventOf` does. Only in a batch, it gets the event's index, and may leave the
 * event out.
 */
export type EventReader = (
  members: readonly JsonMember[],
  index?: number,
) => CloudEvent | undefined;

const readAllMembers: EventReader = (members) => eventOf(members);

const notAnObject = (): EventError =>
  new NotAnEvent('An event in JSON format must be a JSON object.');

/**
 * Reads a structured-mode body. The payload keeps its bytes, including numbers beyond 2^53, key
 * order and spaces.
 * @throws EventError
 */
export const parseJsonEventBytes = (body: Buffer, read = readAllMembers): CloudEvent => {
  requireUtf8(body, 'The body');
  const members = membersOf(body, usualNames);
  if (members !== undefined) return read(members)!;
  requireJson(body, 'The body');
  throw notAnObject();
};

/**
 * Reads an event from a JSON object. If you have the text, use `parseJsonEventBytes`.
 * @throws EventError
 */
export const parseJsonEvent = (value: unknown): CloudEvent =>
  parseJsonEventBytes(Buffer.from(JSON.stringify(value ?? null)));

/** @throws EventError at the first fault. If that is one of syntax, the error is a wrong one. */
const readBatch = (body: Buffer, read: EventReader): CloudEvent[] => {
  const tokenFrom = (from: number): number => spaceEnd(body, from, body.length);
  const notAnArray = () => new NotAnEvent('A batch must be a JSON array of events.');
  let at = tokenFrom(0);
  if (body[at] !== OPEN_BRACKET) throw notAnArray();
  if (body[tokenFrom(at + 1)] === CLOSE_BRACKET)
    throw new BatchEmpty('A batch must contain at least one event.');
  const members = new JsonMembers(body, usualNames);
  const events: CloudEvent[] = [];
  let index = 0;
  try {
    do {
      const end = members.read(tokenFrom(at + 1));
      if (end < 0) throw notAnObject();
      const event = read(members.list, index);
      if (event !== undefined) events.push(event);
      index += 1;
      at = tokenFrom(end);
    } while (body[at] === COMMA);
  } catch (error) {
    throw error instanceof EventError ? error.inBatch(index) : error;
  }
  if (body[at] !== CLOSE_BRACKET || tokenFrom(at + 1) !== body.length) throw notAnArray();
  return events;
};

/**
 * Reads a batch (`application/cloudevents-batch+json`) in one pass. It parses no payload.
 * @throws EventError with the `index` of the invalid event in its details
 */
export const parseJsonBatchBytes = (body: Buffer, read = readAllMembers): CloudEvent[] => {
  requireUtf8(body, 'The body');
  try {
    return readBatch(body, read);
  } catch (error) {
    // A fault of syntax comes first, wherever it stands.
    requireJson(body, 'The body');
    throw error;
  }
};
