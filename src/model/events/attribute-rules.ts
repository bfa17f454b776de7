import { isTimestamp } from '#lib/time/timestamp.js';
import {
  hasUriCharacters,
  isInteger,
  isPlainText,
  isUri,
  isUriReference,
} from './attribute-values.js';
import { isEventFormat } from './content-type.js';
import {
  AttributeInvalid,
  AttributeNameInvalid,
  SpecversionUnsupported,
  type EventError,
} from './event.errors.js';

const mediaType = /^[\w!#$&^.+'*`|~%-]+\/[\w!#$&^.+'*`|~%-]+(?:\s*;.*)?$/;

/** Excludes CloudEvents' own types: with one, readers would take the payload for the event. */
const isPayloadType = (text: string): boolean =>
  text === 'application/json' || (mediaType.test(text) && !isEventFormat(text));

const invalid = (name: string, rule: string): EventError =>
  new AttributeInvalid(`Attribute "${name}" must be ${rule}.`, { attribute: name });

interface TextRule {
  readonly ok: (text: string) => boolean;
  readonly rule: string;
  /** A looser rule for events in a topic, which any producer may have written. */
  readonly readable?: (text: string) => boolean;
}

const anyText: TextRule = { ok: () => true, rule: '' };

/** Attributes that must be non-empty strings, with the additional rule of each. */
const textRules: ReadonlyMap<string, TextRule> = new Map([
  ['id', anyText],
  [
    'source',
    { ok: isUriReference, rule: 'a URI-reference (RFC 3986)', readable: hasUriCharacters },
  ],
  ['type', anyText],
  ['subject', anyText],
  ['time', { ok: isTimestamp, rule: 'a date-time as in RFC 3339' }],
  [
    'datacontenttype',
    { ok: isPayloadType, rule: 'a media type (RFC 2046) other than application/cloudevents' },
  ],
  ['dataschema', { ok: isUri, rule: 'an absolute URI (RFC 3986)', readable: hasUriCharacters }],
  ['partitionkey', anyText],
  ['tenant', anyText],
]);

const stringFault = (name: string, value: string, isRead: boolean): EventError | undefined => {
  if (!isPlainText(value)) return invalid(name, 'text without control characters');
  const rule = textRules.get(name);
  if (rule === undefined) return undefined;
  if (value === '') return invalid(name, 'a non-empty string');
  const isOk = (isRead ? rule.readable : undefined) ?? rule.ok;
  return isOk(value) ? undefined : invalid(name, rule.rule);
};

const isNameCharacter = (code: number): boolean =>
  (code >= 0x61 && code <= 0x7a) || (code >= 0x30 && code <= 0x39);

/** Whether CloudEvents allows a name: lower-case letters and digits, but not `data`. */
export const isAttributeName = (name: string): boolean => {
  if (name === '' || name === 'data') return false;
  for (let index = 0; index < name.length; index += 1)
    if (!isNameCharacter(name.charCodeAt(index))) return false;
  return true;
};

/** For a name that asks for a later time. As an extension, it would publish the event at once. */
export const laterAdvice = (name: string): string | undefined =>
  /^(publish_?at|delay_?seconds)$/i.test(name)
    ? "To publish later, send the event to /v1/topics/{topic}/scheduled-events, with publishAt or delaySeconds in the query. An event's own delaySeconds delays only queues."
    : undefined;

const nameAdvice = (lower: string): string =>
  laterAdvice(lower) ??
  (isAttributeName(lower)
    ? `Write it in lower case: "${lower}".`
    : 'Use only a-z and 0-9; "data" is reserved.');

/**
 * Checks an attribute against CloudEvents 1.0. Returns the error, or undefined if it is valid.
 * @param isRead the attribute comes from a topic; the rule for URIs is looser there
 */
export const attributeFault = (
  name: string,
  value: unknown,
  isRead = false,
): EventError | undefined => {
  if (!isAttributeName(name))
    return new AttributeNameInvalid(
      `"${name}" is not a valid attribute name. ${nameAdvice(name.toLowerCase())}`,
      { attribute: name },
    );
  if (name === 'specversion')
    return value === '1.0'
      ? undefined
      : new SpecversionUnsupported('Only specversion "1.0" is supported.', { specversion: value });
  if (typeof value === 'string') return stringFault(name, value, isRead);
  if (textRules.has(name)) return invalid(name, 'a string');
  const fits = typeof value === 'boolean' || (typeof value === 'number' && isInteger(value));
  return fits ? undefined : invalid(name, 'a string, a boolean or a 32-bit integer');
};
