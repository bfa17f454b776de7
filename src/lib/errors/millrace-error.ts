/**
 * The category of an error, independent of the protocol. `src/lib/http` maps it to an HTTP
 * status; replies over Kafka contain it.
 */
export type ErrorKind =
  | 'invalid'
  | 'unauthenticated'
  | 'forbidden'
  | 'not-found'
  | 'method-not-allowed'
  | 'timeout'
  | 'conflict'
  | 'precondition-failed'
  | 'too-large'
  | 'unsupported-media-type'
  | 'unprocessable'
  | 'overloaded'
  | 'unavailable'
  | 'internal';

/** Structured details of an error, which the caller receives. Never put secrets here. */
export type ErrorDetails = Readonly<Record<string, unknown>>;

/**
 * Base of every error that a caller may see. Each subclass has a stable `code` of the form
 * `RESOURCE.WHAT_HAPPENED`, and a `message` for people. Its docstring, with the fix under the tag
 * `remedy`, becomes the code's section in docs/reference/errors.md.
 */
export abstract class MillraceError extends Error {
  abstract readonly code: string;
  abstract readonly kind: ErrorKind;
  /** For `unauthenticated`: the scheme in `WWW-Authenticate`. Default: `Bearer`. */
  declare readonly authScheme?: 'Basic' | 'Bearer';

  constructor(
    message: string,
    readonly details: ErrorDetails = {},
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.name = new.target.name;
  }

  /** The message for callers. An error overrides it if its message is only for the log. */
  get publicMessage(): string {
    return this.message;
  }

  /** Seconds after which the same request may succeed; becomes `Retry-After`. */
  get retryAfterSeconds(): number | undefined {
    return this.kind === 'overloaded' || this.kind === 'unavailable' ? 1 : undefined;
  }
}

/** The base of an error class with this code and kind. */
export const errorClass = (code: string, kind: ErrorKind) =>
  class extends MillraceError {
    readonly code = code;
    readonly kind = kind;
  };
