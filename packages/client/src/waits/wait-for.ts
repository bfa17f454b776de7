import { MillraceError, requireThat, type ErrorFacts } from '../errors.js';
import type { Published } from '../events/events.js';
import type { Connection } from '../http/connection.js';
import { TOPIC } from '../http/paths.js';
import type { ResponseOf } from '../http/request.js';
import type { Scheduled } from '../publish/publisher.js';
import { awaitEnd } from './wait-sender.js';

const WAITS = `${TOPIC}/waits` as const;

type Answer = ResponseOf<'POST', typeof WAITS>['data'][number];

/** See `Millrace.waitFor`. */
export interface WaitOptions {
  /** The ids of the subscriptions to wait for. Default: all that match the event. */
  readonly subscriptions?: readonly string[];
  /** Default: 30. */
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
}

/** An event's outcome in one subscription. */
export type Outcome = Answer['outcomes'][number];

/** The result of `Millrace.waitFor`. */
export interface Finished<Result = unknown> {
  /** Whether there is an outcome, and each one is a success. */
  readonly handled: boolean;
  /** The handler's return value, from the first queue that has kept one. */
  readonly result?: Result;
  /** Why it is not handled, such as a dead letter's last error, or why a result was not kept. */
  readonly error?: { readonly code: string; readonly message: string };
  readonly outcomes: readonly Outcome[];
}

/** Where an event is stored, or the result of `schedule`. */
export type StoredAt =
  | (Pick<Published, 'topic' | 'partition' | 'offset'> & Partial<Pick<Published, 'messageId'>>)
  | Scheduled;

/** Whether a value can be a partition or an offset. */
export const isIndex = (value: unknown): boolean =>
  Number.isSafeInteger(value) && Number(value) >= 0;

/** A state for an error's message, with its reason. */
export const stateText = (state: string, why?: string | null): string =>
  why ? `${state} (${why})` : state;

/** Sums up how an event has ended in its subscriptions. */
function finishedWith(outcomes: readonly Outcome[]): Finished {
  const failed = outcomes.filter(({ state }) => state !== 'completed');
  const message = outcomes.find(({ resultError }) => resultError)?.resultError;
  const dropped = message ? { code: 'CLIENT.VALUE_DROPPED', message } : undefined;
  const handled = outcomes.length > 0 && failed.length === 0;
  const why = failed[0]
    ? `The event's state is ${stateText(failed[0].state, failed[0].reason)}.`
    : 'No subscription matches the event, apart from any stream that is only watched.';
  const unhandled = { code: 'CLIENT.NOT_HANDLED', message: why };
  return {
    handled,
    result: outcomes.find(({ result }) => result !== undefined)?.result,
    error: handled ? dropped : (failed.find(({ error }) => error)?.error ?? unhandled),
    outcomes,
  };
}

/** The error for a wait whose time is up. @param reasons sentences that say what is unfinished */
export const waitTimeout = (
  subject: string,
  seconds: number,
  reasons: string[],
  facts: ErrorFacts,
): MillraceError =>
  new MillraceError(
    'CLIENT.WAIT_TIMEOUT',
    [`The wait for the ${subject} ended after ${seconds} s.`, ...reasons].join(' '),
    facts,
  );

function timedOut(seconds: number, last?: Answer): MillraceError {
  const outcomes = last?.outcomes ?? [];
  const reasons = outcomes
    .filter(({ finished }) => !finished)
    .map(({ subscription: { kind, id, status }, state, reason, error }) => {
      const why = status === 'active' ? (error?.message ?? reason) : status;
      return `In the ${kind} ${id}, it is ${stateText(state, why)}.`;
    });
  if (last && outcomes.length === 0) reasons.push('It is still scheduled.');
  return waitTimeout('event', seconds, reasons, { problem: { outcomes }, mayBeStored: true });
}

/** See `Millrace.waitFor`. */
export async function waitFor<Result>(
  connection: Connection,
  stored: StoredAt,
  { subscriptions, timeoutSeconds = 30, signal }: WaitOptions,
): Promise<Finished<Result>> {
  const { topic, partition, offset, messageId } = stored as Published;
  requireThat(
    timeoutSeconds >= 0 && subscriptions?.length !== 0,
    'timeoutSeconds must be 0 or more, and subscriptions must not be empty.',
  );
  const isScheduled = partition === undefined && offset === undefined;
  requireThat(
    (isScheduled ? messageId : [partition, offset].every(isIndex)) &&
      (messageId === undefined || /^msg_[a-z2-7]{26}$/.test(messageId)),
    'waitFor needs the result of publish or schedule.',
  );
  const { outcomes } = await awaitEnd<Answer>(
    connection,
    { path: WAITS, params: { topic }, subscriptions, isScheduled },
    { partition, offset, messageId },
    { timeoutSeconds, signal },
    (last) => timedOut(timeoutSeconds, last),
  );
  return finishedWith(outcomes) as Finished<Result>;
}
