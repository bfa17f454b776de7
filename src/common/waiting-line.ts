interface Waiter<Wish, Result> {
  readonly wish: Wish;
  readonly end: (result?: Result) => void;
}

/** Callers that wait for something. They are served in the order of their arrival. */
export class WaitingLine<Wish, Result> {
  private readonly waiters = new Set<Waiter<Wish, Result>>();

  get size(): number {
    return this.waiters.size;
  }

  /** Joins the line. @returns undefined after `ms`, or when the signal aborts */
  wait(wish: Wish, ms: number, signal?: AbortSignal): Promise<Result | undefined> {
    return new Promise((resolve) => {
      if (signal?.aborted) return resolve(undefined);
      const end = (result?: Result): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', leave);
        this.waiters.delete(waiter);
        resolve(result);
      };
      const leave = (): void => end();
      const waiter = { wish, end };
      const timer = setTimeout(leave, Math.max(0, ms));
      signal?.addEventListener('abort', leave);
      this.waiters.add(waiter);
    });
  }

  /** Serves callers until `fulfil` returns undefined. */
  serve(fulfil: (wish: Wish) => Result | undefined): void {
    for (const { wish, end } of this.waiters) {
      const result = fulfil(wish);
      if (result === undefined) return;
      end(result);
    }
  }
}
