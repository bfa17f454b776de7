import { type LogConfig } from './log-config.js';
import { sizeOfSegments, type SegmentFacts } from './segment-facts.js';

/** The decision of retention. */
export interface RetentionPlan {
  /** How many of the oldest closed segments to delete. */
  readonly deleteCount: number;
  /** Whether the whole active segment has expired. It can be deleted once it is closed. */
  readonly closeActive: boolean;
}

/**
 * Decides which closed segments to delete, from the oldest on: those before the log's start, those
 * older than retentionMs, and those beyond retentionBytes. Keeps data that cannot be read yet.
 */
export function planRetention(input: {
  /** All segments in order, the active one last. */
  readonly segments: readonly SegmentFacts[];
  readonly startOffset: number;
  readonly highWatermark: number;
  readonly config: LogConfig;
  readonly now: number;
}): RetentionPlan {
  const { segments, startOffset, highWatermark, config, now } = input;
  const byPolicy = config.cleanupPolicy !== 'compact';
  const expired = (segment: SegmentFacts): boolean =>
    byPolicy && config.retentionMs >= 0 && newestTime(segment) < now - config.retentionMs;
  let excess =
    byPolicy && config.retentionBytes >= 0 ? sizeOfSegments(segments) - config.retentionBytes : 0;
  let deleteCount = 0;
  for (; deleteCount < segments.length - 1; deleteCount++) {
    const segment = segments[deleteCount]!;
    const end = segments[deleteCount + 1]!.baseOffset;
    const tooLarge = excess >= segment.sizeBytes && segment.sizeBytes > 0;
    if (end > highWatermark || !(end <= startOffset || expired(segment) || tooLarge)) break;
    excess -= segment.sizeBytes;
  }
  const active = segments.at(-1);
  const allGone = deleteCount === segments.length - 1;
  const closeActive = active !== undefined && active.sizeBytes > 0 && allGone && expired(active);
  return { deleteCount, closeActive };
}

/** The latest record's timestamp; without timestamps, the time when the segment was created. */
function newestTime({ maxTimestamp, createdAt }: SegmentFacts): number {
  return maxTimestamp < 0 ? createdAt : maxTimestamp;
}
