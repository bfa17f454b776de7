import type { EventLog } from '#kafka/client/event-log.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import type { From } from '../domain/from.js';

/** An offset per partition. */
export type Offsets = ReadonlyMap<number, number>;

/** The partitions that must have a leader: the selected one, or all (undefined). */
export const neededFor = (only?: number) => (only === undefined ? undefined : [only]);

/** The offsets that a position names. @throws LogUnavailable */
export async function offsetsAt(
  log: EventLog,
  topic: string,
  position: From,
  only?: number,
): Promise<Offsets> {
  if (position.kind === 'offsets') return position.offsets;
  const at = position.kind === 'time' ? { timestamp: position.timestamp } : position.kind;
  return log.admin.offsets(topic, at, neededFor(only));
}

/** @throws PositionInvalid for an unknown partition, or an offset past its end */
export function requireOffsets(offsets: Offsets, ends: Offsets): void {
  for (const [partition, offset] of offsets)
    if (offset > (ends.get(partition) ?? -1))
      throw new PositionInvalid(`Partition ${partition} has no offset ${offset}.`);
}
