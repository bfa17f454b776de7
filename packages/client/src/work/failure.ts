import { isString } from '../options.js';
import { REJECTED, RETRY_REQUESTED, SNOOZED, type RetryMessage } from './handler.js';
import type { Settlement } from './settler.js';

/** Millrace allows 1,000 characters. The innermost cause gets two halves, and the other errors less. */
const HALF_LENGTH = 250;
const OUTER_LENGTH = 150;
/** Causes may form a circle. */
const MAX_CAUSES = 3;

/** Millrace keeps 4,000 characters. An error and its causes share them. */
const STACK_LENGTH = 3_900;

/** Millrace groups failures by the text after the last of these. */
const CAUSED_BY = '; caused by: ';

/** What libraries put into their errors. Any of it may be missing, or have another type. */
interface Thrown extends Partial<Error> {
  readonly [field: string]: unknown;
  readonly code?: string | number;
  readonly status?: number;
  readonly $metadata?: { httpStatusCode?: number };
  readonly meta?: { driverAdapterError?: { cause?: { originalMessage?: unknown } } };
}

/** `fetch` has its cause in `cause`, Prisma in `meta`, `net` in `errors`, and zod in `issues`. */
const causeOf = ({ cause, meta, issues, errors = issues }: Thrown): unknown =>
  cause ?? meta?.driverAdapterError?.cause?.originalMessage ?? (Array.isArray(errors) && errors[0]);

/** The class, the code and HTTP status unless the message names them, a validator's path, and the message. */
const describe = (error: Thrown): string => {
  const { name, message, path, code, status = error.$metadata?.httpStatusCode } = error;
  // Many classes do not set a name of their own.
  let kind = name !== 'MillraceError' && (/^error$/i.test(name!) ? error.constructor?.name : name);
  const tag = [code, status]
    .map((part) => String(part || ''))
    .filter((part) => !String(message).includes(part))
    .join('-');
  if (kind && tag) kind += ` [${tag}]`;
  return [kind !== 'Error' && kind, Array.isArray(path) && path.map(String).join('.'), message]
    .filter((part) => part && isString(part))
    .join(': ');
};

/** The settlement for anything that a handler has thrown. */
export const settlementFor = (thrown: unknown): Settlement => {
  const texts: string[] = [];
  const stacks: string[] = [];
  for (let error = thrown as Thrown, depth = 0; depth++ <= MAX_CAUSES;) {
    const text = Object(error) === error ? describe(error) : String(error);
    if (text) texts.push(text);
    // A long message must leave room for the frames.
    if (isString(error?.stack))
      stacks.push(error.stack.replace(/^.*?(?=\n {4}at )/s, (message) => message.slice(0, 300)));
    if (!(error = causeOf(error ?? {}) as Thrown)) break;
  }
  let inner = texts.pop() ?? 'The handler threw an error without a message.';
  // The middle goes, because libraries put the cause behind a long statement.
  if (inner.length > 2 * HALF_LENGTH)
    inner = `${inner.slice(0, HALF_LENGTH)}…${inner.slice(-HALF_LENGTH)}`;
  const reason = [...texts.map((text) => text.slice(0, OUTER_LENGTH)), inner]
    .join(CAUSED_BY)
    .replace(/[\0\p{Cs}]/gu, ' ');
  const stack =
    stacks.map((each) => each.slice(0, STACK_LENGTH / stacks.length)).join('\nCaused by: ') ||
    undefined;
  const { code, delaySeconds } = (thrown ?? {}) as Partial<RetryMessage>;
  if (code === SNOOZED) return { verb: 'release', delaySeconds };
  if (code === REJECTED) return { verb: 'reject', reason, stack };
  return { verb: 'nack', reason, stack, ...(code === RETRY_REQUESTED && { delaySeconds }) };
};
