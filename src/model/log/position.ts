/** A reader's position in a partition, and what it has lost if the log has changed under it. */
import type { GapReason } from '../deliveries/delivery-shapes.js';

/** The next offset to read in a partition of one incarnation of a topic. */
export interface Position {
  /** Kafka's topic id. */
  readonly topicId: string;
  readonly offset: number;
  /**
   * No record before the offset has a newer leader epoch. If the log has one there, it was truncated
   * and has grown again. Undefined or -1: unknown.
   */
  readonly leaderEpoch?: number | undefined;
}

/** Whether both are the same offset of the same incarnation of a topic. */
export const isSamePosition = (one: Position, other: Position): boolean =>
  one.topicId === other.topicId && one.offset === other.offset;

/** Offsets from `from` (inclusive) to `to` (exclusive) that could not be read. */
export interface Gap {
  readonly reason: GapReason;
  /** Kafka's id of the topic that the offsets belong to. */
  readonly topicId: string;
  readonly from: number;
  readonly to: number;
}

/** The current state of the log. */
export interface LogState {
  readonly topicId: string;
  readonly startOffset: number;
  readonly endOffset: number;
  /** The leader epoch for a position within these bounds; undefined: unknown. */
  readonly leaderEpoch?: number | undefined;
  /** Set if the position is unreadable: the next readable offset. */
  readonly readableFrom?: number;
}

/** Where reading can resume, and what was lost before that. */
export interface Reconciled {
  readonly position: Position;
  readonly gap?: Gap;
}

/**
 * Checks a position against the log. Reading resumes at the log's start if the position `expired`,
 * after an `unreadable` part, at the end of a `truncated` log, and at 0 of a recreated topic. The
 * gap of a `deleted` topic is empty unless this process knows how far the topic reached.
 * @param knownEnd end of the former incarnation, if this process has seen it
 */
export function reconcile(position: Position, log: LogState, knownEnd = 0): Reconciled {
  const { topicId, offset } = position;
  const { leaderEpoch } = log;
  if (topicId !== log.topicId)
    return {
      position: { topicId: log.topicId, offset: 0 },
      gap: { reason: 'deleted', topicId, from: offset, to: Math.max(offset, knownEnd) },
    };
  if (offset < log.startOffset)
    return {
      position: { topicId, offset: log.startOffset, leaderEpoch },
      gap: { reason: 'expired', topicId, from: offset, to: log.startOffset },
    };
  if (log.readableFrom !== undefined && offset < log.readableFrom)
    return {
      position: { topicId, offset: log.readableFrom },
      gap: { reason: 'unreadable', topicId, from: offset, to: log.readableFrom },
    };
  if (offset > log.endOffset)
    return {
      position: { topicId, offset: log.endOffset, leaderEpoch },
      gap: { reason: 'truncated', topicId, from: log.endOffset, to: offset },
    };
  return { position };
}

/** Offsets of a partition, from `from` (inclusive) to `to` (exclusive). */
export interface PartitionRange {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
  /** No record of the range has a higher leader epoch; -1: unknown. */
  readonly leaderEpoch: number;
}
