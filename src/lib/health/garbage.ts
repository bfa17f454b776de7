import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** V8 itself waits for 32 MiB, however small the heap is. */
const ALLOWED_BYTES = 6 * 1024 ** 2;
const CHECK_MS = { busy: 20, quiet: 500 };

let collect: NodeJS.GCFunction | undefined;

/** Collects this thread's young generation, or all of its heap. The thread stops meanwhile. */
export function collectGarbage(part: 'young' | 'all'): void {
  if (collect === undefined) setFlagsFromString('--expose-gc');
  collect ??= runInNewContext('gc') as NodeJS.GCFunction;
  if (part === 'young') collect({ type: 'minor' });
  else collect();
}

/** From now on, collects the young generation whenever buffers have grown by a few megabytes. */
export function collectBuffersEarly(): void {
  let [lowest, last] = [Infinity, 0];
  const check = (): void => {
    const bytes = getHeapStatistics().external_memory;
    // V8 frees buffers in the background, so only a later reading shows what a collection has left.
    lowest = Math.min(lowest, bytes);
    if (bytes - lowest > ALLOWED_BYTES) {
      collectGarbage('young');
      lowest = bytes;
    }
    const isBusy = Math.abs(bytes - last) > ALLOWED_BYTES / 100;
    last = bytes;
    setTimeout(check, isBusy ? CHECK_MS.busy : CHECK_MS.quiet).unref();
  };
  check();
}
