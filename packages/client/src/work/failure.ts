import {
  REJECTED,
  RETRY_REQUESTED,
  SNOOZED,
  type RejectMessage,
  type RetryMessage,
} from './handler.js';
import type { Settlement } from './settler.js';
import type { CallFailure } from './runner.js';

/**
 * Millrace allows 1,000 characters for a failure's reason. The innermost cause gets up to twice
 * `HALF_LENGTH`, and each error around it up to `OUTER_LENGTH`.
 */
const HALF_LENGTH = 250;
const OUTER_LENGTH = 150;
/** A limit is needed because causes may form a cycle. */
const MAX_CAUSES = 3;

/** Millrace keeps 4,000 characters of a stack trace. An error and its causes share them. */
const STACK_LENGTH = 3_900;

/** Separates an error from its cause. Millrace groups failures by the text after the last one. */
const CAUSED_BY = '; caused by: ';

/** What libraries put into their errors. Any of it may be missing, or have another type. */
interface Thrown extends Partial<Error> {
  readonly [field: string]: unknown;
  readonly code?: string | number;
  readonly status?: number;
  readonly response?: { message?: unknown };
  readonly $metadata?: { httpStatusCode?: number };
  readonly meta?: { driverAdapterError?: { cause?: { originalMessage?: unknown } } };
}

/**
 * `fetch` has its cause in `cause`, Prisma in `meta`, `net` in `errors`, zod in `issues`, and Nest's
 * `ValidationPipe` in `response`.
 */
function causeOf(error: unknown): unknown {
  const {
    cause,
    meta,
    response,
    issues,
    errors = issues ?? response?.message,
  } = (error ?? {}) as Thrown;
  const all: readonly unknown[] = Array.isArray(errors) ? errors : [];
  // Each fault of a validator counts, but the addresses that `net` has tried all fail alike.
  const isValidation = errors === issues || errors === response?.message;
  const listed = isValidation && all.length > 1 ? all.map(describe).join('; ') : all[0];
  return cause ?? meta?.driverAdapterError?.cause?.originalMessage ?? listed;
}

/** An error and its causes, the outermost first. */
function chainOf(thrown: unknown): unknown[] {
  const chain = [thrown];
  while (chain.length <= MAX_CAUSES) {
    const cause = causeOf(chain.at(-1));
    if (!cause) break;
    chain.push(cause);
  }
  return chain;
}

/**
 * The names and codes of the errors that libraries throw instead of an aborted signal's reason. An
 * application's own error, such as `OrderCancelledError`, must not match.
 */
const ABORT_NAME = /(Abort|Aborted|^Cancel|^Canceled|^Cancelled)Error$/;
const ABORT_CODES: readonly unknown[] = ['ABORT_ERR', 'ERR_CANCELED', 'UND_ERR_ABORTED'];

/**
 * Whether the signal has aborted, and an error comes from that: its reason, or a library's own abort
 * error, is anywhere among the causes.
 */
export function causedByAbort(thrown: unknown, signal: AbortSignal): boolean {
  if (!signal.aborted) return false;
  // The loop also visits the errors that it adds. A cycle of causes ends, because this is a set.
  const all = new Set([thrown]);
  for (const error of all) {
    if (error === signal.reason) return true;
    const { name, code, cause, errors, constructor } = (error ?? {}) as Thrown;
    const names = [name, constructor?.name].filter((each) => typeof each === 'string');
    if (ABORT_CODES.includes(code) || names.some((each) => ABORT_NAME.test(each))) return true;
    all.add(cause);
    if (Array.isArray(errors)) for (const each of errors) all.add(each);
  }
  return false;
}

const VERDICTS: readonly unknown[] = [REJECTED, RETRY_REQUESTED, SNOOZED];

/**
 * The outermost `RejectMessage`, `RetryMessage` or `SnoozeMessage` among an error and its causes,
 * because middleware may wrap what a handler throws. One of several aggregated errors does not
 * count, since it would hide the others.
 */
export function verdictOf(thrown: unknown): RejectMessage | RetryMessage | undefined {
  const chain = new Set([thrown]);
  for (const error of chain) {
    const { code, cause, errors } = (error ?? {}) as Thrown;
    if (VERDICTS.includes(code)) return error as RejectMessage | RetryMessage;
    chain.add(cause ?? (Array.isArray(errors) && errors.length === 1 ? errors[0] : undefined));
  }
  return undefined;
}

/** The error's class name, with its code and HTTP status unless its message already has them. */
function kindOf(error: Thrown): string | undefined {
  const { name, message, code, status = error.$metadata?.httpStatusCode } = error;
  if (!name || name === 'MillraceError') return undefined;
  // Many classes do not set a name of their own.
  const kind = /^error$/i.test(name) ? error.constructor?.name : name;
  if (!kind) return undefined;
  const tags = [code, status]
    .filter(Boolean)
    .map(String)
    .filter((tag) => !String(message).includes(tag));
  if (tags.length > 0) return `${kind} [${tags.join('-')}]`;
  return kind === 'Error' ? undefined : kind;
}

/** Describes one error by its kind, the field's path if a validator gave one, and its message. */
function describe(thrown: unknown): string {
  const isObject = (typeof thrown === 'object' && thrown !== null) || typeof thrown === 'function';
  if (!isObject) return String(thrown);
  if (Array.isArray(thrown)) return thrown.map(describe).join('; ');
  const error = thrown as Thrown;
  // The errors of class-validator have no message.
  if (error['property'] !== undefined && error.message === undefined) {
    const faults = [...Object.values(error['constraints'] ?? {}), error['children'] ?? []];
    return faults.map(describe).filter(Boolean).join('; ');
  }
  const path = Array.isArray(error['path']) ? error['path'].map(String).join('.') : undefined;
  return [kindOf(error), path, error.message]
    .filter((part) => typeof part === 'string' && part !== '')
    .join(': ');
}

/**
 * Shortens a text by cutting out its middle, because libraries put the cause at the end, after a
 * long statement.
 */
function shortened(text: string): string {
  if (text.length <= 2 * HALF_LENGTH) return text;
  return `${text.slice(0, HALF_LENGTH)}…${text.slice(-HALF_LENGTH)}`;
}

function reasonOf(chain: unknown[]): string {
  const texts = chain.map(describe).filter((text) => text !== '');
  const innermost = texts.pop() ?? 'The handler threw an error without a message.';
  const outer = texts.map((text) => text.slice(0, OUTER_LENGTH));
  // Postgres stores no NUL, and a cut may have split a surrogate pair.
  return [...outer, shortened(innermost)].join(CAUSED_BY).replace(/[\0\p{Cs}]/gu, ' ');
}

function stackOf(chain: unknown[]): string | undefined {
  const stacks = chain
    .map((error) => (error as Thrown | undefined)?.stack)
    .filter((stack) => typeof stack === 'string')
    // A long message must leave room for the frames.
    .map((stack) => stack.replace(/^.*?(?=\n {4}at )/s, (message) => message.slice(0, 300)));
  const shares = stacks.map((stack) => stack.slice(0, STACK_LENGTH / stacks.length));
  return shares.join('\nCaused by: ') || undefined;
}

/** The settlement for anything that a handler has thrown. */
export function settlementFor(thrown: unknown): Settlement {
  const { code, delaySeconds } = (verdictOf(thrown) ?? {}) as Partial<RetryMessage>;
  if (code === SNOOZED) return { verb: 'release', delaySeconds };
  const chain = chainOf(thrown);
  const reason = reasonOf(chain);
  const stack = stackOf(chain);
  if (code === REJECTED) return { verb: 'reject', reason, stack };
  return { verb: 'nack', reason, stack, ...(code === RETRY_REQUESTED && { delaySeconds }) };
}

/** The settlement for a failed call. A timeout's stack shows only the runner's timer, so it is left out. */
export const settlementAfter = ({ error, isTimeout }: CallFailure): Settlement =>
  settlementFor(isTimeout ? (error as Error).message : error);
