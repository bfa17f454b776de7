import type { CloudEvent } from '#model/events/cloud-event.js';
import type { KafkaHeader } from '#model/events/codec/kafka-binding.js';
import { isReadable } from '#model/events/event-data.js';
import { keyBase64Of } from '#model/events/event-key.js';

const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** Such as a UUID or a trace's id. By chance, it contains any short number. */
const RANDOM = /^[\da-f-]{32,}$/i;
const CHANCE_CHARACTERS = 7;
const BINARY_TYPE = /octet-stream|avro|proto/i;
const JSON_ESCAPE = /\\(?:u[\da-fA-F]{4}|["\\/])/g;
const EXCERPT_CHARACTERS = 160;
const CHARACTERS_BEFORE_MATCH = 16;

type Headers = readonly KafkaHeader[];

const unescaped = (escape: string): string =>
  escape.length === 2 ? escape[1]! : String.fromCharCode(Number.parseInt(escape.slice(2), 16));

/** The payload as people read it. Python and PHP escape letters such as ü in JSON. */
function payloadOf({ data }: CloudEvent): string {
  const text = data?.bytes.toString() ?? '';
  return text.includes('\\') && data?.kind === 'json' ? text.replace(JSON_ESCAPE, unescaped) : text;
}

/** The name and the value of the first header or extension with a text in lower case. */
function headerWith(wanted: string, { extensions }: CloudEvent, headers: Headers) {
  const own = Object.entries(extensions).filter(([name]) => !/^(millrace|partitionkey)/.test(name));
  return [...headers.map(({ name, value }) => [name, value] as const), ...own]
    .map(([name, value]) => [name, String(value)] as const)
    .find(([, value]) => {
      const at = value.toLowerCase().indexOf(wanted);
      return at === 0 || (at > 0 && (wanted.length > CHANCE_CHARACTERS || !RANDOM.test(value)));
    });
}

/**
 * Whether an event's id, key, subject, payload, extensions or headers contain a text, in any case. An id that is a
 * UUID must start with it, because many random ids contain any short number.
 */
export function hasText(event: CloudEvent, text: string, headers: Headers = []): boolean {
  const wanted = text.toLowerCase();
  const isIn = (field?: string): boolean => field?.toLowerCase().includes(wanted) ?? false;
  const inId = event.id.toLowerCase().indexOf(wanted);
  return (
    inId === 0 ||
    (inId > 0 && !UUID.test(event.id)) ||
    isIn(event.partitionkey ?? keyBase64Of(event)) ||
    isIn(event.subject) ||
    isIn(payloadOf(event)) ||
    headerWith(wanted, event, headers) !== undefined
  );
}

/** Whether an event has a type. A final `*` stands for any rest. */
export const hasType = ({ type }: Pick<CloudEvent, 'type'>, pattern: string): boolean =>
  pattern.endsWith('*') ? type.startsWith(pattern.slice(0, -1)) : type === pattern;

/** Broken JSON counts as bytes, but people can read it. Short Avro or Protobuf only looks like text. */
const isBinary = ({ data, datacontenttype = '' }: CloudEvent): boolean =>
  data?.kind === 'bytes' && (BINARY_TYPE.test(datacontenttype) || !isReadable(data.range));

/**
 * The part of the payload around a text, or else the header that has it, or else the payload's
 * start; null: the payload is binary.
 */
export function excerptOf(event: CloudEvent, text = '', headers: Headers = []): string | null {
  const wanted = text.toLowerCase();
  const payload = isBinary(event) ? undefined : payloadOf(event);
  const header =
    text && !payload?.toLowerCase().includes(wanted) && headerWith(wanted, event, headers);
  const [label, whole] = header ? [`${header[0]}: `, header[1]] : ['', payload];
  if (whole === undefined) return null;
  const start = Math.max(0, whole.toLowerCase().indexOf(wanted) - CHARACTERS_BEFORE_MATCH);
  const part = label + (start > 0 ? '…' : '') + whole.slice(start, start + EXCERPT_CHARACTERS);
  // A cut may leave half of a surrogate pair, which strict JSON parsers reject.
  return part.replaceAll(/\p{Surrogate}/gu, '');
}
