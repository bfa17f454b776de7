import { monotonicMs } from '../support/monotonic.mjs';
import { p50, p99 } from '../webhooks/figures.mjs';

/** Messages are given up as lost when nothing has happened for so long. */
const PATIENCE_MS = 60_000;

/** Messages with this number precede a measurement, and are no part of it. */
export const PROBE = -1;

/** What happened to each message of one measurement, by its number. */
export class Tally {
  /** Acknowledged probes. */
  probes = 0;
  #in = 0;
  #out = 0;
  #twice = 0;
  #lastAckAt;
  #complete;
  #watchdog;

  constructor(count) {
    this.count = count;
    this.sentAt = new Float64Array(count);
    this.storedAt = new Float64Array(count);
    this.receivedAt = new Float64Array(count);
    this.isAcknowledged = new Uint8Array(count);
    /** Resolves when every message is acknowledged. Rejects if the queue stands still before. */
    this.completed = new Promise((resolve, reject) => {
      this.#complete = resolve;
      let before = 0;
      this.#watchdog = setInterval(() => {
        if (this.#in + this.#out === before) reject(new Error(`Messages are missing: ${this}`));
        before = this.#in + this.#out;
      }, PATIENCE_MS);
    });
  }

  get isComplete() {
    return this.#out === this.count;
  }

  /** The server has confirmed the messages from `from` to before `to`. */
  stored(from, to, sentAt) {
    this.sentAt.fill(sentAt, from, to);
    this.storedAt.fill(monotonicMs(), from, to);
    this.#in += to - from;
  }

  received(number) {
    if (number === PROBE) return;
    if (this.receivedAt[number] > 0) this.#twice += 1;
    else this.receivedAt[number] = monotonicMs();
  }

  acknowledged(number) {
    if (number === PROBE) this.probes += 1;
    if (number === PROBE || this.isAcknowledged[number] === 1) return;
    this.isAcknowledged[number] = 1;
    this.#out += 1;
    if (!this.isComplete) return;
    this.#lastAckAt = monotonicMs();
    clearInterval(this.#watchdog);
    this.#complete();
  }

  /** The rate since `from`, and milliseconds from a send to its confirmation and to its arrival. */
  figures(from) {
    const to = this.#lastAckAt;
    const sinceSent = (times) => {
      const spans = times.map((at, number) => at - this.sentAt[number]);
      return { p50: p50(spans), p99: p99(spans) };
    };
    return {
      counts: String(this),
      window: { from, to },
      perSecond: (this.count * 1000) / (to - from),
      stored: sinceSent(this.storedAt),
      received: sinceSent(this.receivedAt),
    };
  }

  toString() {
    return `${this.#in} in, ${this.#out} out, ${this.#twice} twice`;
  }
}
