import { HIDDEN_VALUE } from '#model/subscriptions/webhook-settings.js';
import { WebhookHeadersInvalid } from './webhook.errors.js';

/** Limits of one webhook's extra headers: their number, and their bytes in total. */
export const MAX_HEADERS = 32;
export const MAX_HEADER_BYTES = 8_192;

/** A field name (RFC 9110, section 5.1). */
const NAME = /^[!#$%&'*+.^_`|~0-9a-z-]{1,128}$/i;
/** A field value of visible ASCII, with blanks only inside (section 5.5). */
const VALUE = /^[\x21-\x7e](?:[\t\x20-\x7e]*[\x21-\x7e])?$/;

/** Headers of the message or the connection, which the HTTP client sets. */
const RESERVED: ReadonlySet<string> = new Set([
  'accept-encoding',
  'connection',
  'content-encoding',
  'content-length',
  'content-type',
  'expect',
  'host',
  'keep-alive',
  'te',
  'traceparent',
  'tracestate',
  'trailer',
  'transfer-encoding',
  'upgrade',
  'user-agent',
]);
/** Headers of the signature, of CloudEvents' binary mode, and of proxies. */
const RESERVED_PREFIXES = ['webhook-', 'ce-', 'proxy-'] as const;

const isReserved = (name: string): boolean =>
  RESERVED.has(name) || RESERVED_PREFIXES.some((prefix) => name.startsWith(prefix));

/**
 * Checks the name of an extra header: HTTP must allow it, and Millrace must not set it itself.
 * @returns the name in lower case
 * @throws WebhookHeadersInvalid
 */
export function requireHeaderName(name: string): string {
  if (!NAME.test(name)) throw new WebhookHeadersInvalid(`${name} is not a header name.`, name);
  const lower = name.toLowerCase();
  if (isReserved(lower))
    throw new WebhookHeadersInvalid(`Millrace sets the header ${name} itself. Remove it.`, name);
  return lower;
}

function requireHeader(name: string, value: unknown): readonly [string, string] {
  const lower = requireHeaderName(name);
  if (typeof value !== 'string' || !VALUE.test(value))
    throw new WebhookHeadersInvalid(
      `The header ${name} must have a value of visible ASCII characters, with blanks only inside.`,
      name,
    );
  return [lower, value];
}

/** Converts header names to lower case, because HTTP ignores their case. */
export const lowerCaseNames = <Value>(
  headers: Readonly<Record<string, Value>>,
): Readonly<Record<string, Value>> =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));

/**
 * Checks the extra headers of a webhook's requests.
 * @returns them by lower-case name
 * @throws WebhookHeadersInvalid for invalid names and values, headers that Millrace sets itself,
 * duplicates, and too many headers
 */
export function requireHeaders(
  headers: Readonly<Record<string, unknown>>,
): Readonly<Record<string, string>> {
  const pairs = Object.entries(headers).map(([name, value]) => requireHeader(name, value));
  const checked = new Map(pairs);
  if (checked.size < pairs.length)
    throw new WebhookHeadersInvalid('A header appears twice, in upper and in lower case.');
  const bytes = pairs.reduce((sum, [name, value]) => sum + name.length + value.length, 0);
  if (pairs.length > MAX_HEADERS || bytes > MAX_HEADER_BYTES)
    throw new WebhookHeadersInvalid(
      `A webhook may have at most ${MAX_HEADERS} headers with ${MAX_HEADER_BYTES} bytes in total.`,
    );
  return Object.fromEntries(checked);
}

/** The headers as responses show them. */
export const hideValues = (
  headers: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.keys(headers).map((name) => [name, HIDDEN_VALUE]));

/**
 * Replaces each hidden value by the stored one, so a caller can send back a definition that it read.
 * @param stored the values that the caller may keep, by lower-case name
 * @throws WebhookHeadersInvalid if a hidden value is not among them
 */
export function restoreValues(
  headers: Readonly<Record<string, string>>,
  stored: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const restore = ([name, value]: [string, string]): [string, string] => {
    if (value !== HIDDEN_VALUE) return [name, value];
    if (Object.hasOwn(stored, name)) return [name, stored[name]!];
    throw new WebhookHeadersInvalid(
      `Give the value of the header ${name}, or remove it. Millrace sends a stored value only to the same URL, with the same ca.`,
      name,
    );
  };
  return requireHeaders(Object.fromEntries(Object.entries(headers).map(restore)));
}
