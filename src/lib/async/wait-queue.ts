interface Waiter<Request, Result> {
  readonly request: Request;
  readonly end: (result?: Result) => void;
}

/** Callers that wait for something. They are served in the order of their arrival. */
export class WaitQueue<Request, Result> {
  private readonly waiters = new Set<Waiter<Request, Result>>();

  get size(): number {
    return this.waiters.size;
  }

  /** Joins the queue. @returns undefined after `ms`, or when the signal aborts */
  wait(request: Request, ms: number, signal?: AbortSignal): Promise<Result | undefined> {
    return new Promise((resolve) => {
      if (signal?.aborted) return resolve(undefined);
      const end = (result?: Result): void => {
        clearTimeout(timer);
        signal?.removeEventListener('abort', leave);
        this.waiters.delete(waiter);
        resolve(result);
      };
      const leave = (): void => end();
      const waiter = { request, end };
      const timer = setTimeout(leave, Math.max(0, ms));
      signal?.addEventListener('abort', leave);
      this.waiters.add(waiter);
    });
  }

  /** Serves each caller for which `fulfil` returns a result. */
  serveAny(fulfil: (request: Request) => Result | undefined): void {
    for (const { request, end } of this.waiters) {
      const result = fulfil(request);
      if (result !== undefined) end(result);
    }
  }

  /** Serves callers until `fulfil` returns undefined. */
  serve(fulfil: (request: Request) => Result | undefined): void {
    for (const { request, end } of this.waiters) {
      const result = fulfil(request);
      if (result === undefined) return;
      end(result);
    }
  }
}
