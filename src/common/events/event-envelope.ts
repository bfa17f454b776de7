import type { JsonWriter } from '#common/json/json-writer.js';
import type { CloudEvent } from './cloud-event.js';
import { toJsonText } from './codec/json-text.js';
import type { KafkaHeader } from './codec/kafka-binding.js';
import { messageId } from './message-id.js';
import { headersNamed, showHeaders } from './record-headers.js';
import { recordTime } from './record-time.js';

/** An event's position in Kafka, and the headers of its record to deliver with it. */
export interface EventPosition {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly headers?: readonly KafkaHeader[];
  /** The record's timestamp. Set it to show the event as a topic's list does. */
  readonly storedAtMs?: number;
  /** The event's message id, if the caller has it already. */
  readonly messageId?: string;
}

/** The position of a record, with the headers that the subscription delivers. */
export function positionOf(
  record: EventPosition & { readonly headers: readonly KafkaHeader[] },
  { recordHeaders = [] }: { readonly recordHeaders?: readonly string[] },
): EventPosition {
  const { topic, partition, offset } = record;
  return { topic, partition, offset, headers: headersNamed(record, recordHeaders) };
}

/**
 * An event with its position, as JSON on one line: `{"messageId","topic","partition","offset",
 * "headers","event"}`, without `headers` if there are none. The payload keeps its exact bytes.
 * @param members further members as JSON text, with a comma at the end: `"cursor":"…",`
 */
export function envelopeOf(event: CloudEvent, position: EventPosition, members = ''): string {
  const { topic, partition, offset, headers = [] } = position;
  const id = position.messageId ?? messageId(topic, event);
  const text = toJsonText(event, { singleLine: true });
  const more = headers.length === 0 ? '' : `"headers":${JSON.stringify(showHeaders(headers))},`;
  const stored = position.storedAtMs === undefined ? '' : storedMembers(event, position.storedAtMs);
  return `{${members}"messageId":"${id}","topic":"${topic}","partition":${partition},"offset":${offset},${stored}${more}"event":${text}}`;
}

/**
 * Writes an event with its position on one line, as members of an object that the caller opens and
 * closes: `"messageId","topic","partition","offset","headers","event"`, without `headers` if there
 * are none. The payload keeps its exact bytes.
 */
export function writeEnvelope(out: JsonWriter, event: CloudEvent, position: EventPosition): void {
  out.text(envelopeOf(event, position).slice(1, -1));
}

const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;

/** The records of a batch share their time, and formatting a time is slow. */
let lastStored = { ms: Number.NaN, member: '' };

function storedAtMember(ms: number): string {
  if (ms !== lastStored.ms)
    lastStored = { ms, member: `"storedAt":${JSON.stringify(recordTime(ms) ?? null)},` };
  return lastStored.member;
}

/** `storedAt`, and `dataText` if the payload is JSON whose line breaks the envelope replaces. */
function storedMembers({ data }: CloudEvent, storedAtMs: number): string {
  const storedAt = storedAtMember(storedAtMs);
  if (data?.detectKind() !== 'json') return storedAt;
  const { bytes } = data;
  if (!bytes.includes(LINE_FEED) && !bytes.includes(CARRIAGE_RETURN)) return storedAt;
  return `${storedAt}"dataText":${JSON.stringify(bytes.toString('utf8'))},`;
}
