import type { ErrorKind } from '#lib/errors/millrace-error.js';
import { visibleError } from '#lib/http/problem.js';
import { jsonOf } from '#lib/json/json-object.js';
import type { ErrorOnWire } from '../transport.errors.js';

/** An error as the other side may see it. Unexpected ones reveal no internal details. */
export function toErrorOnWire(error: unknown): ErrorOnWire {
  const { code, kind, message, details } = visibleError(error);
  return { code, kind, message, details };
}

const isText = (value: unknown): value is string => typeof value === 'string';

const foreignKind: ErrorKind = 'internal';

/** Reads an error from a reply's header. The text of a foreign service becomes the message. */
export function parseErrorOnWire(text: string): ErrorOnWire {
  const { code, kind, message, details } = (jsonOf(text) ?? {}) as Partial<ErrorOnWire>;
  return isText(code) && isText(kind) && isText(message)
    ? { code, kind, message, details: details ?? {} }
    : { code: 'INTERNAL.UNEXPECTED', kind: foreignKind, message: text, details: {} };
}
