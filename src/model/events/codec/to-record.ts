/** CloudEvents Kafka protocol binding 1.0.2: writes binary mode. */
import type { CloudEvent } from '../cloud-event.js';
import { KEY_BASE64, keyBytesOf } from '../event-key.js';
import type { KafkaHeader } from './kafka-binding.js';

/** An event to write; assignable to the log's OutgoingRecord. */
export interface EventRecord {
  readonly key: Buffer | null;
  /** Null if the event has no data. */
  readonly value: Buffer | null;
  readonly headers: readonly KafkaHeader[];
  /** The hash of these bytes selects the partition: the key, or else source and id. */
  readonly partitionBy: Buffer;
}

/** A longer value is not kept for the next event, because it would stay in memory. */
const MAX_SHARED_LENGTH = 256;

/**
 * Makes the headers of one name. Neighbouring events mostly have the same source, type and tenant,
 * so they share the header: encoding a text costs ten times as much as comparing it.
 */
class HeaderMaker {
  private text = '';
  private latest: KafkaHeader;

  constructor(private readonly name: string) {
    this.latest = { name, value: Buffer.alloc(0) };
  }

  of(text: string): KafkaHeader {
    if (text === this.text) return this.latest;
    const header = { name: this.name, value: Buffer.from(text) };
    if (text.length <= MAX_SHARED_LENGTH) {
      this.text = text;
      this.latest = header;
    }
    return header;
  }
}

const specversion: KafkaHeader = { name: 'ce_specversion', value: Buffer.from('1.0') };
const ids = new HeaderMaker('ce_id');
const sources = new HeaderMaker('ce_source');
const types = new HeaderMaker('ce_type');
const subjects = new HeaderMaker('ce_subject');
const times = new HeaderMaker('ce_time');
const schemas = new HeaderMaker('ce_dataschema');
const keys = new HeaderMaker('ce_partitionkey');
const tenants = new HeaderMaker('ce_tenant');
const contentTypes = new HeaderMaker('content-type');

const headersOf = (event: CloudEvent, key: KafkaHeader | undefined): KafkaHeader[] => {
  const { subject, time, dataschema, tenant, extensions, datacontenttype } = event;
  const headers = [specversion, ids.of(event.id), sources.of(event.source), types.of(event.type)];
  if (subject !== undefined) headers.push(subjects.of(subject));
  if (time !== undefined) headers.push(times.of(time));
  if (dataschema !== undefined) headers.push(schemas.of(dataschema));
  if (key !== undefined) headers.push(key);
  if (tenant !== undefined) headers.push(tenants.of(tenant));
  for (const name of Object.keys(extensions))
    if (name !== KEY_BASE64)
      headers.push({ name: `ce_${name}`, value: Buffer.from(String(extensions[name])) });
  if (datacontenttype !== undefined) headers.push(contentTypes.of(datacontenttype));
  return headers;
};

/** The bytes whose hash selects an event's partition. */
export const partitionByOf = (event: CloudEvent): Buffer =>
  keyBytesOf(event) ?? Buffer.from(`${event.source.length}:${event.source}${event.id}`);

/**
 * Writes an event in binary mode: attributes as `ce_` headers, the payload's bytes as the value,
 * `partitionkey` or `partitionkeybase64` as the key. Without a key, source and id select the
 * partition, so a repeated event goes to the same one. Records share bytes: do not change them.
 */
export const toRecord = (event: CloudEvent): EventRecord => {
  const header = event.partitionkey === undefined ? undefined : keys.of(event.partitionkey);
  const key = header?.value ?? keyBytesOf(event);
  return {
    key: key ?? null,
    value: event.data?.bytes ?? null,
    headers: headersOf(event, header),
    partitionBy: key ?? partitionByOf(event),
  };
};
