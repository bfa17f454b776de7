import { setTimeout as pause } from 'node:timers/promises';

/** Work that repeats at a steady pace, and ends together. */
export class Loops {
  #stop = new AbortController();
  #running = new Set();
  signal = this.#stop.signal;

  constructor(onError) {
    this.onError = onError;
  }

  /** Repeats `work(round, signal)`. Rounds do not overlap, and late ones are made up for. */
  every(seconds, work) {
    const loop = async () => {
      for (let [round, due] = [0, performance.now()]; !this.signal.aborted;) {
        if (performance.now() < due) await pause(Math.min(1000, due - performance.now()));
        else {
          await work(round, this.signal).catch(this.onError);
          [round, due] = [round + 1, due + seconds * 1000];
        }
      }
    };
    this.add(loop());
  }

  /** Lets `end` wait for this promise too. */
  add(promise) {
    const running = promise.catch(this.onError).finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  async end() {
    this.#stop.abort();
    while (this.#running.size > 0) await Promise.all(this.#running);
  }
}
