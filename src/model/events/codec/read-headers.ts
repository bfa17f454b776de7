/** Finds and checks the attributes in a record's headers, and decodes as little as it can. */
import { isUtf8 } from 'node:buffer';
import { RecordReader } from '@millrace/kafka-protocol/records/record-reader.js';
import { attributeFault, isAttributeName } from '../attribute-rules.js';
import type { ByteRange } from '../byte-range.js';
import { isKnownAttribute, knownAttributes, type KnownAttribute } from '../cloud-event.js';
import { isEventFormat } from '../content-type.js';
import { CAUSE_HEADERS } from '../correlation.js';
import { valueSchemaHeaders } from '../registry/frame.js';
import { indexOf, type StoredAttributes } from './event-view.js';
import { RecentValues } from './recent-values.js';

/** The value of a `content-type` header. */
export interface ContentType {
  readonly text: string;
  /** Whether it is a valid `datacontenttype`. */
  readonly isValid: boolean;
  /** Whether it marks the record's value as a whole event. */
  readonly isEvent: boolean;
}

/** The content of a record's headers. Values that are not UTF-8 do not count; the last one wins. */
export interface HeaderReading {
  /** The valid attributes of the `ce_` headers. */
  readonly attributes: StoredAttributes;
  extensions: Record<string, ByteRange> | undefined;
  /** Whether there is a `ce_` header, valid or not. */
  isBinary: boolean;
  /** Whether a header has the id of the value's schema. */
  namesSchema: boolean;
  contentType: ContentType | undefined;
  /** That header's value if it is a valid `datacontenttype`. */
  dataType: ByteRange | undefined;
  traceparent: string | undefined;
  tracestate: string | undefined;
  /** The valid extensions of `CAUSE_HEADERS`. */
  cause: Record<string, ByteRange> | undefined;
}

const PREFIX = 'ce_';
const SCHEMA_HEADERS = new Set(valueSchemaHeaders.map((name) => name.toLowerCase()));
const FIRST_PRINTABLE = 0x20;
const LAST_PRINTABLE = 0x7e;

/** Whether a header belongs to the event, and not to the application. */
export const holdsAttribute = (header: string): boolean =>
  header.startsWith(PREFIX) || header.toLowerCase() === 'content-type';

const textOf = (bytes: Buffer): string | undefined =>
  isUtf8(bytes) ? bytes.toString('utf8') : undefined;

const isValid = (name: string, text: string): boolean =>
  attributeFault(name, text, true) === undefined;

/** Whether bytes are a valid value of an attribute that takes any text, such as `id`. */
export function isValidText(name: string, range: ByteRange): boolean {
  const { buffer, start, length } = range;
  const end = start + length;
  let at = start;
  while (at < end && buffer[at]! >= FIRST_PRINTABLE && buffer[at]! <= LAST_PRINTABLE) at += 1;
  // Numbers as keys begin with zeros, and the full check would create an error for each.
  if (at < end && buffer[at]! < FIRST_PRINTABLE) return false;
  return (at === end && length > 0) || (range.isUtf8() && isValid(name, range.toString()));
}

/** Attributes that take any text and differ from event to event. They stay bytes. */
const uniqueAttributes: readonly KnownAttribute[] = ['id', 'subject', 'partitionkey'];

/** Recent values of an attribute: the valid text, or undefined. */
const recentValuesOf = (name: string): RecentValues<string | undefined> =>
  new RecentValues((bytes) => {
    const text = textOf(bytes);
    return text !== undefined && isValid(name, text) ? text : undefined;
  });

/** By index in `knownAttributes`. */
const repeatedValues = knownAttributes.map((name) =>
  uniqueAttributes.includes(name) ? undefined : recentValuesOf(name),
);

const contentTypes = new RecentValues((bytes): ContentType | undefined => {
  const text = textOf(bytes);
  if (text === undefined) return undefined;
  return { text, isValid: isValid('datacontenttype', text), isEvent: isEventFormat(text) };
});

/** The meaning of a header's name. */
interface HeaderName {
  readonly role: 'repeated' | 'unique' | 'extension' | 'invalid' | 'content-type' | 'other';
  /** The attribute's name; for other headers their name in lower case. */
  readonly name: string;
  /** Of a known attribute; otherwise -1. */
  readonly index: number;
}

function headerNameOf(header: string): HeaderName {
  if (!header.startsWith(PREFIX)) {
    const role = holdsAttribute(header) ? 'content-type' : 'other';
    return { role, name: header.toLowerCase(), index: -1 };
  }
  const name = header.slice(PREFIX.length);
  if (!isKnownAttribute(name))
    return { role: isAttributeName(name) ? 'extension' : 'invalid', name, index: -1 };
  const role = uniqueAttributes.includes(name) ? 'unique' : 'repeated';
  return { role, name, index: indexOf[name] };
}

const headerNames = new RecentValues((bytes) => headerNameOf(bytes.toString('utf8')));

/** Kafka's length of null is -1. It counts as empty. */
const readLength = (reader: RecordReader): number => Math.max(0, reader.varint());

function readName(reader: RecordReader): HeaderName {
  const length = readLength(reader);
  return headerNames.get(reader.bytes, reader.skip(length), length);
}

/** Keeps the value of a `ce_` header. @returns false if it is invalid */
function keepAttribute(reading: HeaderReading, header: HeaderName, value: ByteRange): boolean {
  const { role, name, index } = header;
  if (role === 'repeated') {
    value.text = repeatedValues[index]!.get(value.buffer, value.start, value.length);
    if (value.text === undefined) return false;
  } else if (role === 'invalid' || !isValidText(name, value)) return false;
  if (role === 'extension') (reading.extensions ??= {})[name] = value;
  else reading.attributes[index] = value;
  return true;
}

function keep(reading: HeaderReading, header: HeaderName, value: ByteRange): void {
  const { role, name } = header;
  if (role === 'content-type') {
    const contentType = contentTypes.get(value.buffer, value.start, value.length);
    if (contentType === undefined) return;
    value.text = contentType.text;
    reading.contentType = contentType;
    reading.dataType = contentType.isValid ? value : undefined;
  } else if (role === 'other') {
    if ((name === 'traceparent' || name === 'tracestate') && value.isUtf8())
      reading[name] = value.toString();
    else if (SCHEMA_HEADERS.has(name)) reading.namesSchema = true;
    const extension = CAUSE_HEADERS.get(name);
    if (extension !== undefined && isValidText(extension, value))
      (reading.cause ??= {})[extension] = value;
  } else if (keepAttribute(reading, header, value) || value.isUtf8()) reading.isBinary = true;
}

const noAttributes: Readonly<StoredAttributes> = knownAttributes.map(() => undefined);

/** @param headers in Kafka's format, and intact */
export function readHeaders(headers: ByteRange): HeaderReading {
  const reading: HeaderReading = {
    attributes: noAttributes.slice(),
    extensions: undefined,
    isBinary: false,
    namesSchema: false,
    contentType: undefined,
    dataType: undefined,
    traceparent: undefined,
    tracestate: undefined,
    cause: undefined,
  };
  const { buffer, start } = headers;
  const reader = new RecordReader(buffer, start);
  for (let count = reader.varint(); count > 0; count -= 1) {
    const name = readName(reader);
    const length = readLength(reader);
    keep(reading, name, headers.part(reader.skip(length) - start, length));
  }
  return reading;
}

/** Whether all headers belong to the event. @param headers in Kafka's format, and intact */
export function hasOnlyAttributes({ buffer, start }: ByteRange): boolean {
  const reader = new RecordReader(buffer, start);
  for (let count = reader.varint(); count > 0; count -= 1) {
    if (readName(reader).role === 'other') return false;
    reader.skip(readLength(reader));
  }
  return true;
}
