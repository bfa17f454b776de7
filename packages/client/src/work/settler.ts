import { MillraceError } from '../errors.js';
import type { Call, Connection } from '../http/connection.js';
import { QUEUE } from '../http/paths.js';
import { unexpectedResponse } from '../http/request-errors.js';
import { stringify } from '../json.js';
import { nextTurn } from '../signals.js';
import type { ResultEntry } from './result.js';

/** The most jobs or receipts that Millrace allows in a request. */
export const MAX_MESSAGES = 1_000;
/**
 * The most characters of return values or error texts in a request. Even at three bytes for each
 * character, the request with its receipts stays below Millrace's limit of 1 MiB.
 */
export const MAX_RESULTS_LENGTH = 250_000;

/**
 * What a worker tells Millrace about a leased job. `verb` names the HTTP route, and the other
 * fields go into the request's body.
 */
export type Settlement =
  | { verb: 'ack'; progress?: unknown }
  | { verb: 'release'; reason?: undefined; delaySeconds?: number; progress?: unknown }
  | {
      verb: 'nack';
      reason: string;
      stack?: string;
      delaySeconds?: number;
      progress?: unknown;
      mayBeOutage?: boolean;
    }
  | { verb: 'release'; reason: string; unhandledSeconds: number; progress?: unknown }
  | { verb: 'extend'; leaseSeconds: number; progress?: unknown; stopping?: true }
  | { verb: 'reject'; reason: string; stack?: string; progress?: unknown };

/** A job's receipt whose settlement waits for Millrace's final answer. */
export interface Pending {
  readonly receipt: string;
  /** For an ack: the handler's return value. */
  readonly entry?: ResultEntry;
  /** For a nack that `receive` may carry. Without it, `receive` carries the receipt as an ack. */
  readonly nack?: Failure;
  /**
   * False once the final answer has arrived. The sender may also set it to false, to stop the
   * settlement from being sent or retried.
   */
  isOpen: boolean;
  /** @param sentAt the `performance.now()` at which the successful request began */
  resolve(sentAt: number, result: Result): void;
  /** Called with an error that is not transient. */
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

/**
 * Whether a settlement is a failure that can share a request with other failures. One that Millrace
 * has refused is sent again without `stack`, which keeps it out of the shared request.
 */
export const isFailure = (settlement: Settlement): settlement is Failure =>
  'stack' in settlement &&
  !('delaySeconds' in settlement || 'mayBeOutage' in settlement) &&
  settlement.progress === undefined;

/** The characters of a receipt's return value or of its error. */
export const lengthOf = ({ entry }: Pending, failure?: Partial<Failure>): number =>
  entry?.length ?? (failure?.reason?.length ?? 0) + (failure?.stack?.length ?? 0);

/**
 * Builds one request body for settlements of the same kind. Failures usually need a reason and a
 * stack for each receipt, because error messages tend to name their jobs.
 */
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
 * Resolves or rejects each receipt of a batch whose result in the response is final.
 * @returns a transient error, if some receipts must be sent again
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

/**
 * Sends a worker's settlements for one queue in batches. Equal settlements share a request, and so
 * do failures with the same verb. For each such kind, only one request is in flight at a time.
 */
export class Settler {
  readonly #connection: Connection;
  readonly #queue: Pick<Call, 'params' | 'signal'>;
  readonly #waiting = new Map<string, Map<Pending, Settlement>>();

  constructor(connection: Connection, queue: Pick<Call, 'params' | 'signal'>) {
    this.#connection = connection;
    this.#queue = queue;
  }

  /** Sends a settlement, and retries it for as long as `pending` is open. */
  send(settlement: Settlement, pending: Pending): void {
    // Acks without a return value get their own request, so that they do not fail when a request is
    // refused for another job's return value.
    const kind = stringify([isFailure(settlement) ? settlement.verb : settlement, !pending.entry]);
    const waiting = this.#waiting.get(kind);
    if (waiting) waiting.set(pending, settlement);
    else void this.#run(kind, new Map([[pending, settlement]]));
  }

  async #run(kind: string, waiting: Map<Pending, Settlement>): Promise<void> {
    this.#waiting.set(kind, waiting);
    for (let failures = 0; ;) {
      // Yield to the event loop, so that handlers that finish together share the request.
      await nextTurn();
      for (const pending of waiting.keys()) if (!pending.isOpen) waiting.delete(pending);
      let length = 0;
      const fits = (pending: Pending) =>
        (length += lengthOf(pending, waiting.get(pending) as Failure)) <= MAX_RESULTS_LENGTH;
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
    let body = stringify({ ...fields, receipts: batch.map(({ receipt }) => receipt) });
    if (batch[0]!.entry)
      body = `${body.slice(0, -1)},"results":[${batch.map(({ entry }) => entry)}]}`;
    // If the connection hangs, the timeout must leave time for another extension within the lease.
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
