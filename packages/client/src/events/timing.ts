import { requireThat } from '../errors.js';
import type { NewEvent } from './events.js';

/** When to publish an event: either a time or a delay. */
export type Timing = {
  /** Takes the place of the event with the same `id`, also if that has been published. */
  readonly replace?: boolean;
} & (
  | { readonly publishAt: Date | string; readonly delaySeconds?: undefined }
  | { readonly delaySeconds: number; readonly publishAt?: undefined }
);

/**
 * Checks a timing, and writes its time as text.
 * @throws MillraceError CLIENT.ARGUMENT_INVALID
 */
export function timingOf(event: NewEvent, timing: Timing) {
  const { publishAt: at, delaySeconds, replace = false } = timing;
  // An invalid Date gives null.
  const publishAt = typeof at === 'object' ? at?.toJSON() : at;
  requireThat(
    at === undefined ? Number.isFinite(delaySeconds) : publishAt && delaySeconds === undefined,
    'Pass either a time as "publishAt", or a number as "delaySeconds".',
  );
  requireThat(
    replace === false || (replace === true && event?.id),
    '"replace" must be true or false, and needs an event with an "id".',
  );
  // A computed delay may have passed already, like a time.
  return { publishAt, delaySeconds: delaySeconds && Math.max(0, delaySeconds), replace };
}
