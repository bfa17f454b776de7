import { isEdge } from '../runtime.js';
import { abortable } from '../signals.js';

/**
 * Lets callers share one run of some work, and remembers its success. They continue in the order
 * of their calls. A caller's signal ends only its own wait, and the run stops when nobody waits.
 */
export const once = <Result extends object>(work: (signal: AbortSignal) => Promise<Result>) => {
  let done: Result | undefined;
  let shared: { result: Promise<Result>; stop: AbortController; waiting: number } | undefined;
  const start = (stop = new AbortController()) => ({ result: work(stop.signal), stop, waiting: 0 });
  return async (signal?: AbortSignal): Promise<Result> => {
    if (done) return done;
    // An edge runtime drops a request's work without notice, so no other request may wait for it.
    if (isEdge) queueMicrotask(() => (shared = undefined));
    const run = shared?.waiting ? shared : (shared = start());
    run.waiting += 1;
    try {
      return (done = await abortable(run.result, signal));
    } finally {
      if ((run.waiting -= 1) === 0) run.stop.abort();
    }
  };
};
