import { isUtf8 } from 'node:buffer';
import { checkJson } from '#lib/json/json-check.js';
import { contentClassOf } from '../content-type.js';
import { EventData } from '../event-data.js';
import { InvalidUtf8, MalformedJson } from '../event.errors.js';

const excerpt = (error: unknown): string =>
  error instanceof SyntaxError ? error.message.slice(0, 200) : 'Parsing failed.';

/** @throws InvalidUtf8 */
export const requireUtf8 = (bytes: Buffer, what: string): void => {
  if (!isUtf8(bytes)) throw new InvalidUtf8(`${what} is not valid UTF-8.`);
};

/**
 * Parses a body as JSON text (RFC 8259: UTF-8, no byte order mark).
 * @param what the subject of error messages: "The body", "The data"
 * @throws InvalidUtf8, MalformedJson
 */
export const parseJsonBytes = (bytes: Buffer, what: string): unknown => {
  requireUtf8(bytes, what);
  try {
    return JSON.parse(bytes.toString('utf8')) as unknown;
  } catch (error) {
    throw new MalformedJson(`${what} is not valid JSON: ${excerpt(error)}`);
  }
};

/**
 * Proves that a body is JSON. Only an invalid one is parsed, for the parser's description.
 * @throws InvalidUtf8, MalformedJson
 */
export const requireJson = (bytes: Buffer, what: string): void => {
  if (checkJson(bytes) === 'invalid') parseJsonBytes(bytes, what);
};

/**
 * A publisher's payload. With a JSON content type, it must be valid JSON.
 * @throws InvalidUtf8, MalformedJson
 */
export const sentData = (bytes: Buffer, contentType: string | undefined): EventData => {
  if (contentClassOf(contentType) !== 'json') return EventData.received(bytes, contentType);
  requireJson(bytes, 'The data');
  return EventData.provedJson(bytes);
};
