import { expecting } from '#lib/errors/error-code.js';
import type { LogRecord } from '#model/log/log-record.js';
import type { EventLog } from './event-log.js';
import { LogOffsetOutOfRange, LogTopicGone, LogUnavailable } from './log.errors.js';
import type { PartitionAddress } from './protocol/partition-address.js';

/** One fetch for several records covers at most this many offsets. */
const READ_AHEAD = 500;

/** Where a record is. */
export interface RecordPosition extends PartitionAddress {
  readonly offset: number;
}

/**
 * Reads the record at an offset.
 * @returns undefined if readers see no record there, for example after compaction
 * @throws LogOffsetOutOfRange, LogTopicGone
 * @throws LogUnavailable also if the log does not reach the offset within `maxWaitMs`
 */
export async function readRecord(
  log: Pick<EventLog, 'read'>,
  position: RecordPosition,
  maxWaitMs: number,
): Promise<LogRecord | undefined> {
  const records = await readRecords(log, position, maxWaitMs, 1);
  return records.find(({ offset }) => offset === position.offset);
}

/** Like `readRecord`, but returns up to `maxRecords` from the offset on, out of one fetch. */
export async function readRecords(
  log: Pick<EventLog, 'read'>,
  position: RecordPosition,
  maxWaitMs: number,
  maxRecords: number,
): Promise<readonly LogRecord[]> {
  const { topic, partition, offset } = position;
  const reader = log.read({ ...position, maxBytes: 1 + (maxRecords - 1) * 1_024, maxRecords });
  try {
    const { records, nextOffset } = await reader.next({ maxWaitMs });
    if (records.length === 0 && nextOffset <= offset) {
      throw new LogUnavailable(`${topic}/${partition} does not reach offset ${offset} yet.`);
    }
    return records;
  } finally {
    await reader.close();
  }
}

/**
 * Returns `readRecord` for several positions in one topic. Ask for them in the log's order, so that
 * neighbours share a fetch.
 */
export function recordReader(
  log: Pick<EventLog, 'read'>,
  all: readonly Pick<RecordPosition, 'partition' | 'offset'>[],
  maxWaitMs: number,
): (position: RecordPosition) => Promise<LogRecord | undefined> {
  let slice: readonly LogRecord[] = [];
  return async (position) => {
    const { partition, offset } = position;
    const isAsked = (each: LogRecord) => each.offset === offset && each.partition === partition;
    if (!slice.some(isAsked)) {
      const ahead = all.map((each) => (each.partition === partition ? each.offset - offset : 0));
      const count = 1 + Math.max(0, ...ahead.filter((distance) => distance < READ_AHEAD));
      slice = await readRecords(log, position, maxWaitMs, count);
    }
    return slice.find(isAsked);
  };
}

/** Whether a read has failed because the log has lost the offset or the topic. */
export const isLost = (error: unknown): boolean =>
  error instanceof LogOffsetOutOfRange || error instanceof LogTopicGone;

/** Like `readRecord`, but also returns undefined if the log has lost the offset or the topic. */
export async function findRecord(
  ...[log, position, maxWaitMs]: Parameters<typeof readRecord>
): Promise<LogRecord | undefined> {
  return readRecord(log, position, maxWaitMs).catch(expecting(LogOffsetOutOfRange, LogTopicGone));
}
