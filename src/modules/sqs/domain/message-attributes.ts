/**
 * The attributes of a message: their rules, size and MD5 sum, and their form in an event.
 * https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-message-metadata.html
 */
import { createHash } from 'node:crypto';

import { objectIn } from './json-object.js';
import type { AttributeValue } from './requests.js';
import { invalid, orRefusal, SqsError } from './sqs.errors.js';

/** Attributes by their names. */
export type MessageAttributes = Readonly<Record<string, AttributeValue>>;

/** The attribute that marks a body as the base64 of the event's payload. */
export const TRANSFER_ENCODING = 'content-transfer-encoding';

/** The attributes of an event that a message shows with the prefix `ce-`, apart from its tenant. */
export const SHOWN_OF_EVENT = ['id', 'scheduledid', 'source', 'type', 'subject', 'datacontenttype'];

/** Millrace adds these to a received message. They do not count, so a worker can send it on. */
const ADDED: ReadonlySet<string> = new Set([
  TRANSFER_ENCODING,
  'ce-tenant',
  ...SHOWN_OF_EVENT.map((name) => `ce-${name}`),
]);
/** For each added attribute. Its further bytes count, so a message stays bounded. */
const UNCOUNTED_BYTES = 1_024;
const MAX_ATTRIBUTES = 10;
/** SQS documents only ASCII, but accepts other letters. */
const NAME = /^(?!aws\.|amazon\.)[\p{L}\d_-]+(\.[\p{L}\d_-]+)*$/iu;
const TYPE = /^(String|Number|Binary)(\.|$)/;
const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;
const NOT_IN_XML = /[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;

/** Whether SQS allows all characters of a text. */
export const hasValidCharacters = (text: string): boolean => !NOT_IN_XML.test(text);

function checkAttribute(name: string, given: unknown): AttributeValue {
  const refuse = (fault: string) =>
    invalid(`Message (user) attribute '${name.slice(0, 256)}' ${fault}.`);
  if (name.length > 256 || !NAME.test(name))
    throw refuse(
      'has an invalid name. Use up to 256 letters, digits, hyphens, underscores and single inner periods, without the prefix AWS. or Amazon',
    );
  const { DataType, StringValue, BinaryValue } = (given ?? {}) as Record<string, unknown>;
  if (typeof DataType !== 'string' || DataType.length > 256 || !TYPE.test(DataType))
    throw refuse('must have a type that begins with Binary, Number or String');
  const [type] = DataType.split('.');
  const value = type === 'Binary' ? BinaryValue : StringValue;
  if (typeof value !== 'string' || value === '')
    throw refuse(`must contain a non-empty value of type '${type}'`);
  if (!hasValidCharacters(DataType) || !hasValidCharacters(value))
    throw refuse('contains invalid characters');
  if (type === 'Number' && !NUMBER.test(value)) throw refuse('must contain a number');
  if (type !== 'Binary') return { DataType, StringValue: value };
  if (Buffer.from(value, 'base64').toString('base64') !== value)
    throw refuse('must contain base64');
  return { DataType, BinaryValue: value };
}

/** @returns the attributes without other members; undefined: there are none @throws SqsError */
export function checkMessageAttributes(
  given: Readonly<Record<string, unknown>> = {},
): MessageAttributes | undefined {
  const entries = Object.entries(given);
  if (entries.length === 0) return undefined;
  const count = entries.filter(([name]) => !ADDED.has(name)).length;
  if (count > MAX_ATTRIBUTES)
    throw invalid(
      `Number of message attributes [${count}] exceeds the allowed maximum [${MAX_ATTRIBUTES}].`,
    );
  return Object.fromEntries(entries.map(([name, value]) => [name, checkAttribute(name, value)]));
}

/** The text of an attribute that Millrace reads. @throws SqsError if it is binary */
export function textIn(
  attributes: MessageAttributes | undefined,
  name: string,
): string | undefined {
  const value = attributes?.[name];
  if (value?.BinaryValue !== undefined)
    throw invalid(`The message attribute ${name} must be a String.`);
  return value?.StringValue;
}

/** The bytes that attributes add to a message's size. */
export function sizeOfAttributes(attributes: MessageAttributes = {}): number {
  let bytes = 0;
  for (const [name, { DataType = '', StringValue = '', BinaryValue = '' }] of Object.entries(
    attributes,
  )) {
    const own =
      Buffer.byteLength(name + DataType + StringValue) + Buffer.byteLength(BinaryValue, 'base64');
    bytes += ADDED.has(name) ? Math.max(0, own - UNCOUNTED_BYTES) : own;
  }
  return bytes;
}

/** The MD5 sum of checked attributes, in hex. */
export function md5OfAttributes(attributes: MessageAttributes): string {
  const md5 = createHash('md5');
  const length = Buffer.alloc(4);
  const add = (bytes: Buffer): void => {
    length.writeUInt32BE(bytes.length);
    md5.update(length).update(bytes);
  };
  for (const name of Object.keys(attributes).sort()) {
    const { DataType, StringValue, BinaryValue } = attributes[name]!;
    add(Buffer.from(name));
    add(Buffer.from(DataType!));
    md5.update(Buffer.of(BinaryValue === undefined ? 1 : 2));
    add(BinaryValue === undefined ? Buffer.from(StringValue!) : Buffer.from(BinaryValue, 'base64'));
  }
  return md5.digest('hex');
}

const escapeUnit = (unit: string): string =>
  `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** Attributes as JSON, without the characters that CloudEvents forbids in an extension. */
export const encodeAttributes = (attributes: MessageAttributes): string =>
  JSON.stringify(attributes).replaceAll(/[\p{Cc}\p{Noncharacter_Code_Point}]/gu, (character) =>
    character.split('').map(escapeUnit).join(''),
  );

/**
 * The reverse of `encodeAttributes`; undefined: the text has no valid attributes. Any publisher can
 * write the extension, and a client would drop a whole response for one malformed attribute.
 */
export function decodeAttributes(text: string | undefined): MessageAttributes | undefined {
  const attributes = orRefusal(() => checkMessageAttributes(objectIn(text)));
  return attributes instanceof SqsError ? undefined : attributes;
}

/** The attributes that a receive asks for: by name, by `prefix.*` or all. Undefined: none. */
export function selectMessageAttributes(
  attributes: MessageAttributes,
  patterns: readonly string[],
): MessageAttributes | undefined {
  const selected = Object.entries(attributes).filter(([name]) =>
    patterns.some((pattern) =>
      pattern.endsWith('.*')
        ? name.startsWith(pattern.slice(0, -2))
        : pattern === 'All' || pattern === '*' || pattern === name,
    ),
  );
  return selected.length > 0 ? Object.fromEntries(selected) : undefined;
}
