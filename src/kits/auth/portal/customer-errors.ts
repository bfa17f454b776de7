/**
 * Errors as a customer sees them. The usual texts are for the operator, and may name settings,
 * partitions or other tenants. So only the codes that are listed here pass.
 */
import { errorClass, MillraceError, type ErrorKind } from '#lib/errors/millrace-error.js';

/**
 * A route of the portal cannot answer now. It stands for every temporary error, because their texts
 * are not for customers.
 * @remedy Try again. If it lasts, look at `/readyz`.
 */
class PortalUnavailable extends errorClass('PORTAL.UNAVAILABLE', 'unavailable') {
  constructor() {
    super('This is not possible right now. Try again in a moment.');
  }
}

/**
 * A route of the portal has refused a request with an error whose text is not for customers, such
 * as a body that is not JSON.
 * @remedy Try the same with the route for keys, which gives the reason.
 */
class PortalRefused extends errorClass('PORTAL.REFUSED', 'conflict') {
  constructor() {
    super('This is not possible. Please contact support.');
  }
}

/**
 * A topic was deleted, or has left the portal, during a customer's request.
 * @remedy Send the request again.
 */
class GroupNotFound extends errorClass('PORTAL.GROUP_NOT_FOUND', 'not-found') {
  constructor() {
    super('These events are not available.');
  }
}

/** An error with another text, and without its details. */
class Reworded extends MillraceError {
  readonly code: string;
  readonly kind: ErrorKind;

  constructor({ code, kind }: MillraceError, message: string) {
    super(message);
    this.code = code;
    this.kind = kind;
  }
}

/** Their texts speak only of the customer's own request. */
const AS_THEY_ARE = new Set([
  'AUTH.PORTAL_LINK_INVALID',
  'AUTH.PORTAL_RATE_EXCEEDED',
  'AUTH.PORTAL_READ_ONLY',
  'AUTH.PORTAL_TOKEN_INVALID',
  'REQUEST.CURSOR_INVALID',
  'REQUEST.INVALID',
  'REQUEST.UNKNOWN_FIELD',
]);

const ABOUT_TOPICS = new Set(['AUTH.TOPIC_FORBIDDEN', 'CATALOG.TOPIC_NOT_FOUND']);

const HAS_CREDENTIALS = 'This endpoint has credentials, so only support can change its URL.';

const SENTENCES: Readonly<Record<string, string>> = {
  'DELIVERIES.NOT_FOUND': 'This delivery does not exist, or is no longer kept.',
  'SCHEMAS.EXAMPLE_NOT_FOUND': 'This event type has no example to send.',
  'SCHEMAS.NOT_FOUND': 'This event type does not exist.',
  'EVENTS.NOT_FOUND': 'This event is no longer kept.',
  'SUBSCRIPTIONS.FILTER_STILL_NEEDED':
    'The event types have changed too often while events wait. Try again when those are delivered.',
  'SUBSCRIPTIONS.NOT_FOUND': 'This endpoint does not exist.',
  'SUBSCRIPTIONS.PORTAL_EMPTY': 'No events are available yet.',
  'SUBSCRIPTIONS.TOO_MANY_ENDPOINTS':
    'You have as many endpoints as you may. Delete one, or contact support.',
  'SUBSCRIPTIONS.TOO_MANY_SECRETS':
    'Too many former secrets are still in use. Wait until one expires, or end them at once.',
  'SUBSCRIPTIONS.TRANSITION_REFUSED': 'The present status of the endpoint does not allow this.',
  'SUBSCRIPTIONS.WEBHOOK_CREDENTIALS_INVALID': HAS_CREDENTIALS,
  'SUBSCRIPTIONS.WEBHOOK_HEADERS_INVALID': HAS_CREDENTIALS,
  'WEBHOOKS.ADDRESS_FORBIDDEN': 'The URL must have a public address.',
};

/** The message of an invalid URL may advise a setting that only the operator has. Its rule does not. */
const sentenceOf = (error: MillraceError): string | undefined =>
  error.code === 'WEBHOOKS.URL_INVALID' && 'rule' in error
    ? `The URL ${String(error.rule)}.`
    : SENTENCES[error.code];

const PASSING: readonly ErrorKind[] = ['unavailable', 'overloaded', 'timeout'];

/** The error that a customer gets in place of another. */
export function errorForCustomer(error: MillraceError): MillraceError {
  if (AS_THEY_ARE.has(error.code)) return error;
  if (ABOUT_TOPICS.has(error.code)) return new GroupNotFound();
  const sentence = sentenceOf(error);
  if (sentence !== undefined) return new Reworded(error, sentence);
  return PASSING.includes(error.kind) ? new PortalUnavailable() : new PortalRefused();
}
