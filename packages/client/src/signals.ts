import type { MillraceError } from './errors.js';
import { isEdge } from './runtime.js';

/** Names an option that only a relay passes. It may come from another bundle than its client. */
export const GIVES_UP = Symbol.for('millrace.givesUp');

/** The options that end the retries of `publish` and `schedule`. */
export interface Attempts {
  /** Also breaks off a request that is under way. */
  readonly signal?: AbortSignal;
  /** Is asked after each transient error. */
  readonly [GIVES_UP]?: (error: MillraceError) => boolean;
}

const callbacks = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Calls back when the signal aborts, or at once if it has. All calls share one listener, because
 * Node warns about more than ten.
 * @returns a function that cancels the callback
 */
export function onAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  // Read it once. A lease's signal looks at the clock then, and may abort between two reads.
  const isAborted = signal?.aborted;
  if (isAborted) callback();
  if (signal === undefined || isAborted) return () => {};
  const waiting = callbacks.get(signal) ?? new Set();
  if (!callbacks.has(signal)) {
    callbacks.set(signal, waiting);
    signal.addEventListener('abort', () => waiting.forEach((call) => call()), { once: true });
  }
  waiting.add(callback);
  return () => void waiting.delete(callback);
}

/**
 * Calls back after the time. It waits for 24 days at most, because a longer timer would fire at once.
 * @returns a function that cancels the callback
 */
export function after(ms: number, callback: () => void, keepsAlive = true): () => void {
  const timer = setTimeout(callback, Math.min(ms, 2 ** 31 - 1));
  if (!keepsAlive) timer.unref();
  return () => clearTimeout(timer);
}

/** Resolves after the time, or as soon as the signal aborts. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const clear = after(ms, () => {
      cancel();
      resolve();
    });
    const cancel = onAbort(signal, () => {
      clear();
      resolve();
    });
  });
}

/** Taken at the import, so that workers go on when a test of the application fakes the timers. */
const realImmediate = globalThis.setImmediate as typeof setImmediate | undefined;

/** Resolves after the promise callbacks and the input that are due. A timer takes a millisecond. */
export const nextTurn = (): Promise<void> =>
  new Promise((resolve) => {
    // The edge runtime of Next.js has a `setImmediate` that throws.
    if (isEdge) return void setTimeout(resolve);
    (globalThis.setImmediate ?? setTimeout)(resolve);
    if (realImmediate !== globalThis.setImmediate) realImmediate?.(resolve);
  });

/** Awaits work that may ignore the signal. @throws the signal's reason as soon as it aborts */
export function abortable<T>(work: Promise<T>, signal?: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = onAbort(signal, () => reject(signal!.reason));
    void work.then(resolve, reject).then(cancel);
  });
}

/** Awaits work that ends with the controller's signal, and aborts it if it takes too long. */
export async function within<T>(ms: number, limit: AbortController, work: Promise<T>): Promise<T> {
  const cancel = after(ms, () => limit.abort(silence(ms)));
  try {
    return await work;
  } finally {
    cancel();
  }
}

/** The error for a peer that has not answered for this long. */
export const silence = (ms: number): Error => new Error(`no data for ${ms / 1000} s`);
