import type { SubscriptionStatus } from '../subscriptions/subscription-state.js';
import { isUnfinished, offsetStates, pendingRecordStates } from './delivery-status.js';
import { hasEnded, publicState, type EngineState } from './public-state.js';

describe('the public state', () => {
  it.each([...pendingRecordStates, ...offsetStates])('of %s ends with the engine', (state) => {
    expect(hasEnded(publicState({ state }, 'active'))).toBe(!isUnfinished(state));
  });

  it('has not ended while its module does not reply', () => {
    expect(hasEnded(publicState({ state: 'unavailable' }, 'active'))).toBe(false);
  });

  it.each<[EngineState, SubscriptionStatus, string, string | null]>([
    [{ state: 'pending' }, 'active', 'waiting', null],
    [{ state: 'retrying', heldBy: 'breaker' }, 'active', 'retrying', 'breaker'],
    [{ state: 'parked', heldBy: 'breaker' }, 'active', 'waiting', 'ordering'],
    [{ state: 'parked' }, 'paused', 'waiting', 'paused'],
    [{ state: 'leased' }, 'paused', 'running', null],
    [{ state: 'leased', cancelling: true }, 'active', 'running', 'cancelling'],
    [{ state: 'delivered' }, 'disabled', 'completed', null],
    [{ state: 'gap', gapReason: 'unreadable' }, 'active', 'expired', 'unreadable'],
    [{ state: 'passed' }, 'active', 'unknown', 'not-recorded'],
  ])('of %j in a subscription that is %s is %s (%s)', (engine, status, state, reason) => {
    expect(publicState(engine, status)).toEqual({ state, reason });
  });
});
