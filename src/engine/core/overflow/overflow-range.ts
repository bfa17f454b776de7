/** A flood is the waiting events of one tenant or key, stored as one range of offsets. Pure. */
import type { Scope } from '../limits/limit-group.js';
import type { GroupedEvent } from '../order-key.js';

/** The group's events from `from` on and before `until` wait in the log, without a delivery. */
export interface OverflowRange {
  readonly scope: Scope;
  readonly name: string;
  from: number;
  until: number;
  /** How many events wait. Events that were resent or have expired may still count. */
  count: number;
}

/** The floods of a lane, as its row stores them. There is at least one. */
export interface StoredOverflow {
  readonly all: readonly Readonly<OverflowRange>[];
  /** Offsets that belong to no flood, because their events have ended or have rows. Ascending. */
  readonly except: readonly number[];
}

/** Keys of one tenant that begin with this many equal bytes share a flood, so rows stay small. */
const KEY_BYTES = 256;

/** The tenant or the key prefix that names an event's group; undefined: the event has none. */
export function groupOf(scope: Scope, { tenant, recordKey }: GroupedEvent) {
  if (scope === 'perTenant') return tenant;
  return recordKey?.slice(0, recordKey.indexOf('\0') + KEY_BYTES);
}

/** Whether an offset lies in the range of a flood. */
export const spans = (overflowRange: OverflowRange | undefined, offset: number): boolean =>
  overflowRange !== undefined && overflowRange.from <= offset && offset < overflowRange.until;

/** Whether an event waits in a flood. @param event undefined: it may belong to any group */
export const waitsIn = ({ all, except }: StoredOverflow, offset: number, event?: GroupedEvent) =>
  !except.includes(offset) &&
  all.some((each) => spans(each, offset) && (!event || groupOf(each.scope, event) === each.name));

/** The smallest range that contains all floods. */
export const rangeOf = (all: readonly OverflowRange[]): Pick<OverflowRange, 'from' | 'until'> => ({
  from: Math.min(...all.map(({ from }) => from)),
  until: Math.max(...all.map(({ until }) => until)),
});

/** Cuts stored floods off before `end`. @returns undefined if no flood remains */
export function overflowBefore(stored: StoredOverflow | undefined, end: number) {
  const all = stored?.all
    .filter(({ from }) => from < end)
    .map((overflowRange) => {
      const until = Math.min(overflowRange.until, end);
      // Assume one event for each removed offset. The lane counts them anew when it reads again.
      return {
        ...overflowRange,
        until,
        count: Math.max(1, overflowRange.count - (overflowRange.until - until)),
      };
    });
  return all?.length ? { all, except: stored!.except.filter((each) => each < end) } : undefined;
}
