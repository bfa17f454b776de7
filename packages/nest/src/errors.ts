import { MillraceError } from '@millrace/client';

/** The error for an application that is put together wrongly. */
export const misconfigured = (message: string): MillraceError =>
  new MillraceError('CLIENT.ARGUMENT_INVALID', message);

/** The message of anything that was thrown, with Millrace's code if it has one. */
export function explain(error: unknown): string {
  if (error instanceof MillraceError) return `${error.message} (${error.code})`;
  return (error as Error | undefined)?.message ?? String(error);
}

/** The stack of an error, unless it is one of Millrace, whose message says everything. */
export const stackOf = (error: unknown): string[] => {
  const stack = (error as Error | undefined)?.stack;
  return stack === undefined || error instanceof MillraceError ? [] : [stack];
};
