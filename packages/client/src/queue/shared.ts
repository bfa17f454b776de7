import { isEdge } from '../runtime.js';
import { abortable } from '../signals.js';

/**
 * Lets callers share a run of some work that is under way. They continue in the order
 * of their calls. A caller's signal ends only its own wait, and the run stops when nobody waits.
 */
export function shared<Result>(work: (signal: AbortSignal) => Promise<Result>) {
  let latest: { result: Promise<Result>; stop: AbortController; waiting: number } | undefined;
  const start = (stop = new AbortController()) => ({ result: work(stop.signal), stop, waiting: 0 });
  return async (signal?: AbortSignal): Promise<Result> => {
    // An edge runtime drops a request's work without notice, so no other request may wait for it.
    if (isEdge) queueMicrotask(() => (latest = undefined));
    const run = latest?.waiting ? latest : (latest = start());
    run.waiting += 1;
    try {
      return await abortable(run.result, signal);
    } finally {
      if ((run.waiting -= 1) === 0) run.stop.abort();
    }
  };
}
