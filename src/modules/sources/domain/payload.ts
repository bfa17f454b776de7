/** The payload of a request, and the fields in it. */
import { isUtf8 } from 'node:buffer';
import { attributeFault } from '#common/events/attribute-rules.js';
import { contentClassOf, isEventFormat, mediaTypeOf } from '#common/events/content-type.js';
import { EventData } from '#common/events/event-data.js';
import { membersOf, type JsonMember } from '#common/json/json-members.js';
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
  /** The text or number at a path such as `data.id`, or the value of a form's field. */
  readonly field: (path: string) => string | undefined;
}

const noField = (): undefined => undefined;

function jsonField(members: readonly JsonMember[], path: string): string | undefined {
  const dot = path.indexOf('.');
  const name = dot < 0 ? path : path.slice(0, dot);
  const member = members.find((each) => each.name === name);
  if (member === undefined) return undefined;
  const { bytes } = member;
  if (dot >= 0) return jsonField(membersOf(bytes) ?? [], path.slice(dot + 1));
  const first = bytes.toString('latin1', 0, 1);
  if (first === '"') return member.value as string;
  // A number stays text: as doubles, two long ids could become one.
  return /[-\d]/.test(first) ? bytes.toString('latin1') : undefined;
}

function jsonPayload(bytes: Buffer, contentType: string): Payload | undefined {
  const members = isUtf8(bytes) ? membersOf(bytes) : undefined;
  if (members === undefined) return undefined;
  const field = (path: string): string | undefined => jsonField(members, path);
  return { data: EventData.provedJson(bytes), contentType, field };
}

/** The payload of bytes that are known to be a form. */
export function formPayload(bytes: Buffer): Payload {
  if (bytes.length === 0) return { field: noField };
  const fields = new URLSearchParams(bytes.toString());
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
 * The body, byte for byte. No provider signs `Content-Type`, so the bytes decide where they can: a
 * JSON object is JSON, and never a form whose fields somebody wrote into one of its strings.
 */
export function bodyPayload(request: InboundRequest): Payload {
  const { body } = request;
  if (body.length === 0) return { field: noField };
  const declared = declaredType(request);
  const saysJson = declared !== undefined && contentClassOf(declared) === 'json';
  const json = jsonPayload(body, saysJson ? declared : JSON_TYPE);
  if (json !== undefined) return json;
  if (declaresForm(request)) return formPayload(body);
  const data = EventData.received(body, declared);
  const contentType = saysJson && data.kind !== 'json' ? BYTES_TYPE : declared;
  return { data, contentType: contentType ?? data.impliedType, field: noField };
}

/** The JSON in a form's only field `payload`, which filters can look into; else the body. */
export function unwrappedPayload(request: InboundRequest): Payload {
  const { body } = request;
  const isWrapped = body.toString('latin1', 0, WRAPPER.length) === WRAPPER && !body.includes('&');
  const inner = isWrapped ? new URLSearchParams(body.toString()).get('payload') : null;
  const json = inner === null ? undefined : jsonPayload(Buffer.from(inner), JSON_TYPE);
  return json ?? bodyPayload(request);
}
