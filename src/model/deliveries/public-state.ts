/** The states of jobs and deliveries as users see them (ADR 311). Pure. */
import * as s from '#lib/json/schema.js';
import type { SubscriptionStatus } from '../subscriptions/subscription-state.js';
import { holds, type DeliveryStatus } from './delivery-status.js';

const unfinishedStates = ['waiting', 'delayed', 'running', 'retrying'] as const;

/** Each job and each delivery is in one of these states. */
export const publicStates = [
  ...unfinishedStates,
  'completed',
  'dead',
  'cancelled',
  'skipped',
  'expired',
] as const;
export type PublicState = (typeof publicStates)[number];

const reasons = [
  ...holds,
  'paused',
  'disabled',
  'broken',
  'ordering',
  'cancelling',
  'removed',
  'superseded',
  'not-matched',
  'unreadable',
  'not-recorded',
  'unavailable',
] as const;

/** The two fields that every view of a job or a delivery has. */
export const stateFields = {
  state: s.choice([...publicStates, 'unknown'], '`unknown`: Millrace cannot tell. See `reason`.'),
  reason: s.nullable(s.choice(reasons), 'Why it is in this state. Null: there is nothing to add.'),
};
export type ShownState = s.ObjectOf<typeof stateFields>;

/** What the engine knows about an event in one subscription. */
export interface EngineState extends Pick<DeliveryStatus, 'heldBy' | 'gapReason' | 'cancelling'> {
  readonly state: DeliveryStatus['state'] | 'not-matched' | 'unavailable';
}

const TRANSLATIONS: Record<EngineState['state'], [ShownState['state'], ShownState['reason']?]> = {
  pending: ['waiting'],
  due: ['waiting'],
  parked: ['waiting', 'ordering'],
  delayed: ['delayed'],
  leased: ['running'],
  retrying: ['retrying'],
  delivered: ['completed'],
  committed: ['completed'],
  written: ['completed'],
  'dead-letter': ['dead'],
  'dead-letter-removed': ['dead', 'removed'],
  cancelled: ['cancelled'],
  skipped: ['skipped'],
  superseded: ['skipped', 'superseded'],
  'not-matched': ['skipped', 'not-matched'],
  gap: ['expired'],
  passed: ['unknown', 'not-recorded'],
  unavailable: ['unknown', 'unavailable'],
};

/**
 * Translates the engine's state. Every view calls this, so that they all agree.
 * @param subscription its status, which comes before any other reason to wait
 */
export function publicState(engine: EngineState, subscription: SubscriptionStatus): ShownState {
  const [state, reason = null] = TRANSLATIONS[engine.state];
  if (state === 'running' && engine.cancelling) return { state, reason: 'cancelling' };
  if (state === 'expired' && engine.gapReason === 'unreadable')
    return { state, reason: 'unreadable' };
  if (state !== 'waiting' && state !== 'retrying') return { state, reason };
  if (subscription !== 'active') return { state, reason: subscription };
  return { state, reason: reason ?? engine.heldBy ?? null };
}

/** Whether nothing more happens unless a user asks for it. */
export const hasEnded = ({ state, reason }: ShownState): boolean =>
  reason !== 'unavailable' && !unfinishedStates.some((each) => each === state);
