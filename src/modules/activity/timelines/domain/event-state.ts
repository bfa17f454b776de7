import { hasEnded, type ShownState } from '#model/deliveries/public-state.js';

/** An event in a timeline has the first of these states that one of its deliveries has. */
export const timelineStates = [
  'dead',
  'expired',
  'retrying',
  'running',
  'waiting',
  'unknown',
  'delayed',
  'completed',
] as const;

/** The state of an event in a timeline. */
export type TimelineState = ShownState & { readonly state: (typeof timelineStates)[number] };

/** The state of an event for which nothing has failed, and nothing is left to do. */
export const COMPLETED: TimelineState = { state: 'completed', reason: null };

/** Totals without any event. */
export const noTotals = () => ({
  events: 0,
  dead: 0,
  expired: 0,
  retrying: 0,
  running: 0,
  waiting: 0,
  unknown: 0,
  delayed: 0,
  completed: 0,
});

/**
 * The state of an event with one more delivery.
 * @param isFinished false also while an ended job has yet to publish its outcome
 */
export function withDelivery(
  event: TimelineState,
  delivery: ShownState,
  isFinished: boolean,
): TimelineState {
  const hasFailed = delivery.state === 'dead' || delivery.state === 'expired';
  if (isFinished && !hasFailed) return event;
  const own = hasFailed || !hasEnded(delivery) ? delivery : { state: 'running', reason: null };
  const state = timelineStates.find((each) => each === event.state || each === own.state)!;
  return state === event.state ? event : { state, reason: own.reason };
}
