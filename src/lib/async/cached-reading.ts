import { systemClock, type Clock } from '#lib/time/clock.js';
import { waitAtMost } from './wait.js';

const FRESH_MS = 1_000;
/** An older value would mislead more than none. */
const USABLE_MS = 300_000;
/** A working server answers far sooner. A scrape of metrics that timed out would end all alerts. */
const PEEK_WAIT_MS = 200;
/** `recent` keeps a value for a multiple of its reading's duration, which limits the load. */
const RECENT = { durationFactor: 10, maxAgeMs: 10_000, waitMs: 300, usableMs: 90_000 };

/** The options of a cached reading. */
export interface ReadingOptions {
  readonly clock?: Pick<Clock, 'monotonicMs'>;
  /** Gets the first error of each series of failures. */
  readonly onError?: (error: unknown) => void;
}

/** Reads a value from a server on demand, once for all callers. They share a failure too. */
export class CachedReading<Value> {
  private running: Promise<Value | undefined> | undefined;
  private startedAt = 0;
  private endedAt = -Infinity;
  /** The outcome of the last reading. A failure replaces the value. */
  private last: { value?: Value; durationMs?: number; error?: unknown } = {};

  constructor(
    private readonly read: () => Promise<Value>,
    private readonly options: ReadingOptions = {},
  ) {}

  /** Starts a reading, or joins the running one. @returns undefined if it fails */
  fresh(): Promise<Value | undefined> {
    return (this.running ??= this.run().finally(() => (this.running = undefined)));
  }

  /** Returns a value that is at most a second old. @throws the error of the reading */
  async get(): Promise<Value> {
    if (this.ageMs >= FRESH_MS) await this.fresh();
    if ('error' in this.last) throw this.last.error;
    return this.last.value!;
  }

  /**
   * Serves probes and metrics, which must answer while the server hangs. It renews a value that is
   * `maxAgeMs` old, but returns the old one once the reading has taken `waitMs`.
   * @returns undefined if there is no value, or if the last reading has failed
   */
  async peek(maxAgeMs = 0, waitMs = PEEK_WAIT_MS): Promise<Value | undefined> {
    if (this.ageMs >= maxAgeMs) {
      const reading = this.fresh();
      await waitAtMost(Math.max(0, this.startedAt + waitMs - this.now), reading);
    }
    return this.ageMs < USABLE_MS ? this.last.value : undefined;
  }

  /** Like `peek`, for costly readings that users view. Without a usable value, it waits for one. */
  recent(): Promise<Value | undefined> {
    if (this.ageMs > RECENT.usableMs) return this.fresh();
    const maxAgeMs = Math.max(FRESH_MS, (this.last.durationMs ?? 0) * RECENT.durationFactor);
    return this.peek(Math.min(maxAgeMs, RECENT.maxAgeMs), RECENT.waitMs);
  }

  private get now(): number {
    return (this.options.clock ?? systemClock).monotonicMs();
  }

  private get ageMs(): number {
    return this.now - this.endedAt;
  }

  private async run(): Promise<Value | undefined> {
    this.startedAt = this.now;
    try {
      const value = await this.read();
      this.last = { value, durationMs: this.now - this.startedAt };
    } catch (error) {
      if (!('error' in this.last)) this.options.onError?.(error);
      this.last = { error };
    }
    this.endedAt = this.now;
    return this.last.value;
  }
}
