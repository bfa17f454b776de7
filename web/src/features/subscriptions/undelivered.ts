import { formatCount, plural } from '../../lib/format';

/** A subscription's own events that are neither delivered nor dead letters. */
export interface Undelivered {
  events: number;
  isExact: boolean;
}

/** "30", or "at least 30". */
export const formatUndelivered = ({ events, isExact }: Undelivered): string =>
  `${isExact ? '' : 'at least '}${formatCount(events)}`;

/** Whether it is certain that nothing waits. */
export const isNone = ({ events, isExact }: Undelivered): boolean => isExact && events === 0;

/** The figure as a sentence. */
export function waitingText({ events, isExact }: Undelivered): string {
  if (events === 0) return isExact ? 'No events are waiting.' : 'Events may be waiting.';
  return `${isExact ? '' : 'At least '}${plural(events, 'event is waiting', 'events are waiting')}.`;
}
