/**
 * Millrace's rules for events that no setting can change (CloudEvents 1.0.2). `publish` leaves them
 * to the server, but a committed row would block its key. A test compares them with the server's.
 */
import { requireThat } from '../errors.js';
import { eventInvalid, NOT_TEXT } from '../events.js';
import { isString } from '../options.js';

/** Millrace's limit for a request, less the brackets of a batch. */
const MAX_EVENT_BYTES = 16 * 1024 * 1024 - 2;
const MAX_DELAY_SECONDS = 604_800;

const TOPIC = /^(?!\.\.?$|__|millrace\.)[\w.-]{1,249}$/;
const RESERVED_SOURCE = /^\/(millrace|schedules|sources|sqs)\//;
const RESERVED_EXTENSION =
  /^(deadletter(source|deliveries)|millrace(decode|transform)error|sqsdeduplicationid)$/;
const MEDIA_TYPE =
  /^(?!application\/cloudevents)[\w!#$&^.+'*`|~%-]+\/[\w!#$&^.+'*`|~%-]+(\s*;.*)?$/i;
const JSON_TYPE = /^(application\/|text\/|[^;]+\+)json\s*(;|$)/i;
const DATE_TIME =
  /^(\d{4}-\d\d-\d\d)T([01]\d|2[0-3]):[0-5]\d:([0-5]\d|60)(\.\d+)?(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$/i;

const NAME = String.raw`\w\-.~!$&'()*+,;=%`;
const SCHEME = String.raw`[A-Za-z][A-Za-z\d+.-]*:`;
const AUTHORITY = String.raw`//(?:[${NAME}:]*@)?(?:\[[\dA-Fa-f:.]+\]|[${NAME}]*)(?::\d*)?(?=[/?#]|$)`;
const REST = String.raw`(?:${AUTHORITY}|(?!//))[${NAME}:@/]*(?:\?[${NAME}:@/?]*)?(?:#[${NAME}:@/?]*)?$`;

const isUriAfter = (start: string) => {
  const pattern = new RegExp(`^${start}${REST}`);
  return (text: string) => text !== '' && !/%(?![\da-f]{2})/i.test(text) && pattern.test(text);
};

/** Whether the text is a time with its zone (RFC 3339). */
export const isDateTime = (text: string): boolean => {
  const day = DATE_TIME.exec(text)?.[1];
  // February 30 would become a day in March.
  return day !== undefined && new Date(day).toJSON()?.startsWith(day) === true;
};

/** An attribute with a fraction must be text. */
const isDelay = (value: unknown): boolean =>
  (isString(value) || Number.isInteger(value)) &&
  /^\d+(\.\d+)?$/.test(String(value)) &&
  Number(value) <= MAX_DELAY_SECONDS;

type Rule = readonly [description: string, holds: (text: string) => boolean];

const notEmpty: Rule = ['a non-empty string', (text) => text !== ''];

const textRules = new Map<string, Rule>([
  ...['id', 'type', 'subject', 'partitionkey', 'tenant'].map((name) => [name, notEmpty] as const),
  ['source', ['a URI-reference, such as /shop', isUriAfter(`(?:${SCHEME}|(?![^/?#]*:))`)]],
  ['dataschema', ['an absolute URI', isUriAfter(SCHEME)]],
  ['time', ['a Date or an RFC 3339 date-time', isDateTime]],
  ['datacontenttype', ['the media type of the data', (text) => MEDIA_TYPE.test(text)]],
]);

/** @returns the rule that the value breaks */
const brokenRule = (name: string, value: unknown): string | undefined => {
  if (RESERVED_EXTENSION.test(name)) return 'omitted, because only Millrace may set it';
  if (name === 'source' && isString(value) && RESERVED_SOURCE.test(value))
    return `your own, because only Millrace may set "${value}"`;
  if (name === 'delayseconds')
    return isDelay(value) ? undefined : `a number of seconds from 0 to ${MAX_DELAY_SECONDS}`;
  const [description, holds] = textRules.get(name) ?? [];
  if (!isString(value)) {
    const fits = typeof value === 'boolean' || (typeof value === 'number' && value === (value | 0));
    return description ?? (fits ? undefined : 'a string, a boolean or a 32-bit integer');
  }
  if (NOT_TEXT.test(value)) return 'text without control characters';
  return holds?.(value) === false ? description : undefined;
};

const checkData = ({ datacontenttype: type, data, data_base64 }: Record<string, unknown>): void => {
  if (!isString(type)) return;
  if (!JSON_TYPE.test(type)) {
    if (data === undefined || isString(data)) return;
    throw eventInvalid(`"data" of type ${type} must be a string or bytes`);
  }
  if (!isString(data_base64)) return;
  const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    JSON.parse(utf8.decode(Buffer.from(data_base64, 'base64')));
  } catch (error) {
    throw eventInvalid(`"data" of type ${type} must be JSON in UTF-8`, error);
  }
};

/**
 * Refuses an event that no Millrace can take.
 * @param json the result of `encodeEvent`
 * @param extensions as the caller gave them
 * @throws MillraceError CLIENT.EVENT_INVALID, CLIENT.ARGUMENT_INVALID
 */
export const checkEvent = (topic: string, json: string, extensions?: object): void => {
  requireThat(isString(topic) && TOPIC.test(topic), `No topic can be named "${topic}".`);
  if (Buffer.byteLength(json) > MAX_EVENT_BYTES) throw eventInvalid('it is larger than 16 MiB');
  for (const [name, value] of Object.entries(extensions ?? {})) {
    if (value !== undefined && (!/^[a-z\d]+$/.test(name) || name === 'data'))
      throw eventInvalid(`"${name}" is no extension name. Use only lower-case a-z and 0-9`);
  }
  const event = JSON.parse(json) as Record<string, unknown>;
  const { data: _data, data_base64: _bytes, ...attributes } = event;
  for (const [name, value] of Object.entries(attributes)) {
    const rule = value === null ? undefined : brokenRule(name, value);
    if (rule) throw eventInvalid(`"${name === 'partitionkey' ? 'key' : name}" must be ${rule}`);
  }
  checkData(event);
};
