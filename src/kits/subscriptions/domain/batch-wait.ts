/** Less than half, because health warns when an event has used up half of its retention. */
const SHARE_OF_RETENTION = 1 / 3;

/**
 * How long a batch may stay open, in milliseconds. After a crash its events are read from the topic
 * again, so it must close while the topic still has them. Pure.
 * @param retentionSeconds of the topic; -1: forever; undefined: unknown
 */
export const batchWaitMs = (maxSeconds: number, retentionSeconds = -1): number =>
  Math.min(maxSeconds, retentionSeconds < 0 ? Infinity : retentionSeconds * SHARE_OF_RETENTION) *
  1_000;
