import { RequestInvalid } from '#lib/http/request-errors.js';
import { parseTimestamp } from '#lib/time/timestamp.js';

type Limit = 'since' | 'until';

/** A limit of a query's time range, in Unix milliseconds. @throws RequestInvalid */
export function timeOf(query: Partial<Record<Limit, string>>, field: Limit): number | undefined {
  const text = query[field];
  if (text === undefined) return undefined;
  const time = parseTimestamp(text);
  if (time !== undefined) return time;
  throw new RequestInvalid(`${field} must be an RFC 3339 time, such as 2026-01-31T12:00:00Z.`);
}
