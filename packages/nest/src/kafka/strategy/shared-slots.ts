import type { MillraceError, WorkContext } from '@millrace/client';

/** A job's signal is costly, so only a handler that takes this long is watched. */
const WATCH_AFTER_MS = 1_000;

/** Limits how many handlers run at once in a process, over all topics. They start in their order. */
export class SharedSlots {
  private readonly waiting: (() => void)[] = [];

  constructor(private free: number) {}

  /** @throws the handler's error, or the reason why the job must not start any more */
  async run(work: WorkContext, handler: () => Promise<void>): Promise<void> {
    const waits = this.free === 0;
    if (waits) await new Promise<void>((resolve) => this.waiting.push(resolve));
    else this.free -= 1;
    let isHeld = true;
    const release = (): void => {
      const next = isHeld ? this.waiting.shift() : undefined;
      if (next) next();
      else if (isHeld) this.free += 1;
      isHeld = false;
    };
    // The worker leaves a handler behind when its time is up. It must not keep its slot for ever.
    const timer = setTimeout(() => {
      const { signal } = work;
      const check = (): void => {
        if ((signal.reason as MillraceError | undefined)?.code === 'CLIENT.HANDLER_TIMEOUT')
          release();
      };
      signal.addEventListener('abort', check);
      check();
    }, WATCH_AFTER_MS);
    try {
      if (waits) for (const signal of [work.stopping, work.signal]) signal.throwIfAborted();
      await handler();
    } finally {
      clearTimeout(timer);
      release();
    }
  }
}
