import { parseTimestamp } from '#lib/time/timestamp.js';
import { PositionInvalid } from '#model/events/topic.errors.js';

/** Where a reader wants to start, instead of at its committed position. */
export type From =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'time'; readonly timestamp: number }
  | { readonly kind: 'offsets'; readonly offsets: ReadonlyMap<number, number> };

const OFFSETS = /^offset:(\d{1,6}:\d{1,16})(,\d{1,6}:\d{1,16})*$/;
const OFFSET = /^(offset:)?(\d{1,16})$/;

const safe = (digits: string): number => {
  const value = Number(digits);
  if (!Number.isSafeInteger(value)) throw new PositionInvalid('An offset is too large.');
  return value;
};

function parseOffsets(text: string): From {
  const pairs = text
    .slice('offset:'.length)
    .split(',')
    .map((pair) => pair.split(':').map(safe) as [number, number]);
  return { kind: 'offsets', offsets: new Map(pairs) };
}

/**
 * Parses `from`: `earliest`, `latest`, an RFC 3339 time, or `offset:0:42,1:17` (partition:offset).
 * @param partition if given, `from=42` is an offset in it
 * @param name the parameter's name, for errors
 * @throws PositionInvalid
 */
export function parseFrom(text: string, partition?: number, name = 'from'): From {
  if (text === 'earliest' || text === 'latest') return { kind: text };
  if (OFFSETS.test(text)) return parseOffsets(text);
  const single = OFFSET.exec(text);
  if (single !== null && partition !== undefined)
    return { kind: 'offsets', offsets: new Map([[partition, safe(single[2]!)]]) };
  // The `+` of a time zone arrives as a space if the caller did not escape it.
  const timestamp = parseTimestamp(text.replace(' ', '+'));
  if (timestamp !== undefined) return { kind: 'time', timestamp };
  throw new PositionInvalid(
    `\`${name}\` must be earliest, latest, an RFC 3339 time, or offset:<partition>:<offset>[,…].`,
  );
}
