import { MillraceError } from './client';

/** An error in plain words. */
export function explain(error: unknown): string {
  if (!(error instanceof MillraceError))
    return error instanceof Error ? error.message : String(error);
  if (error.code === 'CLIENT.CONNECTION_FAILED')
    return 'Millrace is not responding. Check your connection, and that Millrace is running.';
  if (error.code === 'CLIENT.UNEXPECTED_RESPONSE' && error.transient)
    return 'The module that serves this page is not responding. It may be restarting.';
  if (error.code.endsWith('.ROUTE_NOT_FOUND'))
    return 'The module that serves this page is not running at this address.';
  return error.message;
}
