import { isJsonObject } from '#lib/json/json-object.js';
import { parseTimestamp } from '#lib/time/timestamp.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import type { PartitionOffsets } from '#model/subscriptions/subscription-state.js';

/** Where a new subscription starts to read, as requested. */
export type StartPosition =
  | 'earliest'
  | 'latest'
  | { readonly time: string }
  | { readonly offsets: PartitionOffsets };

const PARTITION = /^(0|[1-9]\d{0,5})$/;

const isOffset = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

/** The time of a start by time, in Unix milliseconds. @throws PositionInvalid */
export function startTimestamp(time: unknown): number {
  const timestamp = typeof time === 'string' ? parseTimestamp(time) : undefined;
  if (timestamp === undefined)
    throw new PositionInvalid('`time` must be an RFC 3339 time such as 2026-01-31T12:00:00Z.');
  return timestamp;
}

function parseOffsets(offsets: unknown): StartPosition {
  const valid =
    isJsonObject(offsets) &&
    Object.entries(offsets).every(([key, value]) => PARTITION.test(key) && isOffset(value));
  if (!valid)
    throw new PositionInvalid('`offsets` must contain offsets by partition, such as {"0": 12}.');
  return { offsets: offsets as PartitionOffsets };
}

/**
 * Parses a start from unchecked JSON. The default is `latest`.
 * @param field its name, for errors
 * @throws PositionInvalid
 */
export function parseStart(value: unknown, field = 'start'): StartPosition {
  if (value === undefined) return 'latest';
  if (value === 'earliest' || value === 'latest') return value;
  if (isJsonObject(value) && Object.keys(value).length === 1) {
    if ('time' in value) {
      startTimestamp(value['time']);
      return { time: value['time'] as string };
    }
    if ('offsets' in value) return parseOffsets(value['offsets']);
  }
  throw new PositionInvalid(
    `\`${field}\` must be "earliest", "latest", {"time": RFC 3339} or {"offsets": {"0": 12}}.`,
  );
}

/** The first offset and the end of a partition's log. */
export interface LogBounds {
  readonly start: number;
  readonly end: number;
}

/**
 * Converts a start by offsets. Partitions without an offset start at their oldest event.
 * @throws PositionInvalid for an unknown partition, or an offset past its end
 */
export function explicitStart(
  offsets: PartitionOffsets,
  bounds: ReadonlyMap<number, LogBounds>,
): PartitionOffsets {
  for (const [partition, offset] of Object.entries(offsets)) {
    const held = bounds.get(Number(partition));
    if (held === undefined) throw new PositionInvalid(`The topic has no partition ${partition}.`);
    if (offset > held.end)
      throw new PositionInvalid(
        `Partition ${partition} ends at offset ${held.end}, before ${offset}.`,
      );
  }
  return Object.fromEntries(
    [...bounds].map(([partition, held]) => [partition, offsets[partition] ?? held.start]),
  );
}
