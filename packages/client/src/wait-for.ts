import type { Connection } from './connection.js';
import { MillraceError } from './errors.js';
import type { Published } from './events.js';
import { request, type ResponseOf } from './request.js';
import { abortable, onAbort, sleep } from './signals.js';

const FATE = '/v1/topics/{topic}/events/{partition}/{offset}/fate';
type Fate = ResponseOf<'GET', typeof FATE>;
/** The time for the last response, which says what is unfinished. */
const GRACE_MS = 5_000;
/** The requests of one client at a time. They stay well below its key's share of `fate_waits`. */
const MAX_REQUESTS = 32;
/** For each client, the functions that start its requests. The first `MAX_REQUESTS` were called. */
const queues = new WeakMap<Connection, (() => void)[]>();

/** See `Millrace.waitFor`. */
export interface WaitOptions {
  /** The ids of the subscriptions to wait for. Default: all that match the event. */
  readonly subscriptions?: readonly string[];
  /** Default: 30. */
  readonly timeoutSeconds?: number;
  readonly signal?: AbortSignal;
}

/** An event's outcome in one subscription. */
export type Outcome = Fate['data'][number];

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

/** Where an event is stored. */
export type StoredAt = Pick<Published, 'topic' | 'partition' | 'offset'> &
  Partial<Pick<Published, 'messageId'>>;

const isSuccess = ({ state }: Outcome) => ['delivered', 'committed', 'written'].includes(state);

function finishedWith<Result>(outcomes: readonly Outcome[]): Finished<Result> {
  const failed = outcomes.filter((outcome) => !isSuccess(outcome));
  const message = outcomes.find(({ resultError }) => resultError)?.resultError;
  const dropped = message ? { code: 'CLIENT.VALUE_DROPPED', message } : undefined;
  const handled = outcomes.length > 0 && failed.length === 0;
  const state = failed[0]?.state ?? 'not-matched';
  const unhandled = { code: 'CLIENT.NOT_HANDLED', message: `The event's state is ${state}.` };
  return {
    handled,
    result: outcomes.find(({ result }) => result !== undefined)?.result as Result | undefined,
    error: handled ? dropped : (failed.find(({ error }) => error)?.error ?? unhandled),
    outcomes,
  };
}

function timedOut(seconds: number, outcomes: readonly Outcome[]): MillraceError {
  const reasons = outcomes
    .filter(({ finished }) => !finished)
    .map(({ subscription: { kind, id, status }, state, heldBy, error }) => {
      const why = status === 'active' ? (error?.message ?? heldBy) : status;
      return ` In the ${kind} ${id}, it is ${state}${why ? ` (${why})` : ''}.`;
    });
  const message = `The wait for the event ended after ${seconds} s.${reasons.join('')}`;
  return new MillraceError('CLIENT.WAIT_TIMEOUT', message, {
    problem: { outcomes },
    mayBeStored: true,
  });
}

/** Sends a request in its turn. Turns are short, so that stuck events do not hide finished ones. */
async function inTurn(
  connection: Connection,
  signal: AbortSignal,
  send: (maxSeconds: number) => Promise<Fate>,
): Promise<Fate> {
  const queue = queues.get(connection) ?? [];
  queues.set(connection, queue);
  let start!: () => void;
  const turn = new Promise<void>((resolve) => {
    start = resolve;
  });
  if (queue.push(start) <= MAX_REQUESTS) start();
  try {
    await abortable(turn, signal);
    return await send(queue.length > MAX_REQUESTS ? 1 : 4);
  } finally {
    queue.splice(queue.indexOf(start), 1);
    queue[MAX_REQUESTS - 1]?.();
  }
}

/** See `Millrace.waitFor`. */
export async function waitFor<Result>(
  connection: Connection,
  { messageId, ...params }: StoredAt,
  { subscriptions, timeoutSeconds = 30, signal }: WaitOptions,
): Promise<Finished<Result>> {
  if (!(timeoutSeconds >= 0) || subscriptions?.length === 0)
    throw new MillraceError(
      'CLIENT.ARGUMENT_INVALID',
      'timeoutSeconds must be 0 or more, and subscriptions must not be empty.',
    );
  const until = performance.now() + timeoutSeconds * 1000;
  const outcomes: Outcome[] = [];
  let page: Outcome[] = [];
  const limit = new AbortController();
  const giveUp = () => limit.abort(timedOut(timeoutSeconds, [...outcomes, ...page]));
  const timer = setTimeout(giveUp, Math.min(timeoutSeconds * 1000 + GRACE_MS, 2 ** 31 - 1));
  const cancel = onAbort(signal, () => limit.abort(signal!.reason));
  try {
    for (let cursor: string | null | undefined; cursor !== null;) {
      const selected = { cursor, messageId, limit: 100, subscription: subscriptions?.toString() };
      const fate: Fate = await inTurn(connection, limit.signal, (maxSeconds) => {
        const leftSeconds = Math.max(0, Math.ceil((until - performance.now()) / 1000));
        const query = { ...selected, waitSeconds: Math.min(maxSeconds, leftSeconds) };
        return request(connection, 'GET', FATE, { params, query, signal: limit.signal });
      });
      page = fate.data.filter(({ state }) => subscriptions || state !== 'not-matched');
      if (page.every(({ finished }) => finished)) {
        outcomes.push(...page.splice(0));
        // The subscriptions that match come first.
        const isLast =
          !subscriptions && /filtered|other-tenant/.test(`${fate.data.at(-1)?.match.result}`);
        cursor = isLast ? null : fate.nextCursor;
      } else if (performance.now() >= until) giveUp();
      // A Millrace that shuts down responds at once.
      else await sleep(50);
    }
    return finishedWith(outcomes);
  } finally {
    clearTimeout(timer);
    cancel();
  }
}
