/** Offsets relative to a segment's base have 31 bits, as in Kafka's indexes. */
export const MAX_RELATIVE_OFFSET = 0x7fffffff;

/** A checkpoint's data about a segment, so that opening a log reads no segment files. */
export interface SegmentFacts {
  readonly baseOffset: number;
  readonly sizeBytes: number;
  /** Largest timestamp of a record; -1 without records. */
  readonly maxTimestamp: number;
  /** Last offset of the batch with that timestamp. */
  readonly maxTimestampOffset: number;
  /** The broker's time at the first append, Unix ms. */
  readonly createdAt: number;
}

export const sizeOfSegments = (segments: readonly SegmentFacts[]): number =>
  segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
