/** The plainest way to read a record: it decodes everything. `fromRecord` must agree with it. */
import { isUtf8 } from 'node:buffer';
import { ByteRange } from '../byte-range.js';
import {
  knownAttributes,
  plainEvent,
  type CloudEvent,
  type ExtensionValue,
} from '../cloud-event.js';
import type { KafkaHeader, ReadRecord } from '../codec/kafka-binding.js';
import { readStructured, resemblesEvent, withoutFrame } from '../codec/kafka-value.js';
import { isEventFormat } from '../content-type.js';
import { EventBuilder } from '../event-builder.js';
import { EventData } from '../event-data.js';
import { recordTime } from '../record-time.js';
import { withTrace, type TraceHeaders } from '../trace-context.js';

const prefix = 'ce_';

const textOf = (bytes: Buffer): string | undefined =>
  isUtf8(bytes) ? bytes.toString('utf8') : undefined;

const addKey = (builder: EventBuilder, key: Buffer | null): void => {
  const text = key === null ? undefined : textOf(key);
  if (text !== undefined && builder.get('partitionkey') === undefined)
    builder.offer('partitionkey', text);
};

/** Some producers write an event without data as an empty value without a content type. */
const dataOf = (value: Buffer | null, contentType: string | undefined): EventData | undefined =>
  value === null || (value.length === 0 && contentType === undefined)
    ? undefined
    : EventData.received(value, contentType);

/**
 * The id of an event that was stored without one. Offsets alone are not unique: a topic that is
 * created again reuses them under a new topic id, a truncated log under a new leader epoch.
 */
const positionId = ({ topicId, partition, leaderEpoch, offset }: ReadRecord): string =>
  `${topicId}-${partition}-${leaderEpoch}-${offset}`;

/** Completes a record that is not a full CloudEvent. Its position becomes its id. */
const addFallbacks = (builder: EventBuilder, record: ReadRecord): void => {
  const { topic, timestamp } = record;
  const foreign = builder.get('specversion') === undefined;
  builder.fallback('specversion', '1.0');
  if (builder.get('id') === undefined)
    builder.fallback('id', record.fallbackId ?? positionId(record));
  builder.fallback('source', `/topics/${topic}`);
  builder.fallback('type', topic);
  const time = foreign ? recordTime(timestamp) : undefined;
  if (time !== undefined) builder.fallback('time', time);
};

/** Reads the record's value as a whole event; undefined if the value is data. */
const structured = (
  value: Buffer,
  contentType: string | undefined,
  record: ReadRecord,
): CloudEvent | undefined => {
  const event = new EventBuilder();
  // Python's SDK puts the data's type into this header; `offer` ignores the type of an event.
  if (contentType !== undefined) event.offer('datacontenttype', contentType);
  const payload = readStructured(value, event);
  if (payload === undefined) return undefined;
  addKey(event, record.key);
  addFallbacks(event, record);
  return event.build(payload.data);
};

/** The content of a record's headers. */
interface HeaderReading {
  /** The valid attributes. */
  readonly attributes: EventBuilder;
  readonly isBinary: boolean;
  /** All other headers by lower-case name. */
  readonly others: { readonly 'content-type'?: string } & TraceHeaders;
}

const readHeaders = (headers: readonly KafkaHeader[]): HeaderReading => {
  const attributes = new EventBuilder();
  const others: Record<string, string> = {};
  let isBinary = false;
  for (const { name, value } of headers) {
    const text = textOf(value);
    if (text === undefined) continue;
    if (name.startsWith(prefix)) {
      isBinary = true;
      attributes.offer(name.slice(prefix.length), text);
    } else others[name.toLowerCase()] = text;
  }
  return { attributes, isBinary, others };
};

/** A copy of an event in which the attributes of the headers replace its own. */
const over = (attributes: EventBuilder, event: CloudEvent): CloudEvent => {
  const copy = { ...plainEvent(event) };
  for (const name of knownAttributes)
    if (name !== 'specversion' && name !== 'datacontenttype')
      copy[name] = (attributes.get(name) ?? event[name])!;
  return { ...copy, extensions: { ...event.extensions, ...attributes.extensions } };
};

const eventOf = (record: ReadRecord, headers: HeaderReading): CloudEvent => {
  const { attributes, isBinary, others } = headers;
  const contentType = others['content-type'];
  const value = record.value && withoutFrame(ByteRange.of(record.value), contentType).bytes;
  const isMarked = contentType !== undefined && isEventFormat(contentType);
  if (value !== null && (isMarked || (!isBinary && resemblesEvent(value)))) {
    const event = structured(value, contentType, record);
    if (event !== undefined) return over(attributes, event);
  }
  if (contentType !== undefined) attributes.offer('datacontenttype', contentType);
  addKey(attributes, record.key);
  addFallbacks(attributes, record);
  return attributes.build(dataOf(value, attributes.get('datacontenttype')));
};

/**
 * Reads a record of any producer as an event. Never throws: it omits invalid attributes and sets
 * defaults for required ones (id: its position, source `/topics/{topic}`, type: the topic). `ce_`
 * headers override the envelope of a structured record, because they hold the checked tenant.
 */
export const referenceEvent = (record: ReadRecord): CloudEvent => {
  const headers = readHeaders(record.headers);
  const isCloudEvent = headers.attributes.get('specversion') !== undefined;
  const event = withTrace(eventOf(record, headers), headers.others);
  const { partitionkeybase64: _, millracetombstone: mark, ...others } = event.extensions;
  const extensions: Record<string, ExtensionValue> = others;
  if (record.key !== null && event.partitionkey === undefined)
    extensions['partitionkeybase64'] = record.key.toString('base64');
  if (record.key !== null && record.value === null && (!isCloudEvent || mark === 'true'))
    extensions['millracetombstone'] = true;
  return { ...plainEvent(event), extensions };
};
