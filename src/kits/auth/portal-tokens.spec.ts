import type { StateTable } from '#kafka/transport/state/state-table.js';
import type { KeySettings } from '#lib/config/keys.config.js';
import { newUid } from '#lib/entities/ids.js';
import { newApiKey } from './api-key.js';
import { PortalRateExceeded, PortalTokenInvalid } from './auth.errors.js';
import { portalRates, PortalTokens } from './portal-tokens.js';

const settings = { encryptionKey: Buffer.alloc(32, 7), adminKey: newApiKey() } as KeySettings;
const HOUR_MS = 3_600_000;

const tableOf = <State>(states: readonly object[]) =>
  ({
    caughtUp: async () => true,
    indexBy: (keyOf: (state: object) => string) => ({
      lookup: async (key: string) => states.find((state) => keyOf(state) === key),
      all: (key: string) => states.filter((state) => keyOf(state) === key),
    }),
  }) as unknown as StateTable<State>;

describe('portal tokens', () => {
  const [acme, globex] = ['acme', 'globex'].map((id) => ({ uid: newUid(), id, status: 'active' }));
  const topics = [
    { name: 'open', portal: true },
    { name: 'closed', portal: false },
    { name: 'old' },
  ];
  let nowMs: number;
  let tokens: PortalTokens;

  beforeEach(() => {
    nowMs = 0;
    const clock = { now: () => new Date(nowMs), monotonicMs: () => nowMs };
    tokens = new PortalTokens(
      settings,
      clock,
      tableOf([]),
      tableOf([acme!, globex!]),
      tableOf(topics),
    );
  });

  const headerOf = ({ uid } = acme!, readOnly = false) =>
    `Bearer ${tokens.issue('admin', { tenantUid: uid, readOnly }, new Date(HOUR_MS))}`;

  it("have none of their issuer's rights", async () => {
    expect(await tokens.admit(headerOf(), 0)).toMatchObject({
      scopes: new Set(),
      publishTopics: [],
      topics: ['open'],
      subscriptionTopics: ['open'],
      tenant: 'acme',
    });
  });

  it('expire', async () => {
    nowMs = HOUR_MS;
    await expect(tokens.admit(headerOf(), 0)).rejects.toThrow(PortalTokenInvalid);
  });

  it('stay read-only with another prefix', async () => {
    const forged = headerOf(acme, true).replace('mpr_', 'mpt_');
    await expect(tokens.admit(forged, 1)).rejects.toThrow(PortalTokenInvalid);
  });

  it('of one tenant share a rate of writes, which leaves reads and others alone', async () => {
    for (let writes = 0; writes < portalRates.writesPerMinute; writes += 10)
      await tokens.admit(headerOf(), 10);
    await expect(tokens.admit(headerOf(), 1)).rejects.toThrow(PortalRateExceeded);
    await tokens.admit(headerOf(), 0);
    await tokens.admit(headerOf(globex), 1);
    nowMs += 1_000;
    await tokens.admit(headerOf(), 1);
    await expect(tokens.admit(headerOf(), 1)).rejects.toThrow(PortalRateExceeded);
  });
});
