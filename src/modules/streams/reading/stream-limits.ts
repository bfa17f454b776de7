/** Limits of a process's readers. Times in milliseconds, sizes in bytes. */
export interface StreamLimits {
  /** Bytes for all partitions of one reader together. */
  readonly windowBytes: number;
  readonly minSliceBytes: number;
  readonly maxSliceRecords: number;
  /** Events in one write to a connection. */
  readonly chunkEvents: number;
  readonly chunkBytes: number;
  readonly heartbeatMs: number;
  /** A client that accepts nothing for this time is disconnected. */
  readonly stallMs: number;
  /** How long a long-poll reader keeps its partitions between two polls. */
  readonly pollIdleMs: number;
  /** How often a process with readers checks the database. */
  readonly tickMs: number;
  /** How often to check for new partitions. */
  readonly topicRefreshMs: number;
}

/** Suitable for a laptop and a small server. A reader needs at most about two windows. */
export const defaultStreamLimits: StreamLimits = {
  windowBytes: 1024 * 1024,
  minSliceBytes: 64 * 1024,
  maxSliceRecords: 1_000,
  chunkEvents: 500,
  chunkBytes: 512 * 1024,
  heartbeatMs: 15_000,
  stallMs: 60_000,
  pollIdleMs: 15_000,
  tickMs: 500,
  topicRefreshMs: 5_000,
};

/** Nest injection token of the StreamLimits. */
export const STREAM_LIMITS = Symbol('StreamLimits');

/** The size of a slice, for a reader with so many partitions. */
export const sliceLimits = (limits: StreamLimits, partitions: number) => ({
  maxBytes: Math.max(
    limits.minSliceBytes,
    Math.floor(limits.windowBytes / Math.max(1, partitions)),
  ),
  maxRecords: limits.maxSliceRecords,
});
