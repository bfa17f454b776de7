/** Lets one waiter sleep until a wake-up, a timeout or an abort signal. */
export class WakeUp {
  private awake = false;
  private wakeWaiter: (() => void) | undefined;

  /** Wakes the waiter. If there is none, the next wait ends immediately. */
  wake(): void {
    this.awake = true;
    this.wakeWaiter?.();
  }

  /** Forgets earlier calls of `wake`. Call it before the work that they asked for. */
  reset(): void {
    this.awake = false;
  }

  /** Never rejects. Without `ms`, it waits without a timer. */
  async wait(ms?: number, signal?: AbortSignal): Promise<void> {
    if (!this.awake && signal?.aborted !== true) await this.sleep(ms, signal);
    this.awake = false;
    this.wakeWaiter = undefined;
  }

  private sleep(ms: number | undefined, signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve) => {
      const finish = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', finish);
        resolve();
      };
      const timer = ms === undefined ? undefined : setTimeout(finish, ms);
      signal?.addEventListener('abort', finish, { once: true });
      this.wakeWaiter = finish;
    });
  }
}
