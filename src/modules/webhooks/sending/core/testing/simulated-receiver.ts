import { ConcurrencyLimit, type LimitRange } from '../concurrency-limit.js';

/** A receiver, and the process that sends to it, in virtual milliseconds. */
export interface SimulatedReceiver {
  /** Requests that it works on at the same time; the others wait in turn. */
  readonly workers: number;
  readonly workMs: number;
  /** Time on the network, both ways together. */
  readonly tripMs?: number;
  /** Work times vary at random by up to this share. */
  readonly spread?: number;
  /** Processor time of the sending process for each request. */
  readonly sendMs?: number;
  /** The sending process takes note of answers only at the end of each turn of its event loop. */
  readonly turnMs?: number;
}

interface Sent {
  readonly startedAt: number;
  readonly endsAt: number;
  readonly among: number;
}

/** Sends events to a simulated receiver, as far as a concurrency limit allows. */
export class SimulatedSending {
  readonly limit: ConcurrencyLimit;
  now = 0;
  timeouts = 0;
  /** The most requests that were under way at once. */
  most = 0;
  private underWay: Sent[] = [];
  /** When the receiver ends its last requests, as many as it has workers. */
  private busyUntil: number[] = [];
  private processFreeAt = 0;
  private seed = 1;

  constructor(
    public receiver: SimulatedReceiver,
    range: LimitRange = { from: 16, to: 256 },
    private readonly timeoutMs = 15_000,
  ) {
    this.limit = new ConcurrencyLimit(range);
  }

  /** Delivers events that all wait already. @returns deliveries per second */
  deliver(events: number): number {
    const began = this.now;
    let waiting = events;
    const pump = (): boolean => {
      const before = waiting;
      for (; waiting > 0 && this.underWay.length < this.limit.value; waiting -= 1) this.start();
      return waiting < before;
    };
    pump();
    while (this.underWay.length > 0) {
      const { startedAt, endsAt, among } = this.underWay.shift()!;
      const wasFull = this.underWay.length + 1 >= this.limit.value;
      this.now = endsAt;
      const tookMs = endsAt - startedAt;
      const delivered = tookMs < this.timeoutMs;
      if (!delivered) this.timeouts += 1;
      const heldBack = pump() && wasFull;
      this.limit.ended({ delivered, tookMs, timeoutMs: this.timeoutMs, among, heldBack });
    }
    return (events * 1_000) / (this.now - began);
  }

  private start(): void {
    const { workers, workMs, tripMs = 0, spread = 0, sendMs = 0, turnMs = 0 } = this.receiver;
    this.processFreeAt = Math.max(this.now, this.processFreeAt) + sendMs;
    const arrivesAt = this.processFreeAt + tripMs / 2;
    const beginsAt = Math.max(arrivesAt, this.workerFreeAt(workers));
    const doneAt = beginsAt + workMs * (1 + spread * (2 * this.random() - 1));
    if (workers < Infinity) this.busyUntil.push(doneAt);
    const answeredAt = doneAt + tripMs / 2;
    const noticedAt = turnMs === 0 ? answeredAt : Math.ceil(answeredAt / turnMs) * turnMs;
    const endsAt = Math.min(noticedAt, this.now + this.timeoutMs);
    const sent = { startedAt: this.now, endsAt, among: this.underWay.length + 1 };
    const index = this.underWay.findLastIndex((other) => other.endsAt <= endsAt) + 1;
    this.underWay.splice(index, 0, sent);
    this.most = Math.max(this.most, this.underWay.length);
  }

  /** Takes the worker that is free first. */
  private workerFreeAt(workers: number): number {
    if (this.busyUntil.length < workers) return 0;
    const first = Math.min(...this.busyUntil);
    this.busyUntil.splice(this.busyUntil.indexOf(first), 1);
    return first;
  }

  /** The same numbers in every run. */
  private random(): number {
    this.seed = (this.seed * 48_271) % 2_147_483_647;
    return this.seed / 2_147_483_647;
  }
}
