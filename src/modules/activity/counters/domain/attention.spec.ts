import type { SubscriptionState } from '#model/subscriptions/subscription-state.js';
import { attentionOf } from './attention.js';

describe('the subscriptions that need attention', () => {
  it('have their names and tenants', () => {
    const paused = [
      { id: 'sub-1', name: 'Billing', tenant: 'blue', status: 'paused' },
      { id: 'audit', tenant: null, status: 'paused' },
    ] as SubscriptionState[];
    expect(attentionOf(paused, new Map(), new Map(), 0, true).unhealthy.data).toMatchObject([
      { id: 'sub-1', name: 'Billing', tenant: 'blue' },
      { id: 'audit', name: null, tenant: null },
    ]);
  });
});
