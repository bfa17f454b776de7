import { CursorInvalid } from '#lib/http/request-errors.js';
import type { CursorLayout } from './moving-cursor.js';

/** Offsets of a partition, from `from` (inclusive) to `to` (exclusive; Infinity: no end). */
export interface PartitionRange {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
  /** The leader epoch of `from`. See `Position.leaderEpoch`. */
  readonly leaderEpoch?: number | undefined;
}

/** The events that a reader without a subscription still has to read. */
export interface TopicRange {
  /** Kafka's id of the topic that the offsets belong to. */
  readonly topicId: string;
  readonly ranges: readonly PartitionRange[];
}

const VERSION = 't1';

/** Encodes a range as a cursor. It contains the ends, so a resumed reader stops at the same position. */
export function encodeRange({ topicId, ranges }: TopicRange): string {
  let text = `${VERSION}~${topicId}`;
  for (const { partition, from, to, leaderEpoch = -1 } of ranges)
    text += `~${partition}${leaderEpoch < 0 ? '' : `-${leaderEpoch}`}.${from}.${to === Infinity ? '' : to}`;
  return text;
}

/** Where `encodeRange` puts each `from`. A reader's cursor contains all its partitions. */
export const rangeLayout: CursorLayout = {
  radix: 10,
  offsetIndex(cursor, partition) {
    // The last match, because a topic's id may look like a partition with a leader epoch.
    const part = Math.max(
      cursor.lastIndexOf(`~${partition}.`),
      cursor.lastIndexOf(`~${partition}-`),
    );
    return cursor.indexOf('.', part) + 1;
  },
};

function decodePartitionRange(text: string): PartitionRange {
  const [, partition, epoch, from, to] =
    /^(\d{1,6})(?:-(\d{1,10}))?\.(\d{1,15})\.(\d{0,15})$/.exec(text) ?? [];
  if (partition === undefined || Number(epoch) >= 2 ** 31) throw new CursorInvalid();
  const leaderEpoch = epoch === undefined ? undefined : Number(epoch);
  return {
    partition: Number(partition),
    from: Number(from),
    to: to ? Number(to) : Infinity,
    leaderEpoch,
  };
}

/** Parses the text of `encodeRange`. @throws CursorInvalid for any other text */
export function decodeRange(text: string): TopicRange {
  const [version, topicId, ...list] = text.split('~');
  if (version !== VERSION || topicId === undefined || list.length === 0)
    throw new CursorInvalid('This cursor does not belong to a stream of a topic.');
  const ranges = list.map(decodePartitionRange);
  if (new Set(ranges.map(({ partition }) => partition)).size < list.length)
    throw new CursorInvalid();
  return { topicId, ranges };
}
