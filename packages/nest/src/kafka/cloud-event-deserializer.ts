import type { CloudEvent } from '@millrace/client';
import { parse, stringify } from '@millrace/client';
import type { Deserializer, IncomingEvent } from '@nestjs/microservices';
import { isUtf8 } from 'node:buffer';

import { domainEventNames } from './contracts.generated.js';
import { isJsonType, isTextType } from './media-types.js';
import { DEFAULT_PREFIX, requireThat } from './options.js';

/** A record as Nest's server passes it on. */
export interface ReceivedRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  /** Unix milliseconds. */
  readonly timestamp: string;
  readonly key: unknown;
  readonly value: unknown;
  readonly headers?: Readonly<Record<string, unknown>>;
}

/** Nest's own parser has made JSON of a text that begins with `{` or `[`. */
const textOf = (value: unknown): string =>
  typeof value === 'string' || Buffer.isBuffer(value) ? value.toString() : stringify(value);

/** JSON is parsed and text is a string. Everything else stays bytes. */
function dataOf(value: Buffer | null, type: string | undefined): unknown {
  if (value === null) return undefined;
  if ((type !== undefined && !isTextType(type)) || !isUtf8(value)) return value;
  const text = value.toString();
  if (type !== undefined && !isJsonType(type)) return text;
  try {
    return parse(text);
  } catch {
    // An error here would block the partition for ever.
    return text;
  }
}

/** As in Millrace, a key is text if it is UTF-8 without control characters, and not empty. */
function keyOf(key: unknown): Partial<CloudEvent> {
  if (key === null || key === undefined) return {};
  const bytes = Buffer.isBuffer(key) ? key : Buffer.from(textOf(key));
  const text = isUtf8(bytes) ? bytes.toString() : '';
  return /^[^\p{Cc}\p{Noncharacter_Code_Point}]+$/u.test(text)
    ? { partitionkey: text }
    : { partitionkeybase64: bytes.toString('base64') };
}

const TEXT_ATTRIBUTES = ['tenant', 'subject', 'time', 'partitionkey', 'datacontenttype'] as const;

/** The attributes and data of a value that is a whole event (structured mode). */
function structured(value: unknown): Partial<CloudEvent> | undefined {
  // Copying a text or a buffer would make a property of each byte.
  if ((value as Partial<CloudEvent> | null)?.specversion !== '1.0') return undefined;
  const { data_base64: bytes, ...event } = value as Partial<CloudEvent>;
  const isEvent = [event.id, event.source, event.type].every((text) => typeof text === 'string');
  if (!isEvent) return undefined;
  // As in Millrace, an attribute of a wrong type is omitted: `{ $ne: null }` is no tenant.
  for (const name of TEXT_ATTRIBUTES) if (typeof event[name] !== 'string') delete event[name];
  return typeof bytes === 'string' ? { ...event, data: Buffer.from(bytes, 'base64') } : event;
}

/**
 * Gives handlers each record as a CloudEvent: events in binary or structured mode, Millrace's domain
 * events, and plain records. Nest's server needs `parser: { keepBinary: true }` with it.
 */
export class CloudEventDeserializer implements Deserializer<ReceivedRecord, IncomingEvent> {
  /** @param prefix Millrace's MILLRACE_KAFKA_PREFIX */
  constructor(private readonly prefix = DEFAULT_PREFIX) {}

  /** @throws MillraceError CLIENT.ARGUMENT_INVALID if Nest has decoded the value, which spoils bytes */
  deserialize(record: ReceivedRecord): { pattern: string; data: CloudEvent } {
    const { topic, key, value } = record;
    requireThat(
      value === null || Buffer.isBuffer(value),
      'CloudEventDeserializer needs the option parser: { keepBinary: true }.',
    );
    const headers = new Map<string, string>();
    for (const [name, header] of Object.entries(record.headers ?? {}))
      if (header !== null && header !== undefined) headers.set(name, textOf(header));
    const attributes = [...headers].flatMap(([name, text]) =>
      /^ce_(?!data$)[a-z\d]+$/.test(name) ? [[name.slice('ce_'.length), text] as const] : [],
    );
    const type = headers.get('content-type');
    const data = dataOf(value, type);
    const mayBeWhole = attributes.length === 0 || /^application\/cloudevents/i.test(type ?? '');
    // The record alone decides about these two.
    const {
      partitionkeybase64: _,
      millracetombstone: mark,
      ...own
    }: Partial<CloudEvent> = {
      ...((mayBeWhole && structured(data)) || { data, ...(type && { datacontenttype: type }) }),
      ...Object.fromEntries(attributes),
    };
    const hasKey = key !== null && key !== undefined;
    const isTombstone = hasKey && value === null && (own.specversion !== '1.0' || mark === 'true');
    const event = {
      ...this.defaultsOf(record, headers.get('millrace-message-id')),
      ...(own.partitionkey === undefined && keyOf(key)),
      ...(isTombstone && { millracetombstone: true }),
      data: undefined,
      ...own,
    };
    return { pattern: topic, data: event };
  }

  private defaultsOf({ topic, partition, offset, timestamp }: ReceivedRecord, messageId?: string) {
    const name = domainEventNames.find((known) => this.prefix + known === topic);
    // kafkajs gives -1 for a record without a time.
    const time = Number(timestamp) < 0 ? null : new Date(Number(timestamp)).toJSON();
    return {
      specversion: '1.0',
      id: (name && messageId) ?? `${partition}-${offset}`,
      source: `/topics/${topic}`,
      type: name ?? topic,
      ...(time && { time }),
    };
  }
}
