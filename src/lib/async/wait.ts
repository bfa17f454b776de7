import { setTimeout as delay } from 'node:timers/promises';

/** Resolves after `ms`, or when the signal aborts. */
export async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  try {
    await delay(ms, undefined, { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/**
 * Milliseconds until the monotonic clock reaches the next multiple of `everyMs`. Loops that pause so
 * long run together, and wake the process and its peer only once.
 */
export function untilNextTick(everyMs: number): number {
  // A timer may fire a moment before its tick, which must not count twice.
  const earlyMs = 2;
  return Math.ceil(everyMs + earlyMs - ((performance.now() + earlyMs) % everyMs));
}

/**
 * The result of `work`. If the signal aborts first, rejects with its reason; the work continues,
 * and its result is ignored.
 */
export async function unlessAborted<T>(work: Promise<T>, signal?: AbortSignal): Promise<T> {
  if (signal === undefined) return work;
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(signal.reason);
  if (signal.aborted) abort();
  else signal.addEventListener('abort', abort, { once: true });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** Whether `work` resolves. Never rejects. */
export const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );

/** The result of `work`, or a rejection with `late()` after `ms`. The work continues then. */
export function within<T>(ms: number, work: Promise<T>, late: () => Error): Promise<T> {
  return race<T>(ms, work, (_, reject) => reject(late()));
}

/** The result of `work`, or undefined after `ms`. The work continues then. */
export function waitAtMost<T>(ms: number, work: Promise<T>): Promise<T | undefined> {
  return race<T | undefined>(ms, work, (resolve) => resolve(undefined));
}

async function race<T>(
  ms: number,
  work: Promise<T>,
  onTimeout: (resolve: (value: T) => void, reject: (error: Error) => void) => void,
): Promise<T> {
  const { promise: timeout, resolve, reject } = Promise.withResolvers<T>();
  const timer = setTimeout(onTimeout, ms, resolve, reject);
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
