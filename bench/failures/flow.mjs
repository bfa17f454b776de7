/** Good and bad events, and the count of those that arrive. */
import { setTimeout as pause } from 'node:timers/promises';

const NOTE = 'n'.repeat(260);
const CHUNK = 1_000;

/** Makes events of about 300 bytes, and handles them. */
export class Flow {
  /** Attempts of bad events. */
  failures = 0;
  #made = 0;
  #good = 0;
  #missing = new Set();

  /** @param patience the seconds that `arrived` waits */
  constructor(patience) {
    this.patience = patience;
  }

  /** Calls `addAll` with new events, two chunks at a time. @param badEvery 0: all are good */
  async send(count, badEvery, addAll) {
    const last = this.#made + count;
    this.#good = 0;
    const sendChunks = async () => {
      while (this.#made < last) {
        const length = Math.min(CHUNK, last - this.#made);
        await addAll(Array.from({ length }, () => this.#make(badEvery)));
      }
    };
    await Promise.all([sendChunks(), sendChunks()]);
  }

  #make(badEvery) {
    const n = (this.#made += 1);
    const isBad = badEvery > 0 && n % badEvery === 0;
    if (!isBad) {
      this.#good += 1;
      this.#missing.add(n);
    }
    return { n, isBad, note: NOTE };
  }

  /** Counts an attempt. @returns whether it succeeds */
  accepts({ n, isBad }) {
    if (isBad) this.failures += 1;
    this.#missing.delete(n);
    return !isBad;
  }

  /** A worker's handler. */
  handle(data) {
    if (!this.accepts(data)) throw new BadJob(`Order ${data.n} has no address`);
  }

  /**
   * Waits for the good events of the last `send`. If some stay away, it prints the count and sets the
   * exit code. @returns the seconds since `began`; NaN: some stayed away
   */
  async arrived(title, began = performance.now()) {
    const end = performance.now() + this.patience * 1000;
    while (this.#missing.size > 0 && performance.now() < end) await pause(5);
    if (this.#missing.size === 0) return (performance.now() - began) / 1000;
    const count = `${this.#good - this.#missing.size} of ${this.#good}`;
    console.log(
      `${title}: STOPPED. Only ${count} good events came in ${this.patience} s. ` +
        `Failed attempts so far: ${this.failures}.`,
    );
    this.#missing.clear();
    process.exitCode = 1;
    return NaN;
  }
}

class BadJob extends Error {}

/** Each event has a key of its own. */
export const keyOf = ({ n }) => `order-${n}`;

/** Publishes one batch. @returns the partition and offset of each event */
export async function publish(platform, topic, all) {
  const common = { specversion: '1.0', source: '/bench', type: 'job' };
  const body = all.map((data) => ({ ...common, id: `${data.n}`, partitionkey: keyOf(data), data }));
  const type = 'application/cloudevents-batch+json';
  return (await platform.call('POST', `/v1/topics/${topic}/events`, body, type)).events;
}

/** Starts a worker of `@millrace/client`. @returns a function that stops it */
export async function work({ origin, environment }, queue, flow, concurrency) {
  const { Millrace } = await import('@millrace/client');
  const client = new Millrace({ url: origin, apiKey: environment.MILLRACE_ADMIN_KEY });
  const stop = new AbortController();
  const working = client.work(queue, ({ event }) => flow.handle(event.data), {
    concurrency,
    signal: stop.signal,
    onError: (error) => error instanceof BadJob || console.error(`${queue}: ${error.message}`),
  });
  return () => {
    stop.abort();
    return working;
  };
}
