import { WakeUp } from './wake-up.js';

const SOON_MS = 500;
const DRAIN_MS = 200;

/** What a background job does, and when. */
export interface BackgroundWork {
  /** Must be safe to interrupt at any point. `stopped` aborts when the job stops. */
  readonly run: (stopped: AbortSignal) => Promise<unknown>;
  /** The pause before the next run. */
  readonly pauseMs: () => number;
  /** Gets the first error of each series of failed runs. */
  readonly onError: (error: unknown) => void;
}

/** Repeats work with pauses, one run at a time. */
export class BackgroundJob {
  private readonly stopping = new AbortController();
  private readonly wakeUp = new WakeUp();
  private readonly ended = new WakeUp();
  private early: NodeJS.Timeout | undefined;

  constructor(private readonly work: BackgroundWork) {}

  /** Begins with a pause, so that the job does not slow down the start of the process. */
  start(): void {
    void this.repeat(this.stopping.signal);
  }

  /** Asks for a run in half a second. Further calls until then share that run. */
  soon(): void {
    this.early ??= setTimeout(() => {
      this.early = undefined;
      this.wakeUp.wake();
    }, SOON_MS).unref();
  }

  /** Waits only briefly for a run, because it may hang on a server that is down. */
  async stop(): Promise<void> {
    clearTimeout(this.early);
    this.stopping.abort();
    await this.ended.wait(DRAIN_MS);
  }

  private async repeat(stopped: AbortSignal): Promise<void> {
    let failing = false;
    for (;;) {
      await this.wakeUp.wait(this.work.pauseMs(), stopped);
      if (stopped.aborted) return this.ended.wake();
      try {
        await this.work.run(stopped);
        failing = false;
      } catch (error) {
        if (!failing && !stopped.aborted) this.work.onError(error);
        failing = true;
      }
    }
  }
}
