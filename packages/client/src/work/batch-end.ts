import type { MillraceError } from '../errors.js';
import { after } from '../signals.js';
import type { CallFailure, Task } from './runner.js';

/** A handler that has timed out gets this long to end, before its records start again beside it. */
const TO_END_MS = 5_000;

/** The part of a batch's task that ends it. `onEnd` is called once. */
export function endingOf(
  onEnd: (failure?: CallFailure) => void,
  abort: (reason: MillraceError) => void,
): Pick<Task, 'returned' | 'threw' | 'timedOut'> {
  let timeout: (CallFailure & { cancel(): void }) | undefined;
  let hasEnded = false;
  const end = (failure?: CallFailure): void => {
    if (hasEnded) return;
    hasEnded = true;
    timeout?.cancel();
    onEnd(timeout ?? failure);
  };
  return {
    returned: () => end(),
    threw: (error) => end({ error }),
    timedOut: (error) => {
      timeout = { error, isTimeout: true, cancel: after(TO_END_MS, end) };
      abort(error);
    },
  };
}
