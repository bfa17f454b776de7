import type { LogRecord } from '#model/log/log-record.js';

/** An empty record at an offset, with the fields in `more`. */
export const recordAt = (offset: number, more: Partial<LogRecord> = {}): LogRecord => ({
  topic: 't',
  topicId: 'i',
  partition: 0,
  offset,
  timestamp: 0,
  leaderEpoch: 0,
  key: null,
  value: null,
  headers: [],
  bytes: 0,
  detach: () => undefined,
  ...more,
});
