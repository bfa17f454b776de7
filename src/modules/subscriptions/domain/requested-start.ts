/** The start of a subscription, which may also name a consumer group. Pure. */
import { parseStart, type StartPosition } from '#kits/subscriptions/positions/start-position.js';
import { isJsonObject } from '#lib/json/json-object.js';
import { PositionInvalid } from '#model/events/topic.errors.js';
import type { GroupStart } from '#model/subscriptions/event-shapes.js';

/** `resume`: where a deleted queue of the same id has stopped, or else `earliest`. */
export type RequestedStart = StartPosition | GroupStart | 'resume';

const GROUP_ID = /^[ -~]{1,255}$/;

/** Parses a start from unchecked JSON. The default is `latest`. @throws PositionInvalid */
export function parseRequestedStart(value: unknown): RequestedStart {
  if (value === 'resume') return value;
  if (!isJsonObject(value) || !('group' in value)) return parseStart(value);
  const { group, otherwise, ...unknown } = value;
  if (typeof group === 'string' && GROUP_ID.test(group) && Object.keys(unknown).length === 0) {
    if (otherwise === undefined) return { group };
    if (otherwise === 'earliest' || otherwise === 'latest') return { group, otherwise };
  }
  throw new PositionInvalid(
    'A start at a consumer group has its id in `group`, and may have `otherwise`: "earliest" or "latest".',
  );
}
