/** The payload of a request, and the fields in it. */
import { isUtf8 } from 'node:buffer';
import { OPEN_BRACKET } from '#lib/json/json-bytes.js';
import { checkJson, valueEnd } from '#lib/json/json-check.js';
import { membersOf } from '#lib/json/json-members.js';
import { attributeFault } from '#model/events/attribute-rules.js';
import { elementStarts, skipSpace } from '#model/events/codec/json-scan.js';
import { contentClassOf, isEventFormat, mediaTypeOf } from '#model/events/content-type.js';
import { EventData } from '#model/events/event-data.js';
import { multipartFields } from './multipart.js';
import { headerOf, type InboundRequest } from './reception.js';

export const FORM_TYPE = 'application/x-www-form-urlencoded';
const JSON_TYPE = 'application/json';
const BYTES_TYPE = 'application/octet-stream';
const MAX_CONTENT_TYPE_LENGTH = 256;
const WRAPPER = 'payload=';

/** The data of an event. */
export interface Payload {
  /** Undefined for an empty body, like `contentType`. */
  readonly data?: EventData;
  readonly contentType?: string;
  /** The text or number at a path such as `items.0.id`, or the value of a form's field. */
  readonly field: (path: string) => string | undefined;
}

const withoutByteOrderMark = (bytes: Buffer): Buffer =>
  bytes.toString('latin1', 0, 3) === '\xef\xbb\xbf' ? bytes.subarray(3) : bytes;

const noField = (): undefined => undefined;

/** Gives the JSON of an object's member by its name, or of an array's element by its index. */
type Children = (step: string) => Buffer | undefined;

/** Undefined unless the UTF-8 text is one JSON object or array. */
function childrenOf(json: Buffer): Children | undefined {
  const members = membersOf(json);
  if (members !== undefined) return (step) => members.find(({ name }) => name === step)?.bytes;
  if (json[skipSpace(json, 0)] !== OPEN_BRACKET || checkJson(json) === 'invalid') return undefined;
  return (step) => {
    const start = /^\d+$/.test(step) ? elementStarts(json)[Number(step)] : undefined;
    return start === undefined
      ? undefined
      : json.subarray(start, valueEnd(json, start, json.length));
  };
}

function jsonField(children: Children | undefined, path: string): string | undefined {
  const dot = path.indexOf('.');
  const bytes = children?.(dot < 0 ? path : path.slice(0, dot));
  if (bytes === undefined) return undefined;
  if (dot >= 0) return jsonField(childrenOf(bytes), path.slice(dot + 1));
  const first = bytes.toString('latin1', 0, 1);
  if (first === '"') return JSON.parse(bytes.toString()) as string;
  // A number stays text: as doubles, two long ids could become one.
  return /[-\d]/.test(first) ? bytes.toString('latin1') : undefined;
}

/** It drops a byte order mark (RFC 8259, 8.1). With one, filters and receivers would see no JSON. */
function jsonPayload(body: Buffer, contentType: string): Payload | undefined {
  const bytes = withoutByteOrderMark(body);
  const children = isUtf8(bytes) ? childrenOf(bytes) : undefined;
  if (children === undefined) return undefined;
  const field = (path: string): string | undefined => jsonField(children, path);
  return { data: EventData.provedJson(bytes), contentType, field };
}

/** A payload without the text that differs in a retry, for hashing. */
export function stableBytes({ data }: Payload, changesInRetry?: RegExp): Buffer | string {
  const bytes = data?.bytes ?? '';
  return changesInRetry ? bytes.toString('latin1').replace(changesInRetry, '') : bytes;
}

/** The payload of bytes that are known to be a form. */
export function formPayload(bytes: Buffer): Payload {
  if (bytes.length === 0) return { field: noField };
  const fields = new URLSearchParams(withoutByteOrderMark(bytes).toString());
  const field = (name: string): string | undefined => fields.get(name) ?? undefined;
  return { data: EventData.received(bytes, FORM_TYPE), contentType: FORM_TYPE, field };
}

/** The request's content type, if an event may have it. */
function declaredType(request: InboundRequest): string | undefined {
  const type = headerOf(request, 'content-type');
  if (type === undefined || type.length > MAX_CONTENT_TYPE_LENGTH) return undefined;
  // A provider's CloudEvent is data here: it must not choose its own tenant.
  if (isEventFormat(type)) return JSON_TYPE;
  return attributeFault('datacontenttype', type) === undefined ? type : undefined;
}

/** Whether a request says that its body is a form. */
export const declaresForm = (request: InboundRequest): boolean =>
  mediaTypeOf(headerOf(request, 'content-type') ?? '') === FORM_TYPE;

/**
 * The body as it came. No provider signs `Content-Type`, so the bytes decide where they can: a
 * JSON object is JSON, and never a form whose fields somebody wrote into one of its strings.
 */
export function bodyPayload(request: InboundRequest): Payload {
  const { body } = request;
  if (body.length === 0) return { field: noField };
  const declared = declaredType(request);
  const saysJson = declared !== undefined && contentClassOf(declared) === 'json';
  const json = jsonPayload(body, saysJson ? declared : JSON_TYPE);
  if (json !== undefined) return json;
  const parts = multipartFields(withoutByteOrderMark(body));
  if (parts === undefined && declaresForm(request)) return formPayload(body);
  const data = EventData.received(body, declared);
  const contentType = saysJson && data.kind !== 'json' ? BYTES_TYPE : declared;
  return { data, contentType: contentType ?? data.impliedType, field: parts ?? noField };
}

/** The JSON in a form's only field `payload`, which filters can look into; else the body. */
export function unwrappedPayload(request: InboundRequest): Payload {
  const body = withoutByteOrderMark(request.body);
  const isWrapped = body.toString('latin1', 0, WRAPPER.length) === WRAPPER && !body.includes('&');
  const inner = isWrapped ? new URLSearchParams(body.toString()).get('payload') : null;
  const json = inner === null ? undefined : jsonPayload(Buffer.from(inner), JSON_TYPE);
  return json ?? bodyPayload(request);
}
