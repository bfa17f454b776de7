/** CloudEvents Kafka protocol binding 1.0.2: reads binary and structured mode. */
import type { ByteRange } from '../byte-range.js';
import { knownAttributes, noExtensions, type CloudEvent } from '../cloud-event.js';
import { CORRELATION_EXTENSIONS } from '../correlation.js';
import { EventBuilder } from '../event-builder.js';
import { EventData } from '../event-data.js';
import { recordTime } from '../record-time.js';
import { traceExtensions } from '../trace-context.js';
import { EventView, indexOf, type StoredAttributes, type StoredExtensions } from './event-view.js';
import { readStructured, resemblesEvent, withoutFrame } from './kafka-value.js';
import { readHeaders, type HeaderReading } from './read-headers.js';
import { headersRange, isStored, keyRange, valueRange, type ReadRecord } from './record-bytes.js';
import { withRecordKey } from './record-key.js';

export type { KafkaHeader, ReadRecord } from './record-bytes.js';

/**
 * The id of an event that was stored without one. Offsets alone are not unique: a topic that is
 * created again reuses them under a new topic id, a truncated log under a new leader epoch.
 */
const positionId = ({ topicId, partition, leaderEpoch, offset }: ReadRecord): string =>
  `${topicId}-${partition}-${leaderEpoch}-${offset}`;

/** Completes a record that is not a full CloudEvent. Its position becomes its id. */
function addFallbacks(attributes: StoredAttributes, record: ReadRecord): void {
  if (attributes[indexOf.specversion] === undefined)
    attributes[indexOf.time] ??= recordTime(record.timestamp);
  attributes[indexOf.specversion] = '1.0';
  attributes[indexOf.id] ??= record.fallbackId ?? positionId(record);
  attributes[indexOf.source] ??= `/topics/${record.topic}`;
  attributes[indexOf.type] ??= record.topic;
}

/** Whether a tenant's event has a `partitionkey` that is not its record's key. */
function namesOtherKey(attributes: StoredAttributes, key: ByteRange | undefined): boolean {
  const named = attributes[indexOf.partitionkey];
  if (named === undefined || attributes[indexOf.tenant] === undefined) return false;
  return !key?.bytes.equals(typeof named === 'string' ? Buffer.from(named) : named.bytes);
}

function viewOf(
  record: ReadRecord,
  headers: HeaderReading,
  extensions: StoredExtensions,
  data: EventData | undefined,
): CloudEvent {
  const { attributes } = headers;
  const trace = traceExtensions(extensions, headers);
  // An event's own cause wins as a whole, so that no chain gets the cause of another.
  const cause = headers.cause && !CORRELATION_EXTENSIONS.some((name) => name in extensions);
  const traced =
    trace || cause ? { ...extensions, ...trace, ...(cause && headers.cause) } : extensions;
  const isNull = data === undefined && valueRange(record) === undefined;
  const key = keyRange(record);
  const isWithheld = namesOtherKey(attributes, key) && record.checksKey === true;
  const keyed = withRecordKey(attributes, traced, key, isNull);
  addFallbacks(attributes, record);
  return new EventView(attributes, keyed, data, isWithheld);
}

/** Reads the record's value as a whole event; undefined if the value is data. */
function structured(
  record: ReadRecord,
  headers: HeaderReading,
  value: Buffer,
): CloudEvent | undefined {
  const { attributes, contentType } = headers;
  const envelope = new EventBuilder();
  // Python's SDK puts the data's type into this header; `offer` ignores the type of an event.
  if (contentType !== undefined) envelope.offer('datacontenttype', contentType.text);
  const payload = readStructured(value, envelope);
  if (payload === undefined) return undefined;
  for (const name of knownAttributes) attributes[indexOf[name]] ??= envelope.get(name);
  attributes[indexOf.datacontenttype] = envelope.get('datacontenttype');
  return viewOf(record, headers, { ...envelope.extensions, ...headers.extensions }, payload.data);
}

/** Short Avro and Protobuf values often pass for text. A header with a schema's id corrects that. */
const formatOf = (value: ByteRange, type: string | undefined, { namesSchema }: HeaderReading) =>
  namesSchema && type === undefined && EventData.at(value, undefined).kind === 'text'
    ? 'application/octet-stream'
    : type;

function binary(
  record: ReadRecord,
  headers: HeaderReading,
  value: ByteRange | undefined,
): CloudEvent {
  const { attributes, dataType, extensions = noExtensions } = headers;
  if (dataType !== undefined) attributes[indexOf.datacontenttype] = dataType;
  const type = attributes[indexOf.datacontenttype]?.toString();
  // Some producers write an event without data as an empty value without a content type.
  const hasData = value !== undefined && (value.length > 0 || type !== undefined);
  const memo = isStored(record) ? record : undefined;
  return viewOf(
    record,
    headers,
    extensions,
    hasData ? EventData.at(value, formatOf(value, type, headers), memo) : undefined,
  );
}

/**
 * Reads a record of any producer as an event. Never throws: it omits invalid attributes and sets
 * defaults for required ones (id: its position, source `/topics/{topic}`, type: the topic). `ce_`
 * headers override the envelope of a structured record, because they hold the checked tenant.
 * @returns a view of the record's bytes. It stays valid when the record is detached, but the data
 *   of a structured record then still keeps the whole response in memory.
 */
export function fromRecord(record: ReadRecord): CloudEvent {
  const headers = readHeaders(headersRange(record));
  const { contentType, isBinary } = headers;
  const framed = valueRange(record);
  const value = framed && withoutFrame(framed, contentType?.text);
  const mayBeEvent =
    value !== undefined &&
    (contentType?.isEvent === true || (!isBinary && resemblesEvent(value.bytes)));
  const event = mayBeEvent ? structured(record, headers, value.bytes) : undefined;
  return event ?? binary(record, headers, value);
}
