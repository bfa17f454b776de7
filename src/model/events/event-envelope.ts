import { Fragment, type JsonWriter } from '#lib/json/json-writer.js';
import type { CloudEvent } from './cloud-event.js';
import type { KafkaHeader } from './codec/kafka-binding.js';
import { isLineBreak, writeEvent, writeMessageId, type DataOptions } from './codec/write-event.js';
import { writeKey } from './event-key.js';
import { headersNamed, showHeaders } from './record-headers.js';
import { recordTime } from './record-time.js';

const SINGLE_LINE = { singleLine: true } as const;

const MESSAGE_ID = new Fragment('"messageId":"');
const OFFSET = new Fragment(',"offset":');
const EVENT = new Fragment(',"event":');

/** The text between the message id and the partition, for the last topic. */
let lastTopic = { topic: '', members: new Fragment('","topic":"","partition":') };

function topicMembers(topic: string): Fragment {
  if (topic !== lastTopic.topic)
    lastTopic = { topic, members: new Fragment(`","topic":${JSON.stringify(topic)},"partition":`) };
  return lastTopic.members;
}

/** The records of a batch share their time. */
let lastStored = { ms: -1, member: new Fragment(',"storedAt":null') };

function storedAtMember(ms: number): Fragment {
  if (ms !== lastStored.ms)
    lastStored = {
      ms,
      member: new Fragment(`,"storedAt":${JSON.stringify(recordTime(ms) ?? null)}`),
    };
  return lastStored.member;
}

/** An event's position in Kafka, and the headers of its record to deliver with it. */
export interface EventPosition {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly headers?: readonly KafkaHeader[];
  /** The record's timestamp. Set it to show the event as a topic's list does. */
  readonly storedAtMs?: number;
  /** The schema of a payload that is still bytes. It is shown with `storedAtMs`. */
  readonly encodedWith?: string | undefined;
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
 * Writes an event with its position, as members of an object that the caller opens and closes:
 * `"messageId","topic","partition","offset"`, those of `writeKey`, `"headers"` if any, and `"event"`.
 * @param options by default, spaces replace the line breaks of a JSON payload
 */
export function writeEnvelope(
  out: JsonWriter,
  event: CloudEvent,
  position: EventPosition,
  options: DataOptions = SINGLE_LINE,
): void {
  const { topic, partition, offset, headers, storedAtMs } = position;
  out.fragment(MESSAGE_ID);
  if (position.messageId === undefined) writeMessageId(out, topic, event);
  else out.ascii(position.messageId);
  out.fragment(topicMembers(topic));
  out.integer(partition);
  out.fragment(OFFSET);
  out.integer(offset);
  writeKey(out, event);
  if (storedAtMs !== undefined) writeStored(out, event, storedAtMs, position.encodedWith);
  if (headers !== undefined && headers.length > 0)
    out.text(`,"headers":${JSON.stringify(showHeaders(headers))}`);
  out.fragment(EVENT);
  writeEvent(out, event, options);
}

/** `storedAt`, `encodedWith`, and `dataText` if the payload is JSON whose line breaks the envelope replaces. */
function writeStored(
  out: JsonWriter,
  { data }: CloudEvent,
  storedAtMs: number,
  encodedWith: string | undefined,
): void {
  out.fragment(storedAtMember(storedAtMs));
  if (encodedWith !== undefined) out.ascii(`,"encodedWith":${JSON.stringify(encodedWith)}`);
  if (data?.kind !== 'json' || data.isOneLineJson || !data.bytes.some(isLineBreak)) return;
  out.ascii(',"dataText":');
  out.stringOfBytes(data.bytes);
}
