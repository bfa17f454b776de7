import type { EventLog, LogAdmin } from './event-log.js';
import { LogOffsetOutOfRange, LogTopicGone, LogUnavailable, LogUnreadable } from './log.errors.js';
import { skippedAfter } from './skipped-after.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { Gap, PartitionRange } from '#model/log/position.js';

/** Small, because a hundred partitions may each hold a slice. */
export const SLICE_BYTES = 128 * 1024;
const MAX_WAIT_MS = 10_000;

/** Offsets from `from` (inclusive) to `to` (exclusive) that the log has had. */
export interface LogRange extends PartitionRange {
  readonly topic: string;
  /** Kafka's id of the topic. */
  readonly topicId: string;
}

/** The next records of a range, or the gap that replaces them. */
export interface RangePart {
  readonly records: readonly LogRecord[];
  readonly gap?: Gap;
  readonly nextOffset: number;
}

/** The log, as a reader of ranges uses it. */
export interface RangeLog extends Pick<EventLog, 'read'> {
  readonly admin: Pick<LogAdmin, 'epochEnd' | 'describeTopic'>;
}

/**
 * Reads a range. The parts cover it without holes. If the log was truncated and has grown again,
 * the other records at these offsets are not returned.
 * @throws LogUnavailable, or the reason of `signal`
 */
export async function* readRange(
  log: RangeLog,
  range: LogRange,
  signal?: AbortSignal,
): AsyncGenerator<RangePart> {
  let { from } = range;
  while (from < range.to) {
    try {
      for await (const part of readIntact(log, { ...range, from }, signal)) {
        from = part.nextOffset;
        yield part;
      }
    } catch (error) {
      const gap = gapOf(error, { ...range, from });
      from = gap.to;
      yield { records: [], gap, nextOffset: from };
    }
  }
}

async function* readIntact(
  log: RangeLog,
  range: LogRange,
  signal: AbortSignal | undefined,
): AsyncGenerator<RangePart> {
  const { topic, topicId, partition, to } = range;
  let offset = range.from;
  const reader = log.read({ topic, topicId, partition, offset, maxBytes: SLICE_BYTES });
  try {
    let end = await intactEnd(log, range);
    while (offset < end) {
      const slice = await reader.next({ signal, maxWaitMs: MAX_WAIT_MS });
      if (slice.nextOffset <= offset)
        throw new LogUnavailable(`${topic}/${partition} does not reach offset ${offset} yet.`);
      if (slice.leaderEpoch > range.leaderEpoch) end = await intactEnd(log, range);
      const nextOffset = Math.max(offset, Math.min(slice.nextOffset, end));
      offset = nextOffset;
      yield { records: slice.records.filter((each) => each.offset < nextOffset), nextOffset };
    }
    if (offset >= to) return;
    // A recreated topic has epochs of its own.
    const reason = (await log.admin.describeTopic(topic))?.id === topicId ? 'truncated' : 'deleted';
    yield { records: [], gap: { reason, topicId, from: offset, to }, nextOffset: to };
  } finally {
    await reader.close();
  }
}

/** Only a new leader truncates a log, and the former epoch then ends at the cut (KIP-320). */
async function intactEnd(log: RangeLog, range: LogRange): Promise<number> {
  const { topic, partition, leaderEpoch, to } = range;
  if (leaderEpoch < 0) return to;
  const ended = await log.admin.epochEnd(topic, partition, leaderEpoch);
  return Math.min(to, ended?.endOffset ?? to);
}

/** @throws the error, unless it says that events are gone */
function gapOf(error: unknown, { topicId, from, to }: LogRange): Gap {
  if (error instanceof LogTopicGone) return { reason: 'deleted', topicId, from, to };
  if (!(error instanceof LogOffsetOutOfRange || error instanceof LogUnreadable)) throw error;
  const skipped = skippedAfter(error, { topicId, offset: from });
  if (skipped === undefined) return { reason: 'truncated', topicId, from, to };
  return { ...skipped, to: Math.min(skipped.to, to) };
}
