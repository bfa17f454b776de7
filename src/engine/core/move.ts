/**
 * A move makes a queue's lane follow its consumer group, which has handled records without the
 * queue, or whose offsets were reset (docs/design/group-members.md). Unlike a user's seek, it keeps
 * what the lane knows about the events from its offset on. Pure.
 */
import type { PassedOffsets } from '#kits/subscriptions/domain/delivery-status.js';
import type { HandledOffsets } from '#model/deliveries/member-shapes.js';
import type { LaneRow, StoredSeek } from './checkpoint.js';

/**
 * Where a lane reads after a move. Everything before `offset` is finished, and everything from
 * `keptUntil` on runs, or runs again. In between, only the unfinished events run. What the members
 * have `handled` is finished in any case.
 * @param passed the offsets that the lane has finished or stored as rows
 */
export function afterMove(
  passed: PassedOffsets,
  offset: number,
  keptUntil: number,
  handled?: HandledOffsets | null,
): Pick<LaneRow, 'reason' | 'settled' | 'putAt'> & { readonly fromOffset: number } {
  const known = Math.min(passed.until, keptUntil, passed.mixed?.from ?? Infinity);
  const own = { until: known, except: passed.except };
  const [shorter, longer] = handled && handled.until > known ? [own, handled] : [handled, own];
  const alsoOpen = new Set(shorter?.except);
  const until = Math.max(offset, longer.until);
  const except = [...new Set(longer.except)]
    .filter((each) => each >= offset && each < until)
    .filter((each) => !shorter || each >= shorter.until || alsoOpen.has(each))
    .sort((one, other) => one - other);
  const fromOffset = except[0] ?? until;
  return {
    fromOffset,
    putAt: fromOffset,
    settled: except.length > 0 ? { until, except } : null,
    // As after a change of its filter, the lane may now find an earlier event of a key that has a
    // row. This reason makes the row wait for it.
    reason: Math.max(offset, known) < passed.until ? 'filter' : 'seek',
  };
}

/** Whether a move says that an event is finished, whatever the lane knows of it. */
export const isPassedBy = (
  { offset, handled }: Pick<StoredSeek, 'offset' | 'handled'>,
  event: number,
): boolean =>
  event < offset || (!!handled && event < handled.until && !handled.except.includes(event));

/** The offset from which a move makes finished events run again, unless they are `handled`. */
export const runsAgainFrom = (
  { offset, keptUntil }: Pick<StoredSeek, 'offset' | 'keptUntil'>,
  row: LaneRow,
): number => Math.min(row.settled?.until ?? row.fromOffset!, Math.max(offset, keptUntil!));
