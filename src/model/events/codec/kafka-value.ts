/** Values that other producers write: a whole event, or a payload in a frame. */
import { OPEN_BRACE } from '#lib/json/json-bytes.js';
import { isJsonObject, type JsonObject } from '#lib/json/json-object.js';
import { isInteger } from '../attribute-values.js';
import type { ByteRange } from '../byte-range.js';
import { contentClassOf } from '../content-type.js';
import type { EventBuilder } from '../event-builder.js';
import { EventData } from '../event-data.js';
import { EventError } from '../event.errors.js';
import { parseJsonBytes } from './json-body.js';
import { isDataMember, readData } from './json-format.js';
import { memberRange, skipSpace } from './json-scan.js';

/** Confluent's serialisers write a zero byte and a four-byte schema id before the payload. */
const FRAME_BYTES = 5;

/** Removes Confluent's frame from JSON; returns any other value unchanged. */
export const withoutFrame = (value: ByteRange, contentType: string | undefined): ByteRange => {
  if (value.length <= FRAME_BYTES || value.buffer[value.start] !== 0) return value;
  const type = contentClassOf(contentType);
  if (type !== 'json' && type !== 'unknown') return value;
  const payload = value.part(FRAME_BYTES, value.length - FRAME_BYTES);
  return EventData.at(payload, undefined).kind === 'json' ? payload : value;
};

const MEMBER = '"specversion"';
/** Node looks for a short text by its first byte. JSON is full of quotes, but has few `v`. */
const RARE_PART = Buffer.from('versio');
const RARE_PART_AT = MEMBER.indexOf('versio');

/** Whether a value may be an event in JSON format. Cheap, because it runs for many records. */
export function resemblesEvent(value: Buffer): boolean {
  if (value[skipSpace(value, 0)] !== OPEN_BRACE) return false;
  for (let at = value.indexOf(RARE_PART); at >= 0; at = value.indexOf(RARE_PART, at + 1)) {
    let same = 0;
    while (value[at - RARE_PART_AT + same] === MEMBER.charCodeAt(same)) same += 1;
    if (same === MEMBER.length) return true;
  }
  return false;
}

const isEvent = (json: unknown): json is JsonObject =>
  isJsonObject(json) &&
  json['specversion'] === '1.0' &&
  ['id', 'source', 'type'].every((name) => typeof json[name] === 'string');

/** `data` that is not a string is JSON, even if its content type differs. */
const mustBeJson = ({ data }: JsonObject): boolean =>
  data !== undefined && typeof data !== 'string';

/** Converts integers of more than 32 bits, which CloudEvents does not allow, to text. */
const attributeValue = (value: unknown): unknown =>
  Number.isSafeInteger(value) && !isInteger(value as number) ? String(value) : value;

/**
 * Reads an event in JSON format (structured mode) and omits invalid attributes.
 * @param event receives the attributes; those that it already has are defaults
 * @returns undefined if the value is not an event; then discard `event`
 */
export const readStructured = (
  value: Buffer,
  event: EventBuilder,
): { readonly data: EventData | undefined } | undefined => {
  try {
    const json = parseJsonBytes(value, 'The value');
    if (!isEvent(json)) return undefined;
    for (const name of Object.keys(json))
      if (json[name] !== null && !isDataMember(name)) event.offer(name, attributeValue(json[name]));
    if (mustBeJson(json) && contentClassOf(event.get('datacontenttype')) !== 'json')
      event.offer('datacontenttype', 'application/json');
    const range = memberRange(value, 'data');
    const data = range && value.subarray(range.start, range.end);
    return { data: readData(data, json['data_base64'], event) };
  } catch (error) {
    if (error instanceof EventError) return undefined;
    throw error;
  }
};
