import { errorClass } from '#common/errors/millrace-error.js';

/** An invalid field; `path` uses dots and indexes. */
export interface FieldFault {
  readonly path: string;
  readonly message: string;
}

/** The request is not valid HTTP. */
export class MalformedHttp extends errorClass('REQUEST.MALFORMED_HTTP', 'invalid') {}

/** The headers exceed the size limit. The status is 431. */
export class HeadersTooLarge extends errorClass('REQUEST.HEADERS_TOO_LARGE', 'too-large') {}

/** The URL cannot be decoded. */
export class MalformedUrl extends errorClass('REQUEST.MALFORMED_URL', 'invalid') {}

/** The request did not arrive in time. The server closes the connection. */
export class RequestTimedOutArriving extends errorClass('REQUEST.TIMED_OUT', 'timeout') {}

/** The body ended early, or its length differs from Content-Length. */
export class BodyIncomplete extends errorClass('REQUEST.BODY_INCOMPLETE', 'invalid') {}

/** The body is not JSON. */
export class BodyNotJson extends errorClass('REQUEST.MALFORMED_JSON', 'invalid') {}

/** The body's bytes are not UTF-8. */
export class BodyNotUtf8 extends errorClass('REQUEST.INVALID_UTF8', 'invalid') {}

/** The body contains a key such as `__proto__`, which could change objects of the server. */
export class ForbiddenKey extends errorClass('REQUEST.FORBIDDEN_KEY', 'invalid') {}

/** The route does not support the body's content type. */
export class UnsupportedContentType extends errorClass(
  'REQUEST.UNSUPPORTED_CONTENT_TYPE',
  'unsupported-media-type',
) {}

/** The body is compressed, which is not supported. */
export class UnsupportedContentEncoding extends errorClass(
  'REQUEST.UNSUPPORTED_CONTENT_ENCODING',
  'unsupported-media-type',
) {}

/** The body exceeds the route's size limit. */
export class RequestTooLarge extends errorClass('REQUEST.TOO_LARGE', 'too-large') {}

/** The bodies of other requests use all the memory reserved for bodies. */
export class TooManyBodies extends errorClass('REQUEST.TOO_MANY_BODIES', 'overloaded') {}

/** No route has this path. */
export class RouteNotFound extends errorClass('REQUEST.ROUTE_NOT_FOUND', 'not-found') {
  constructor() {
    super(
      'No route has this path. /openapi.json lists the routes of the modules that this process runs (MILLRACE_MODULES).',
      // With it, a client can tell a missing module from an old server (ADR 284).
      { apiRevision: 2 },
    );
  }
}

/** A browser sent a preflight for a page whose origin may not use the API. */
export class OriginForbidden extends errorClass('REQUEST.ORIGIN_FORBIDDEN', 'forbidden') {
  constructor() {
    super('Pages of this origin may not use the API. Add it to MILLRACE_HTTP_ALLOW_ORIGINS.');
  }
}

/** The path does not support the method. */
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

/** The request has invalid fields. */
export class RequestInvalid extends errorClass('REQUEST.INVALID', 'invalid') {
  constructor(message: string, errors: readonly FieldFault[] = []) {
    super(message, errors.length > 0 ? { errors } : {});
  }
}

/** One field of the request breaks a rule. */
export class FieldInvalid extends RequestInvalid {
  constructor(
    readonly path: string,
    message: string,
  ) {
    super(message, [{ path, message }]);
  }
}

/** The process is shutting down. */
export class ShuttingDown extends errorClass('REQUEST.SHUTTING_DOWN', 'unavailable') {
  constructor() {
    super('This process is shutting down. Try again.');
  }
}

/** The text is not a cursor of the list or stream that the request reads. */
export class CursorInvalid extends errorClass('REQUEST.CURSOR_INVALID', 'invalid') {
  constructor(message = 'This is not a cursor, or it belongs to another list or stream.') {
    super(message);
  }
}

/** An internal error. The log contains it with the request's id. */
export class UnexpectedFailure extends errorClass('INTERNAL.UNEXPECTED', 'internal') {
  constructor() {
    super('An unexpected error occurred.');
  }
}
