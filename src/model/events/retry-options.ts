/**
 * The attempts and the backoff that an event asks of its queues
 * (docs/design/engine.md#a-jobs-options). Pure.
 */
import { plainEvent, type CloudEvent } from './cloud-event.js';
import { storedExtensionsOf } from './codec/event-view.js';
import { delayProblem } from './delay.js';
import { AttributeInvalid } from './event.errors.js';

const MAX_ATTEMPTS = 'maxattempts';
const BACKOFF_SECONDS = 'backoffseconds';
/** Marks the options from a tenant's key. It only restricts, so anyone may set it, to any value. */
export const CAPPED = 'millracecapped';

/** As in `queueLimits`. */
const retryLimits = { attempts: 1_000, backoffs: 32 } as const;

/** A job's own options. The queue's settings apply to the missing ones. Rows store this form. */
export interface RetryOptions {
  readonly maxAttempts?: number | undefined;
  /** The last backoff repeats. */
  readonly backoffSeconds?: readonly number[] | undefined;
  /** If set, these options allow no more attempts and no shorter backoffs than the queue does. */
  readonly isCapped?: true | undefined;
}

const wholeNumberIn = (text: string): number => (/^ *\d+ *$/.test(text) ? Number(text) : NaN);
const secondsIn = (text: string): number => (/^ *\d+(?:\.\d+)? *$/.test(text) ? Number(text) : NaN);

function attemptsIn({ extensions }: CloudEvent): number | undefined {
  const attempts = wholeNumberIn(String(extensions[MAX_ATTEMPTS]));
  return attempts >= 1 && attempts <= retryLimits.attempts ? attempts : undefined;
}

/** @returns a text for invalid backoffs: the end of a sentence that begins with their name */
function backoffsIn({ extensions }: CloudEvent, retentionSeconds?: number): number[] | string {
  const most = retryLimits.backoffs;
  const backoffs = String(extensions[BACKOFF_SECONDS])
    .split(',', most + 1)
    .map(secondsIn);
  if (backoffs.length > most || backoffs.some(Number.isNaN))
    return `must be 1 to ${most} numbers of seconds, such as 5 or 0.5,1,2.`;
  return delayProblem(Math.max(...backoffs), retentionSeconds) ?? backoffs;
}

function hasRetryOptions(event: CloudEvent): boolean {
  const stored = storedExtensionsOf(event);
  return stored[MAX_ATTEMPTS] !== undefined || stored[BACKOFF_SECONDS] !== undefined;
}

/** An event's options. It leaves out invalid ones, which another Kafka producer may have written. */
export function retryOptionsOf(event: CloudEvent): RetryOptions | undefined {
  if (!hasRetryOptions(event)) return undefined;
  const backoffs = backoffsIn(event);
  return {
    maxAttempts: attemptsIn(event),
    backoffSeconds: typeof backoffs === 'string' ? undefined : backoffs,
    isCapped: event.extensions[CAPPED] !== undefined || undefined,
  };
}

/**
 * Checks the options of an event to publish.
 * @param retentionSeconds of the topic; negative: for ever; undefined: unknown
 * @throws AttributeInvalid
 */
export function checkRetryOptions(event: CloudEvent, retentionSeconds: number | undefined): void {
  if (event.extensions[MAX_ATTEMPTS] !== undefined && attemptsIn(event) === undefined)
    throw new AttributeInvalid(
      `\`maxAttempts\` must be a whole number from 1 to ${retryLimits.attempts}.`,
      { attribute: MAX_ATTEMPTS },
    );
  if (event.extensions[BACKOFF_SECONDS] === undefined) return;
  const backoffs = backoffsIn(event, retentionSeconds);
  if (typeof backoffs === 'string')
    throw new AttributeInvalid(`\`backoffSeconds\` ${backoffs}`, { attribute: BACKOFF_SECONDS });
}

/** Adds `CAPPED` where it is needed, or returns the same event. @param keyTenant null: the operator */
export function cappedFor(keyTenant: string | null, event: CloudEvent): CloudEvent {
  if (keyTenant === null || !hasRetryOptions(event) || event.extensions[CAPPED] === true)
    return event;
  return { ...plainEvent(event), extensions: { ...event.extensions, [CAPPED]: true } };
}

/** The attempts of a job in a queue. Infinity: no limit. */
export function maxAttemptsOf(own: RetryOptions | undefined, ofQueue: number): number {
  const wanted = own?.maxAttempts ?? ofQueue;
  return own?.isCapped ? Math.min(wanted, ofQueue) : wanted;
}
