import { REJECTED, RETRY_REQUESTED, type RetryMessage } from './handler.js';
import type { Settlement } from './settler.js';

/** Millrace allows 1,000 characters. */
const REASON_LENGTH = 500;
/** Causes may form a circle. */
const MAX_CAUSES = 3;

/** Millrace keeps 4,000 characters. An error and its causes share them. */
const STACK_LENGTH = 3_900;

/** Millrace groups failures by the text after the last of these. */
const CAUSED_BY = '; caused by: ';
/** The room that the innermost cause leaves for each error around it. */
const OUTER_LENGTH = 60;

/** What libraries put into their errors. Any of it may be missing, or have another type. */
interface Thrown extends Partial<Error> {
  readonly [field: string]: unknown;
  readonly $metadata?: { httpStatusCode?: unknown };
  readonly meta?: { driverAdapterError?: { cause?: { originalMessage?: unknown } } };
}

const firstOf = (list: unknown): unknown => (Array.isArray(list) ? list[0] : undefined);

/** Sequelize has its cause in `original`, Prisma in `meta`, `net` in `errors`, zod in `issues`. */
const causeOf = ({ cause, original, meta, errors, issues }: Thrown): unknown =>
  cause ??
  (original instanceof Error ? original : undefined) ??
  meta?.driverAdapterError?.cause?.originalMessage ??
  firstOf(errors ?? issues);

/** An error and its causes, the outermost first. */
function chainOf(thrown: unknown): unknown[] {
  const chain = [thrown];
  for (let cause; chain.length <= MAX_CAUSES && (cause = causeOf(Object(chain.at(-1)))) != null;)
    chain.push(cause);
  return chain;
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

/** The class, with the code and the status that the message does not name. */
function kindOf(error: Thrown, message: string): string {
  const { name, code, status, statusCode, responseCode, $metadata } = error;
  if (typeof name !== 'string' || name === 'MillraceError') return '';
  const isNews = (value: unknown) =>
    ['string', 'number'].includes(typeof value) && !message.includes(String(value));
  const http = [status, statusCode, responseCode, $metadata?.httpStatusCode].find(Number.isInteger);
  const more = `${isNews(code) ? ` [${code}]` : ''}${isNews(http) ? ` (status ${http})` : ''}`;
  // Many classes do not set a name of their own.
  const kind = (/^error$/i.test(name) && error instanceof Error && error.constructor.name) || name;
  return kind === 'Error' && !more ? '' : kind + more;
}

function describe(thrown: unknown): string {
  if (typeof thrown !== 'object' || thrown === null) return String(thrown);
  const error = thrown as Thrown;
  const message = typeof error.message === 'string' ? error.message.trim() : '';
  // A validator's issue has a path. Standard Schema allows objects in it.
  const path = Array.isArray(error['path']) && error['path'].map((at) => String(at?.key ?? at));
  return [kindOf(error, message), path && path.join('.'), message].filter(Boolean).join(': ');
}

/** It cuts the middle, because libraries put the cause behind a long statement. */
function shortened(text: string, length: number): string {
  if (text.length <= length) return text;
  const half = Math.floor((length - 1) / 2);
  return `${text.slice(0, half)}…${text.slice(-half)}`.replace(/\p{Cs}/gu, '');
}

function reasonOf(chain: unknown[]): string {
  const outer = chain.map(describe).filter(Boolean);
  const innermost = outer.pop() ?? 'The handler threw an error without a message.';
  const inner = shortened(innermost, REASON_LENGTH - outer.length * OUTER_LENGTH);
  const share = (REASON_LENGTH - inner.length) / outer.length - CAUSED_BY.length;
  const starts = outer.map((text) => text.slice(0, share).replace(/\p{Cs}$/u, ''));
  return [...starts, inner].join(CAUSED_BY).replaceAll('\0', ' ');
}

/** The settlement for anything that a handler has thrown. */
export function settlementFor(error: unknown): Settlement {
  const chain = chainOf(error);
  const reason = reasonOf(chain);
  const { code, delaySeconds } = (error ?? {}) as Partial<RetryMessage>;
  const stack = stackOf(chain);
  if (code === REJECTED) return { verb: 'reject', reason, stack };
  return { verb: 'nack', reason, stack, ...(code === RETRY_REQUESTED && { delaySeconds }) };
}
