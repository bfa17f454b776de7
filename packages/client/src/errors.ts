/** Optional facts about an error. */
export interface ErrorFacts {
  readonly status?: number;
  readonly problem?: Readonly<Record<string, unknown>>;
  readonly retryAfterMs?: number;
  readonly transient?: boolean;
  readonly mayBeStored?: boolean;
  readonly cause?: unknown;
}

/** An error that Millrace returned, or one of the client itself, whose code begins with `CLIENT.`. */
export class MillraceError extends Error {
  override readonly name = 'MillraceError';
  /** The HTTP status, if there was a response. */
  readonly status?: number;
  /** The response's problem document, with `requestId` and the details of the code. */
  readonly problem: Readonly<Record<string, unknown>>;
  readonly retryAfterMs?: number;
  /** Whether the same request may succeed later. */
  readonly transient: boolean;
  /** False if the write certainly had no effect. */
  readonly mayBeStored: boolean;

  constructor(
    readonly code: string,
    message: string,
    facts: ErrorFacts = {},
  ) {
    super(message, facts.cause === undefined ? undefined : { cause: facts.cause });
    this.status = facts.status;
    this.problem = facts.problem ?? {};
    this.retryAfterMs = facts.retryAfterMs;
    this.transient = facts.transient ?? false;
    this.mayBeStored = facts.mayBeStored ?? false;
  }
}

/** The message of anything that was thrown. */
export const messageOf = (error: unknown): string =>
  (error as Error | undefined)?.message ?? String(error);

/** Gets the problems for which the application gave no callback. */
export interface Logger {
  warn(text: string): void;
  error(error: unknown): void;
}

/** The default of `onError`. It keeps the stack, because the error may be the application's. */
// oxlint-disable-next-line no-console
export const logError = (error: unknown): void => console.error('Millrace:', error);

/** The default of `logger`. */
export const consoleLogger: Logger = {
  // oxlint-disable-next-line no-console
  warn: (text) => console.warn(`Millrace: ${text}`),
  error: logError,
};

/** The error for a call that the client refuses. */
export const argumentInvalid = (message: string, cause?: unknown): MillraceError =>
  new MillraceError('CLIENT.ARGUMENT_INVALID', message, { cause });

/** @throws MillraceError CLIENT.ARGUMENT_INVALID, unless the condition holds */
export function requireThat(condition: unknown, message: string): asserts condition {
  if (!condition) throw argumentInvalid(message);
}

/** For `catch`: turns the errors with these codes into undefined. */
export const allow =
  (...codes: unknown[]) =>
  (error: MillraceError): undefined => {
    if (!error?.code || !codes.includes(error.code)) throw error;
  };
