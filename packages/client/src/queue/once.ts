import { isEdge } from '../runtime.js';
import { onAbort } from '../signals.js';

/**
 * Lets callers share one run of some work, and remembers its success. They continue in the order
 * of their calls. A caller's signal ends only its own wait, and the run stops when nobody waits.
 */
export const once = <Result>(work: (signal: AbortSignal) => Promise<Result>) => {
  let done: Promise<Result> | undefined;
  let shared: { result: Promise<Result>; stop: AbortController; waiting: number } | undefined;
  const start = (stop = new AbortController()) => ({ result: work(stop.signal), stop, waiting: 0 });
  return (signal?: AbortSignal): Promise<Result> =>
    done ??
    new Promise((resolve, reject) => {
      // An edge runtime drops a request's work without notice, so no other request may wait for it.
      if (isEdge) queueMicrotask(() => (shared = undefined));
      const run = shared?.waiting ? shared : (shared = start());
      run.waiting += 1;
      const cancel = onAbort(signal, () => {
        if ((run.waiting -= 1) === 0) run.stop.abort();
        reject(signal!.reason);
      });
      run.result.then(
        (result) => {
          cancel();
          done = run.result;
          resolve(result);
        },
        (error) => {
          cancel();
          run.waiting = 0;
          reject(error);
        },
      );
    });
};
