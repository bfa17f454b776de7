import { setImmediate as turn } from 'node:timers/promises';

class Timer {
  isCancelled = false;

  constructor(
    public at: number,
    readonly ring: () => void,
    readonly everyMs?: number,
  ) {}

  unref(): this {
    return this;
  }
}

/**
 * A clock for the client's code. Only the timers that are set during `run` follow it. The engine
 * keeps real ones, because a simulation awaits its calls without moving the clock.
 */
export class VirtualTime {
  private timers: Timer[] = [];
  private isRunning = false;
  private immediates = 0;

  constructor(private readonly now: () => number) {}

  /** Replaces the global clock, timers and `Math.random`. @returns the function that restores them */
  install(random: () => number): () => void {
    const real = { setTimeout, setInterval, setImmediate, clearTimeout, clearInterval };
    const realRandom = Math.random;
    const setter =
      (name: 'setTimeout' | 'setInterval') =>
      (ring: () => void, ms = 0) => {
        if (!this.isRunning) return real[name](ring, ms);
        const timer = new Timer(this.now() + ms, ring, name === 'setInterval' ? ms : undefined);
        this.timers.push(timer);
        return timer;
      };
    const clear = (timer?: Timer | NodeJS.Timeout) =>
      timer instanceof Timer ? (timer.isCancelled = true) : real.clearTimeout(timer);
    Object.assign(globalThis, {
      setTimeout: setter('setTimeout'),
      setInterval: setter('setInterval'),
      clearTimeout: clear,
      clearInterval: clear,
      setImmediate: (call: () => void) => ((this.immediates += 1), real.setImmediate(call)),
    });
    Math.random = random;
    Object.defineProperty(performance, 'now', { value: this.now, configurable: true });
    return () => {
      Object.assign(globalThis, real);
      Math.random = realRandom;
      Reflect.deleteProperty(performance, 'now');
    };
  }

  /** Calls `begin` and the timers that are due, and resolves when all that they have started waits. */
  async run(begin: () => void): Promise<void> {
    this.isRunning = true;
    try {
      begin();
      const due = this.timers.filter(({ at }) => at <= this.now());
      this.timers = this.timers.filter(
        ({ at, isCancelled, everyMs }) => !isCancelled && (at > this.now() || everyMs),
      );
      for (const timer of due.sort((one, other) => one.at - other.at)) {
        timer.at += timer.everyMs ?? 0;
        if (!timer.isCancelled) timer.ring();
      }
      do {
        this.immediates = 0;
        await turn();
      } while (this.immediates > 0);
    } finally {
      this.isRunning = false;
    }
  }
}
