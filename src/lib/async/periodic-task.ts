import { untilNextTick } from './wait.js';

const SOON_MS = 500;

/** What a periodic task does, and when. */
export type PeriodicWork = {
  /** `stopped` aborts when the task stops. */
  readonly run: (stopped: AbortSignal) => Promise<unknown> | void;
  /** While this is false, the task has no timer. The next `start` resumes it. */
  readonly isNeeded?: () => boolean;
} & (
  | {
      /** The time from the start of a run to the next. Runs that would overlap are skipped. */
      readonly everyMs: number;
    }
  | {
      /**
       * Like `everyMs`, but the second run comes early, so that all polls of the process fall on the
       * same moments. `RowProbe` then serves them with one statement. Use whole seconds.
       */
      readonly pollEveryMs: number;
    }
  | {
      /** The time from the end of a run to the next. */
      readonly pauseMs: () => number;
    }
);

/** Receives the failures of a task until the task stops. */
export interface TaskListener {
  /** @param failures the number of failed runs in a row, from 1 */
  readonly onError: (error: unknown, failures: number) => void;
  /** A run has succeeded after a failure. */
  readonly onRecovery?: () => void;
}

/**
 * Repeats work, one run at a time. Its timers do not keep the process alive. Create it with
 * `TaskRunner.add`, which also starts and stops it.
 */
export class PeriodicTask {
  private readonly stopping = new AbortController();
  private started = false;
  private timer: NodeJS.Timeout | undefined;
  private wakeTimer: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;
  private runsAgain = false;
  private failures = 0;

  /** @param listener without it, the work must not fail */
  constructor(
    private readonly work: PeriodicWork,
    private readonly listener?: TaskListener,
  ) {}

  /** Whether the last run has failed. */
  get isFailing(): boolean {
    return this.failures > 0;
  }

  /** Begins with a pause, or with a run if `now` is set. Changes nothing while a run is planned. */
  start({ now = false } = {}): void {
    this.started = true;
    if (now) this.wake();
    else if (this.timer === undefined && this.running === undefined) this.schedule();
  }

  /** Asks for a run now, or right after the present one. Does nothing unless the task is active. */
  wake(): void {
    if (!this.isActive) return;
    if (this.running === undefined) void this.run();
    else this.runsAgain = true;
  }

  /** Calls `wake` in half a second. Further calls until then share that run. */
  wakeSoon(): void {
    this.wakeTimer ??= setTimeout(() => {
      this.wakeTimer = undefined;
      this.wake();
    }, SOON_MS).unref();
  }

  /** Joins the present run, or starts one, also before `start` and after `stop`. */
  run(): Promise<void> {
    if (this.running !== undefined) return this.running;
    clearTimeout(this.timer);
    this.timer = undefined;
    const startedAt = performance.now();
    // The work begins in a microtask, so that it finds `running` set if it calls this task.
    this.running = Promise.resolve()
      .then(() => this.attempt())
      .finally(() => {
        const { runsAgain } = this;
        this.running = undefined;
        this.runsAgain = false;
        if (runsAgain) this.wake();
        else this.schedule(performance.now() - startedAt);
      });
    return this.running;
  }

  /** Resolves when the present run has ended. */
  async idle(): Promise<void> {
    await this.running;
  }

  /** Ends the task for good. Resolves when the present run has ended. */
  stop(): Promise<void> {
    this.stopping.abort();
    clearTimeout(this.timer);
    clearTimeout(this.wakeTimer);
    return this.idle();
  }

  private get isActive(): boolean {
    return this.started && !this.stopping.signal.aborted;
  }

  /** @param ranMs the duration of the run that has just ended, if any */
  private schedule(ranMs?: number): void {
    if (!this.isActive || this.work.isNeeded?.() === false) return;
    // Node keeps a list of timers for each distinct duration.
    this.timer = setTimeout(() => void this.run(), Math.round(this.pauseAfter(ranMs))).unref();
  }

  private pauseAfter(ranMs: number | undefined): number {
    const { work } = this;
    if ('everyMs' in work) return work.everyMs - ((ranMs ?? 0) % work.everyMs);
    if ('pauseMs' in work) return work.pauseMs();
    return ranMs === undefined ? work.pollEveryMs : untilNextTick(work.pollEveryMs);
  }

  private async attempt(): Promise<void> {
    const { signal } = this.stopping;
    try {
      await this.work.run(signal);
      if (this.isFailing && !signal.aborted) this.listener?.onRecovery?.();
      this.failures = 0;
    } catch (error) {
      if (this.listener === undefined) throw error;
      this.failures += 1;
      if (!signal.aborted) this.listener.onError(error, this.failures);
    }
  }
}
