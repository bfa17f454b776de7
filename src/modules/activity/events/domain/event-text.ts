import type { CloudEvent } from '#model/events/cloud-event.js';
import { keyBase64Of } from '#model/events/event-key.js';

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
const JSON_ESCAPE = /\\(?:u[\da-fA-F]{4}|["\\/])/g;
const EXCERPT_CHARACTERS = 160;
const CHARACTERS_BEFORE_MATCH = 16;

const unescaped = (escape: string): string =>
  escape.length === 2 ? escape[1]! : String.fromCharCode(Number.parseInt(escape.slice(2), 16));

/** The payload as people read it. Python and PHP escape letters such as ü in JSON. */
function payloadOf({ data }: CloudEvent): string {
  const text = data?.bytes.toString() ?? '';
  return text.includes('\\') && data?.kind === 'json' ? text.replace(JSON_ESCAPE, unescaped) : text;
}

/**
 * Whether an event's id, key, subject or payload contains a text, in any case. An id that is a
 * UUID must start with it, because many random ids contain any short number.
 */
export function hasText(event: CloudEvent, text: string): boolean {
  const wanted = text.toLowerCase();
  const isIn = (field?: string): boolean => field?.toLowerCase().includes(wanted) ?? false;
  const inId = event.id.toLowerCase().indexOf(wanted);
  return (
    inId === 0 ||
    (inId > 0 && !UUID.test(event.id)) ||
    isIn(event.partitionkey ?? keyBase64Of(event)) ||
    isIn(event.subject) ||
    isIn(payloadOf(event))
  );
}

/** Whether an event has a type. A final `*` stands for any rest. */
export const hasType = ({ type }: Pick<CloudEvent, 'type'>, pattern: string): boolean =>
  pattern.endsWith('*') ? type.startsWith(pattern.slice(0, -1)) : type === pattern;

/** The part of the payload around a text, or else its start; null: the payload is binary. */
export function excerptOf(event: CloudEvent, text = ''): string | null {
  if (event.data?.kind === 'bytes') return null;
  const payload = payloadOf(event);
  const match = payload.toLowerCase().indexOf(text.toLowerCase());
  const start = Math.max(0, match - CHARACTERS_BEFORE_MATCH);
  const part = payload.slice(start, start + EXCERPT_CHARACTERS);
  // A cut may leave half of a surrogate pair, which strict JSON parsers reject.
  return (start > 0 ? '…' : '') + part.replaceAll(/\p{Surrogate}/gu, '');
}
