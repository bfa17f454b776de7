import { errorClass } from '#lib/errors/millrace-error.js';

/** An invalid field; `path` uses dots and indexes. */
export interface FieldFault {
  readonly path: string;
  readonly message: string;
}

/**
 * The request is not valid HTTP/1.1. Millrace closes the connection.
 * @remedy Use an HTTP library.
 */
export class MalformedHttp extends errorClass('REQUEST.MALFORMED_HTTP', 'invalid') {}

/**
 * The headers are larger than 16 KiB.
 * @remedy Send fewer or shorter headers.
 * @status 431
 */
export class HeadersTooLarge extends errorClass('REQUEST.HEADERS_TOO_LARGE', 'too-large') {}

/**
 * The URL has an invalid escape sequence, one that is not UTF-8, a NUL, or a part that is too long.
 * @remedy Encode it with `encodeURIComponent`.
 */
export class MalformedUrl extends errorClass('REQUEST.MALFORMED_URL', 'invalid') {}

/**
 * The request did not arrive in time. Millrace closes the connection.
 * @remedy Send it faster, or in smaller parts.
 */
export class RequestTimedOutArriving extends errorClass('REQUEST.TIMED_OUT', 'timeout') {}

/**
 * The connection ended during the request, or the body's length differs from its Content-Length.
 * @remedy Send the whole body.
 */
export class BodyIncomplete extends errorClass('REQUEST.BODY_INCOMPLETE', 'invalid') {}

/** The body is not JSON. */
export class BodyNotJson extends errorClass('REQUEST.MALFORMED_JSON', 'invalid') {}

/** The body's bytes are not UTF-8. */
export class BodyNotUtf8 extends errorClass('REQUEST.INVALID_UTF8', 'invalid') {}

/**
 * The body has a key `__proto__` or `constructor.prototype`.
 * @remedy Rename it. Events may have such keys.
 * @privateRemarks Such a key could change objects of the server.
 */
export class ForbiddenKey extends errorClass('REQUEST.FORBIDDEN_KEY', 'invalid') {}

/** The route does not support the body's content type. */
export class UnsupportedContentType extends errorClass(
  'REQUEST.UNSUPPORTED_CONTENT_TYPE',
  'unsupported-media-type',
) {}

/**
 * The body is compressed (`Content-Encoding`), which Millrace does not support.
 * @remedy Send it uncompressed.
 */
export class UnsupportedContentEncoding extends errorClass(
  'REQUEST.UNSUPPORTED_CONTENT_ENCODING',
  'unsupported-media-type',
) {}

/**
 * The body is larger than the route allows.
 * @remedy Send less at a time.
 */
export class RequestTooLarge extends errorClass('REQUEST.TOO_LARGE', 'too-large') {}

/**
 * The large request bodies of the key or its tenant have used up their
 * [share](docs/reference/limits.md) of the memory. Bodies up to 16 KiB are not affected.
 * @remedy Send again after `Retry-After`, or less at a time.
 */
export class TooManyBodies extends errorClass('REQUEST.TOO_MANY_BODIES', 'overloaded') {}

/**
 * This process has no route with this path.
 * @remedy See `/openapi.json`; another process may run the module (`MILLRACE_MODULES`).
 */
export class RouteNotFound extends errorClass('REQUEST.ROUTE_NOT_FOUND', 'not-found') {
  constructor() {
    super(
      'No route has this path. /openapi.json lists the routes of the modules that this process runs (MILLRACE_MODULES).',
    );
  }
}

/**
 * A browser sent a preflight for a page whose origin is not allowed.
 * @remedy Add the origin to `MILLRACE_HTTP_ALLOW_ORIGINS`.
 */
export class OriginForbidden extends errorClass('REQUEST.ORIGIN_FORBIDDEN', 'forbidden') {
  constructor() {
    super('Pages of this origin may not use the API. Add it to MILLRACE_HTTP_ALLOW_ORIGINS.');
  }
}

/**
 * The path exists, but does not support this method; `Allow` lists the methods that it supports.
 * @remedy Use one of these.
 */
export class MethodNotAllowed extends errorClass(
  'REQUEST.METHOD_NOT_ALLOWED',
  'method-not-allowed',
) {
  /** @param allow the methods that the path has */
  constructor(readonly allow: readonly string[]) {
    super(`This path supports only ${allow.join(', ')}.`, { allow });
  }
}

/** Retry settings that sit one level too high, or have BullMQ's names. */
const MISPLACED_RETRY =
  /^(queue|webhook)\.(maxAttempts|attempts|backoff(Seconds)?|defaultJobOptions)$/;

/** The request has an unknown body field or query parameter. */
export class UnknownField extends errorClass('REQUEST.UNKNOWN_FIELD', 'invalid') {
  constructor(fields: readonly string[]) {
    const noun = fields.length === 1 ? 'field' : 'fields';
    const hint = fields.some((field) => MISPLACED_RETRY.test(field))
      ? ' To configure retries, use retry.maxAttempts and retry.backoffSeconds.'
      : '';
    super(`Unknown ${noun}: ${fields.join(', ')}.${hint}`, { fields });
  }
}

/**
 * Some fields or query parameters are not valid; `detail` says which. If the body has `errors`, it
 * lists each with its `path` and `message`.
 * @remedy Correct them.
 */
export class RequestInvalid extends errorClass('REQUEST.INVALID', 'invalid') {
  constructor(message: string, errors: readonly FieldFault[] = []) {
    super(message, errors.length > 0 ? { errors } : {});
  }
}

/** One field of the request breaks a rule. */
export class FieldInvalid extends RequestInvalid {
  constructor(path: string, message: string) {
    super(message, [{ path, message }]);
  }
}

/**
 * The process is shutting down: it accepts no new requests, ends its streams and sends no more
 * webhooks.
 * @remedy Send again, to another instance or after the restart. Resume a stream with the last event
 * id.
 */
export class ShuttingDown extends errorClass('REQUEST.SHUTTING_DOWN', 'unavailable') {
  constructor() {
    super('This process is shutting down. Try again.');
  }
}

/**
 * The text is not a cursor, or it comes from another list, topic or subscription.
 * @remedy Use a cursor from this list or stream, or start without one.
 */
export class CursorInvalid extends errorClass('REQUEST.CURSOR_INVALID', 'invalid') {
  constructor(message = 'This is not a cursor, or it belongs to another list or stream.') {
    super(message);
  }
}

/**
 * A bug in Millrace. The response contains no internal details; the log has them under `requestId`.
 * @remedy Report it with the log entry.
 */
export class UnexpectedFailure extends errorClass('INTERNAL.UNEXPECTED', 'internal') {
  constructor() {
    super('An unexpected error occurred.');
  }
}
