/** Time as a dependency, so that tests need not wait. */
export interface Clock {
  /** Wall-clock time, for display and storage. */
  now(): Date;
  /** Monotonic milliseconds, for durations and deadlines. */
  monotonicMs(): number;
}

/** The machine's clocks. */
export const systemClock: Clock = {
  now: () => new Date(),
  monotonicMs: () => performance.now(),
};

/** Nest injection token of the process's Clock. */
export const CLOCK = Symbol('Clock');
