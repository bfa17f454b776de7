import { after } from '../signals.js';

/** Deadlines that lie closer together than this share a call. */
const MIN_PAUSE_MS = 10;

/** One timer for many deadlines. Times are those of `performance.now()`. */
export class Alarm {
  readonly #ring: () => void;
  #cancel: (() => void) | undefined;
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
    this.#cancel = after(Math.max(MIN_PAUSE_MS, at - performance.now()), () => {
      this.clear();
      this.#ring();
    });
  }

  /** Keeps it from ringing until the next `setBy`. */
  clear(): void {
    this.#cancel?.();
    this.#at = Infinity;
  }
}
