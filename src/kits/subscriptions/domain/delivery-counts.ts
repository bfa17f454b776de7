import type { GapReason } from '#model/deliveries/delivery-shapes.js';

/** The upper bounds of the latency's buckets, from a live event to a day of retries. */
export const LATENCY_BOUNDS_MS: readonly number[] = [
  5, 25, 100, 250, 1_000, 5_000, 30_000, 120_000, 600_000, 3_600_000, 86_400_000,
];

/**
 * What this process has delivered and lost for one kind and topic, since its start. Plain numbers,
 * because every event adds to them.
 */
export class DeliveryCounts {
  events = 0;
  bytes = 0;
  succeededAttempts = 0;
  failedAttempts = 0;
  deadLetters = 0;
  superseded = 0;
  readonly gaps: Partial<Record<GapReason, { gaps: number; events: number }>> = {};
  /** Events by their time from publishing to delivery. The last bucket has no bound. */
  readonly latencies = new Float64Array(LATENCY_BOUNDS_MS.length + 1);
  latencySumMs = 0;
  /** Neighbours in the log have the same latency, so they share one search for its bucket. */
  private lastLatencyMs = 0;
  private lastBucket = 0;

  /**
   * Adds delivered events. Times are Unix milliseconds.
   * @param bytes their size together
   * @param publishedAt their timestamp in Kafka; -1: unknown
   */
  delivered(events: number, bytes: number, publishedAt: number, now: number): void {
    this.events += events;
    this.bytes += bytes;
    if (publishedAt < 0) return;
    // The publisher's clock may be ahead.
    const latencyMs = Math.max(0, now - publishedAt);
    if (latencyMs !== this.lastLatencyMs) {
      this.lastLatencyMs = latencyMs;
      this.lastBucket = bucketOf(latencyMs);
    }
    this.latencies[this.lastBucket]! += events;
    this.latencySumMs += events * latencyMs;
  }

  /** Adds a new or grown gap with so many offsets. */
  lost(reason: GapReason, events: number): void {
    const counts = (this.gaps[reason] ??= { gaps: 0, events: 0 });
    counts.gaps += 1;
    counts.events += events;
  }
}

function bucketOf(latencyMs: number): number {
  let bucket = 0;
  while (bucket < LATENCY_BOUNDS_MS.length && latencyMs > LATENCY_BOUNDS_MS[bucket]!) bucket += 1;
  return bucket;
}
