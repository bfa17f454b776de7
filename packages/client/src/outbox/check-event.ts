/**
 * Millrace's rules for events that no setting can change (CloudEvents 1.0.2). `publish` leaves them
 * to the server, but a committed row would block its key. A test compares them with the server's.
 */
import { requireThat } from '../errors.js';
import { eventInvalid, NOT_TEXT } from '../events/events.js';
import { isInt32 } from '../events/job-options.js';
import { byteLength } from '../runtime.js';

/** Millrace's limit for a request, less the brackets of a batch. */
const MAX_EVENT_BYTES = 16 * 1024 * 1024 - 2;
const MAX_DELAY_SECONDS = 604_800;
const USE_SCHEDULE = 'To wait longer, call schedule()';

const TOPIC = /^(?!\.\.?$|__|millrace\.)[\w.-]{1,249}$/;
const RESERVED_SOURCE = /^\/(?:millrace|schedules|sources|sqs)\//;
const RESERVED_EXTENSION =
  /^(?:deadletter(?:source|deliveries)|millrace(?:decode|transform)error|sqsdeduplicationid)$/;
const MEDIA_TYPE =
  /^(?!application\/cloudevents)[\w!#$&^.+'*`|~%-]+\/[\w!#$&^.+'*`|~%-]+(?:\s*;.*)?$/i;
const JSON_TYPE = /^(?:application\/json|text\/json|[^;]+\+json)\s*(?:;|$)/i;
const DATE_TIME =
  /^(\d{4}-\d\d-\d\d)T(?:[01]\d|2[0-3]):[0-5]\d:(?:[0-5]\d|60)(?:\.\d+)?(?:Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/i;

const NAME = String.raw`\w\-.~!$&'()*+,;=%`;
const SCHEME = String.raw`[A-Za-z][A-Za-z\d+.-]*:`;
const AUTHORITY = String.raw`//(?:[${NAME}:]*@)?(?:\[[\dA-Fa-f:.]+\]|[${NAME}]*)(?::\d*)?(?=[/?#]|$)`;
const REST = String.raw`(?:${AUTHORITY}|(?!//))[${NAME}:@/]*(?:\?[${NAME}:@/?]*)?(?:#[${NAME}:@/?]*)?$`;

function isUriAfter(start: string) {
  const pattern = new RegExp(`^${start}${REST}`);
  return (text: string) => text !== '' && !/%(?![\da-f]{2})/i.test(text) && pattern.test(text);
}

/** Whether the text is a time with its zone (RFC 3339). */
export function isDateTime(text: string): boolean {
  const day = DATE_TIME.exec(text)?.[1];
  // February 30 would become a day in March.
  return day !== undefined && new Date(day).toJSON()?.startsWith(day) === true;
}

const isDelay = (text: string): boolean =>
  /^-?\d+(?:\.\d+)?$/.test(text) && Number(text) <= MAX_DELAY_SECONDS;

const isRunAt = (text: string): boolean =>
  isDateTime(text) && Date.parse(text) <= Date.now() + MAX_DELAY_SECONDS * 1000;

const isMaxAttempts = (text: string): boolean => /^[1-9]\d*$/.test(text) && Number(text) <= 1000;

const isBackoff = (text: string): boolean =>
  /^[\d.]+(?:,[\d.]+){0,31}$/.test(text) && text.split(',').every(isDelay);

type Rule = readonly [description: string, holds: (text: string) => boolean];

const notEmpty: Rule = ['a non-empty string', (text) => text !== ''];

const RULES = new Map<string, Rule>([
  ['id', notEmpty],
  ['type', notEmpty],
  ['subject', notEmpty],
  ['partitionkey', notEmpty],
  ['tenant', notEmpty],
  ['source', ['a URI-reference, such as /shop', isUriAfter(`(?:${SCHEME}|(?![^/?#]*:))`)]],
  ['dataschema', ['an absolute URI', isUriAfter(SCHEME)]],
  ['time', ['a Date, or a date-time as in RFC 3339', isDateTime]],
  ['datacontenttype', ['the media type of the data', (text) => MEDIA_TYPE.test(text)]],
  ['delayseconds', [`a number of seconds up to ${MAX_DELAY_SECONDS}. ${USE_SCHEDULE}`, isDelay]],
  ['runat', [`a time within 7 days. ${USE_SCHEDULE}`, isRunAt]],
  ['maxattempts', ['a whole number from 1 to 1000', isMaxAttempts]],
  [
    'backoffseconds',
    [`up to 32 numbers of seconds, each from 0 to ${MAX_DELAY_SECONDS}`, isBackoff],
  ],
]);

/** Of the attributes with a rule, only these may be numbers. */
const NUMERIC = new Set(['delayseconds', 'maxattempts', 'backoffseconds']);

/** @returns the rule that the value breaks */
function brokenRule(name: string, given: unknown): string | undefined {
  if (RESERVED_EXTENSION.test(name)) return 'omitted, because only Millrace may set it';
  if (name === 'source' && RESERVED_SOURCE.test(String(given)))
    return `your own, because only Millrace may set "${given}"`;
  const [description, holds] = RULES.get(name) ?? [];
  const value = NUMERIC.has(name) ? String(given) : given;
  if (typeof value !== 'string') {
    const fits = typeof value === 'boolean' || (typeof value === 'number' && isInt32(value));
    return description ?? (fits ? undefined : 'a string, a boolean or a 32-bit integer');
  }
  if (NOT_TEXT.test(value)) return 'text without control characters';
  return holds?.(value) === false ? description : undefined;
}

function checkData({ datacontenttype: type, data, data_base64 }: Record<string, unknown>): void {
  if (typeof type !== 'string') return;
  if (!JSON_TYPE.test(type)) {
    if (data === undefined || typeof data === 'string') return;
    throw eventInvalid(`"data" of type ${type} must be a string or bytes`);
  }
  if (typeof data_base64 !== 'string') return;
  const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  try {
    JSON.parse(utf8.decode(Buffer.from(data_base64, 'base64')));
  } catch (error) {
    throw eventInvalid(`"data" of type ${type} must be JSON in UTF-8`, error);
  }
}

/**
 * Refuses an event that no Millrace can take.
 * @param json the result of `encodeEvent`
 * @throws MillraceError CLIENT.EVENT_INVALID, CLIENT.ARGUMENT_INVALID
 */
export function checkEvent(topic: string, json: string): void {
  requireThat(typeof topic === 'string' && TOPIC.test(topic), `No topic can be named "${topic}".`);
  if (byteLength(json) > MAX_EVENT_BYTES) throw eventInvalid('it is larger than 16 MiB');
  const event = JSON.parse(json) as Record<string, unknown>;
  const { data: _data, data_base64: _bytes, ...attributes } = event;
  for (const [name, value] of Object.entries(attributes)) {
    const rule = value === null ? undefined : brokenRule(name, value);
    if (rule) throw eventInvalid(`"${name === 'partitionkey' ? 'key' : name}" must be ${rule}`);
  }
  if (event['runat'] && event['delayseconds'] != null)
    throw eventInvalid('it has both "runAt" and "delaySeconds". Set only one');
  checkData(event);
}
