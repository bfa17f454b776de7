import { MillraceError } from '../errors.js';
import { exactReplacer } from '../json.js';
import { byteLength } from '../runtime.js';

/** An entry of an ack's `results`, as JSON. */
export type ResultEntry = string;

/** The error for a handler's return value or progress that Millrace does not store. */
export const valueDropped = (reason: string): MillraceError =>
  new MillraceError('CLIENT.VALUE_DROPPED', reason);

/**
 * The entry to send instead of a return value. It tells whoever reads the result why it is missing.
 */
export const errorEntry = (error: unknown): ResultEntry =>
  JSON.stringify({ error: `The worker cannot send the result: ${error}`.slice(0, 500) });

/**
 * Serializes a handler's return value or progress as JSON. For a huge object it stops early.
 * @throws if the value is too large, is not JSON, or would make Millrace refuse the whole request
 */
export function jsonOf(value: unknown, maxBytes: number): string {
  let members = 0;
  const exact = exactReplacer();
  const tooLarge = () => new RangeError(`It has more than ${maxBytes} bytes of JSON.`);
  const json: string | undefined = JSON.stringify(value, function replace(key, member) {
    if (++members > maxBytes) throw tooLarge();
    if (key === '__proto__' || (key === 'constructor' && member?.prototype !== undefined))
      throw new TypeError(`It has the key ${key}.`);
    return exact.call(this, key, member);
  });
  if (json === undefined) throw new TypeError('It is not JSON.');
  if (byteLength(json) > maxBytes) throw tooLarge();
  return json;
}

/**
 * The entry for a handler's return value. A value that cannot be sent becomes an error entry,
 * because it must not fail a job whose work is done.
 */
export function entryOf(value: unknown, maxBytes: number): ResultEntry {
  try {
    return `{"value":${jsonOf(value, maxBytes)}}`;
  } catch (error) {
    return errorEntry(error);
  }
}
