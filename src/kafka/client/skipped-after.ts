import type { Gap, Position } from '#model/log/position.js';
import { LogOffsetOutOfRange, LogUnreadable } from './log.errors.js';
import type { PositionLost } from './partition-loop.js';

/**
 * The events that reading skips after an error at the position. Undefined: the topic was deleted, or
 * its log was truncated.
 */
export function skippedAfter(
  error: PositionLost,
  { topicId, offset: from }: Position,
): Gap | undefined {
  if (error instanceof LogUnreadable) {
    return { reason: 'unreadable', topicId, from, to: error.range.nextOffset };
  }
  if (!(error instanceof LogOffsetOutOfRange)) return undefined;
  const { startOffset: to } = error.bounds;
  return from < to ? { reason: 'expired', topicId, from, to } : undefined;
}
