import { REJECTED, RETRY_REQUESTED, type RetryMessage } from './handler.js';
import type { Settlement } from './settler.js';

/** Millrace allows 1,000 characters. */
const REASON = /^.{0,500}/su;
/** Causes may form a circle. */
const MAX_CAUSES = 3;

/** Millrace keeps 4,000 characters. An error and its causes share them. */
const STACK_LENGTH = 3_900;

/** `fetch` and `net` keep the useful text in `cause` or `errors`, and their own message may be empty. */
const causeOf = ({ cause, errors }: Partial<AggregateError>): unknown =>
  cause ?? (Array.isArray(errors) ? errors[0] : undefined);

function stackOf(thrown: unknown): string | undefined {
  const stacks: string[] = [];
  for (let error = thrown, depth = 0; error && depth++ <= MAX_CAUSES; error = causeOf(error)) {
    const { stack } = error as Error;
    // A long message must leave room for the frames.
    if (typeof stack === 'string')
      stacks.push(stack.replace(/^.*?(?=\n {4}at )/s, (message) => message.slice(0, 300)));
  }
  const shares = stacks.map((stack) => stack.slice(0, STACK_LENGTH / stacks.length));
  return shares.join('\nCaused by: ') || undefined;
}

function describe(error: unknown, depth = 0): string {
  if (typeof error !== 'object' || error === null) return String(error);
  const { name, message } = error as Partial<Error>;
  const kind = name === 'Error' || name === 'MillraceError' ? undefined : name;
  const inner = causeOf(error);
  const why = inner == null || depth === MAX_CAUSES ? undefined : describe(inner, depth + 1);
  return [kind, message, why].filter((part) => part && typeof part === 'string').join(': ');
}

/** The settlement for anything that a handler has thrown. */
export function settlementFor(error: unknown): Settlement {
  const text = describe(error) || 'The handler threw an error without a message.';
  const reason = REASON.exec(text.replaceAll('\0', ' '))![0];
  const { code, delaySeconds } = (error ?? {}) as Partial<RetryMessage>;
  const stack = stackOf(error);
  if (code === REJECTED) return { verb: 'reject', reason, stack };
  return { verb: 'nack', reason, stack, ...(code === RETRY_REQUESTED && { delaySeconds }) };
}
