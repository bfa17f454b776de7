import { MillraceError, type ErrorKind } from '#common/errors/millrace-error.js';

const FINAL_KINDS: ReadonlySet<ErrorKind> = new Set([
  'invalid',
  'forbidden',
  'not-found',
  'too-large',
]);

/**
 * Whether an error of `IngestClient` comes again until somebody changes the event or its topic.
 * After any other error the event may be stored: send it again with the same key.
 */
export function isFinal(error: unknown): boolean {
  // The transport's errors say nothing about the event.
  if (!(error instanceof MillraceError) || error.code.startsWith('TRANSPORT.')) return false;
  return FINAL_KINDS.has(error.kind) || error.code === 'INGEST.SCHEMA_UNUSABLE';
}
