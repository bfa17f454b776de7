import { MillraceError } from '../errors.js';
import type { Call, Connection } from '../http/connection.js';
import { QUEUE } from '../http/paths.js';
import { unexpectedResponse } from '../http/request-errors.js';
import { nextTurn } from '../signals.js';
import type { ResultEntry } from './result.js';

/** The most messages or receipts that Millrace allows in a request. */
export const MAX_MESSAGES = 1_000;
/** At three bytes for a character, a request with its receipts stays below Millrace's 1 MiB. */
const MAX_RESULTS_LENGTH = 250_000;

/** A route for receipts, with the other fields of its body. */
export type Settlement =
  | { verb: 'ack'; progress?: unknown }
  | { verb: 'release'; reason?: undefined; delaySeconds?: number; progress?: unknown }
  | { verb: 'nack'; reason: string; stack?: string; delaySeconds?: number; progress?: unknown }
  | { verb: 'release'; reason: string; unhandledSeconds: number; progress?: unknown }
  | { verb: 'extend'; leaseSeconds: number; progress?: unknown; stopping?: true }
  | { verb: 'reject'; reason: string; stack?: string; progress?: unknown };

/** A receipt that waits for its result. */
export interface Pending {
  readonly receipt: string;
  /** For an ack: the handler's return value. */
  readonly entry?: ResultEntry;
  /** False once it has its result. Its owner may set that too, to withdraw it. */
  isOpen: boolean;
  /** @param sentAt the `performance.now()` at which the successful request began */
  resolve(sentAt: number, result: Result): void;
  /** Gets an error that is not transient. */
  reject(error: unknown): void;
}

/** The result for one receipt in a response. */
export interface Result {
  readonly cancelled?: true;
  readonly resultError?: string;
  readonly problem?: { status: number; code: string; detail?: string };
}

/** The settlement of a handler that has failed. */
export type Failure = Extract<Settlement, { verb: 'nack' | 'reject' }>;

/** A failure that Millrace has refused comes again without `stack`, and then goes by itself. */
const isFailure = (settlement: Settlement): settlement is Failure =>
  'stack' in settlement && !('delaySeconds' in settlement) && settlement.progress === undefined;

/** One body for the settlements of a kind. Errors mostly differ, because they name their jobs. */
function joined(
  all: Settlement[],
): Settlement | { verb: string; reasons: string[]; stacks: string[] } {
  if (!all.every(isFailure) || new Set(all.map(({ reason, stack }) => reason + stack)).size === 1)
    return all[0]!;
  const stacks = all.map(({ stack = '' }) => stack);
  return { verb: all[0]!.verb, reasons: all.map(({ reason }) => reason), stacks };
}

function refuse(pending: Pending, error: unknown): void {
  if (!pending.isOpen) return;
  pending.isOpen = false;
  pending.reject(error);
}

/**
 * Gives each receipt its result, if that is final.
 * @returns a transient error, if some must be sent again
 */
export function conclude(batch: Pending[], results: Result[], sentAt: number): unknown {
  let again: unknown;
  results.forEach(({ problem }, index) => {
    const pending = batch[index]!;
    if (problem) {
      const { code, status, detail = code } = problem;
      const error = new MillraceError(code, detail, { status, problem, transient: status >= 500 });
      if (error.transient) again ??= error;
      else refuse(pending, error);
    } else if (pending.isOpen) {
      pending.isOpen = false;
      pending.resolve(sentAt, results[index]!);
    }
  });
  return again;
}

/** Sends a worker's settlements. Equal ones and failures share a request, and one of each kind is under way. */
export class Settler {
  readonly #connection: Connection;
  readonly #queue: Pick<Call, 'params' | 'signal'>;
  readonly #waiting = new Map<string, Map<Pending, Settlement>>();

  constructor(connection: Connection, queue: Pick<Call, 'params' | 'signal'>) {
    this.#connection = connection;
    this.#queue = queue;
  }

  /** Repeats a settlement while it is open. */
  send(settlement: Settlement, pending: Pending): void {
    // Plain acks go apart, so that a refused result cannot cost them.
    const kind = JSON.stringify([
      isFailure(settlement) ? settlement.verb : settlement,
      !pending.entry,
    ]);
    const waiting = this.#waiting.get(kind);
    if (waiting) waiting.set(pending, settlement);
    else void this.#run(kind, new Map([[pending, settlement]]));
  }

  async #run(kind: string, waiting: Map<Pending, Settlement>): Promise<void> {
    this.#waiting.set(kind, waiting);
    for (let failures = 0; ;) {
      // Meanwhile handlers that finish together join.
      await nextTurn();
      for (const pending of waiting.keys()) if (!pending.isOpen) waiting.delete(pending);
      let length = 0;
      const fits = (pending: Pending) => {
        const { reason = '', stack = '' } = waiting.get(pending) as Partial<Failure>;
        return (length += (pending.entry ?? reason + stack).length) <= MAX_RESULTS_LENGTH;
      };
      const batch = [...waiting.keys()].slice(0, MAX_MESSAGES).filter(fits);
      if (batch.length === 0) return void this.#waiting.delete(kind);
      try {
        await this.#attempt(joined(batch.map((each) => waiting.get(each)!)), batch);
        failures = 0;
      } catch (error) {
        await this.#connection
          .backOff(error, ++failures, this.#queue.signal)
          .catch((final) => batch.forEach((pending) => refuse(pending, final)));
      }
    }
  }

  /** Settles the receipts that get a final result, and throws if others remain. */
  async #attempt({ verb, ...fields }: ReturnType<typeof joined>, batch: Pending[]): Promise<void> {
    const sentAt = performance.now();
    let body = JSON.stringify({ ...fields, receipts: batch.map(({ receipt }) => receipt) });
    if (batch[0]!.entry)
      body = `${body.slice(0, -1)},"results":[${batch.map(({ entry }) => entry)}]}`;
    // A silent connection must leave time for another extension within the lease.
    const timeoutMs =
      'leaseSeconds' in fields ? Math.max(2, fields.leaseSeconds / 3) * 1000 : 10_000;
    const call = {
      ...this.#queue,
      method: 'POST',
      path: `${QUEUE}/${verb}`,
      body,
      timeoutMs,
    };
    let again: unknown;
    const { results } = await this.#connection
      .attempt<{ results?: Result[] }>(call)
      .catch((error) => {
        if (!error.problem?.results) throw error;
        if (error.transient) again = error;
        return error.problem as { results: Result[] };
      });
    if (results?.length !== batch.length) throw unexpectedResponse(this.#connection.url, {});
    const unsaved = conclude(batch, results, sentAt);
    if (again ?? unsaved) throw again ?? unsaved;
  }
}
