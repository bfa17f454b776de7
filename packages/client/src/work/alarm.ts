import { after } from '../signals.js';

/**
 * The timer's shortest delay, so that deadlines that lie close together share one call of `ring`.
 */
const MIN_PAUSE_MS = 10;

/** One timer for many deadlines. Times are those of `performance.now()`. */
export class Alarm {
  readonly #ring: () => void;
  #cancel: (() => void) | undefined;
  #at = Infinity;

  /**
   * @param ring handles what is due, and calls `setBy` for each deadline that remains
   * @param keepsAlive false, only in Node: the process may end while the alarm is set
   */
  constructor(
    ring: () => void,
    private readonly keepsAlive = true,
  ) {
    this.#ring = ring;
  }

  /** Makes the alarm ring at this time, unless it is already set to ring earlier. */
  setBy(at: number): void {
    if (at >= this.#at) return;
    this.clear();
    this.#at = at;
    this.#cancel = after(
      Math.max(MIN_PAUSE_MS, at - performance.now()),
      () => {
        this.clear();
        this.#ring();
      },
      this.keepsAlive,
    );
  }

  /** Keeps the alarm from ringing until the next `setBy`. */
  clear(): void {
    this.#cancel?.();
    this.#at = Infinity;
  }
}
