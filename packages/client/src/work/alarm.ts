import { clockMs } from '../runtime.js';

/** Deadlines that lie closer together than this share a call. */
const MIN_PAUSE_MS = 10;
/** A timer for more than 24 days would fire at once. */
const MAX_PAUSE_MS = 2 ** 30;

/** One timer for many deadlines. Times are those of `performance.now()`. */
export class Alarm {
  readonly #ring: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #at = Infinity;

  /** @param ring handles what is due, and calls `setBy` for each deadline that remains */
  constructor(ring: () => void) {
    this.#ring = ring;
  }

  /** Makes it ring at this time, unless it rings earlier. */
  setBy(at: number): void {
    if (at >= this.#at) return;
    this.clear();
    this.#at = at;
    const pauseMs = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, at - clockMs()));
    this.#timer = setTimeout(() => {
      this.clear();
      this.#ring();
    }, pauseMs);
  }

  clear(): void {
    clearTimeout(this.#timer);
    this.#at = Infinity;
  }
}
