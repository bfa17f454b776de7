/** RFC 3339 allows only four-digit years. */
const LAST_MS = Date.UTC(9999, 11, 31, 23, 59, 59, 999);

/** Kafka's timestamps are milliseconds; some producers write micro- or nanoseconds. */
export const millisecondsOf = (timestamp: number): number => {
  if (timestamp <= LAST_MS) return timestamp;
  return timestamp / (timestamp / 1_000 <= LAST_MS ? 1_000 : 1_000_000);
};

/** The records of a batch share their time, and formatting a time is slow. */
let last = { timestamp: -1, text: '' };

/**
 * The time at which a record was written, in RFC 3339.
 * @param timestamp the record's timestamp; a negative one means none and returns undefined
 */
export function recordTime(timestamp: number): string | undefined {
  if (!(timestamp >= 0)) return undefined;
  if (timestamp !== last.timestamp)
    last = { timestamp, text: new Date(millisecondsOf(timestamp)).toISOString() };
  return last.text;
}
