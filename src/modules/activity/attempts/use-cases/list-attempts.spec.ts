import { Registry } from 'prom-client';

import { ADMIN } from '#kits/auth/principal.js';
import { Quotas } from '#lib/quota/quotas.js';
import type { VisibleSubscriptions } from '../../reading/visible-subscriptions.js';
import type { AttemptStore } from '../persistence/attempt.store.js';
import type { NamesInTopics } from '../reading/names-in-topics.js';
import { ListAttempts, type AttemptFilter } from './list-attempts.js';

/** How many of the `scans` a tenant's list holds while Postgres works. */
async function scansOf(webhooks: number, filter: Partial<AttemptFilter>): Promise<number> {
  const quotas = new Quotas(new Registry());
  let held = NaN;
  const store = {
    packsBefore: async () => {
      held = quotas.of('scans').used;
      return { packs: [] };
    },
    completeSince: async () => null,
  };
  const webhooksOf = () => Array.from({ length: webhooks }, (_, at) => ({ uid: String(at) }));
  const list = new ListAttempts(
    { webhooksOf } as unknown as VisibleSubscriptions,
    store as unknown as AttemptStore,
    {} as NamesInTopics,
    quotas,
    {} as never,
  );
  const caller = { principal: ADMIN, gone: new AbortController().signal };
  await list.ofTenant(caller, 'acme', {
    since: undefined,
    until: undefined,
    limit: 100,
    ...filter,
  });
  return held;
}

describe('a list of attempts', () => {
  it('takes no scan for a short page of a few webhooks', async () => {
    expect(await scansOf(20, {})).toBe(0);
  });

  it.each([
    ['a long page', 20, { limit: 500 }],
    ['many webhooks', 21, {}],
    ['a search', 1, { type: 'order.created' }],
  ])(
    'takes a scan for %s, so that one tenant cannot fill Postgres',
    async (_, webhooks, filter) => {
      expect(await scansOf(webhooks, filter)).toBe(1);
    },
  );
});
