import { WaitQueue } from './wait-queue.js';

/** The longest delay that Node's timers accept. */
const FOREVER_MS = 2 ** 31 - 1;

/** The right to work. */
export interface Permit {
  readonly isReleased: boolean;
  /** Idempotent. */
  release(): void;
}

/**
 * Lets a limited number of callers work at once, in the order of their arrival. Use p-limit if no
 * caller gives up waiting and no permit expires.
 */
export class Semaphore {
  private readonly waiting = new WaitQueue<number, Permit>();

  constructor(private free: number) {}

  /** Whether a caller waits. */
  get hasWaiters(): boolean {
    return this.waiting.size > 0;
  }

  /**
   * @param lastsMs the permit expires after this time, so a stuck caller blocks nobody
   * @returns undefined if the signal aborts first
   */
  acquire(lastsMs: number, signal: AbortSignal): Promise<Permit | undefined> {
    const permit = this.waiting.wait(lastsMs, FOREVER_MS, signal);
    this.serve();
    return permit;
  }

  private serve(): void {
    this.waiting.serve((lastsMs) => (this.free > 0 ? this.grant(lastsMs) : undefined));
  }

  private grant(lastsMs: number): Permit {
    this.free -= 1;
    const release = (): void => {
      if (permit.isReleased) return;
      permit.isReleased = true;
      clearTimeout(timer);
      this.free += 1;
      this.serve();
    };
    const permit = { isReleased: false, release };
    const timer = setTimeout(release, lastsMs);
    return permit;
  }
}
