import { MillraceError, type ErrorKind } from '#lib/errors/millrace-error.js';

const FINAL_KINDS: ReadonlySet<ErrorKind> = new Set([
  'invalid',
  'forbidden',
  'not-found',
  'too-large',
]);

/**
 * Too many reservations last for hours, and the events of other tenants must not wait behind them.
 */
const FINAL_CODES: ReadonlySet<string> = new Set([
  'ACCESS.TENANT_DELETED',
  'INGEST.SCHEMA_UNUSABLE',
  'INGEST.TOO_MANY_CLAIMS',
]);

/**
 * Whether an error of `IngestClient` comes again until somebody changes the event or its topic.
 * After any other error the event may be stored: send it again with the same key.
 */
export function isFinal(error: unknown): boolean {
  // The transport's errors say nothing about the event.
  if (!(error instanceof MillraceError) || error.code.startsWith('TRANSPORT.')) return false;
  return FINAL_KINDS.has(error.kind) || FINAL_CODES.has(error.code);
}

/** Whether `ingest` has not stored an event, because its tenant has used up its `eventsPerSecond`. */
export const isRateLimited = (error: unknown): boolean =>
  error instanceof MillraceError && error.code === 'INGEST.TENANT_RATE_EXCEEDED';
