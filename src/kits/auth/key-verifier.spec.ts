import { StateTable } from '#kafka/transport/state/state-table.js';
import type { KeySettings } from '#lib/config/keys.config.js';
import type { Clock } from '#lib/time/clock.js';
import type { KeyState } from '#model/access/key-state.js';
import { hashOf, newApiKey } from './api-key.js';
import { KeyExpired, KeyInvalid, KeyMissing, TooManyUnknownKeys } from './auth.errors.js';
import { KeyVerifier, PendingLookups } from './key-verifier.js';
import { OpenTopics } from './open-topics.js';
import { ADMIN } from './principal.js';

const adminKey = newApiKey();

/** A state table of keys. The keys in `arriving` are found only by a lookup. */
class Keys {
  readonly known = new Map<string, KeyState>();
  readonly arriving = new Map<string, KeyState>();
  lookups = 0;
  nowMs = 0;

  readonly verifier = new KeyVerifier(
    { adminKey } as KeySettings,
    {
      indexBy: () => ({
        get: (hash: string) => this.known.get(hash),
        lookup: async (hash: string) => {
          this.lookups += 1;
          return this.known.get(hash) ?? this.arriving.get(hash);
        },
      }),
    } as unknown as StateTable<KeyState>,
    { now: () => new Date(this.nowMs) } as Clock,
    new OpenTopics(new StateTable(async () => true)),
  );

  add(to: Map<string, KeyState> = this.known, expiresAt?: string): string {
    const key = newApiKey();
    const state: KeyState = {
      uid: 'u',
      id: 'shop',
      hash: hashOf(key),
      scopes: ['publish'],
      topics: ['orders'],
      subscriptions: null,
      tenant: null,
      createdAt: '',
      expiresAt,
    };
    to.set(state.hash, state);
    return key;
  }
}

describe('checking keys', () => {
  it('returns the principal of a known key immediately', () => {
    const keys = new Keys();
    const header = `Bearer ${keys.add()}`;
    const principal = keys.verifier.verifyNow(header);
    expect(principal).toMatchObject({ keyId: 'shop', topics: ['orders'] });
    expect(keys.verifier.verifyNow(header)).toBe(principal);
    expect(keys.verifier.verifyNow(`bearer  ${header.slice(7)} `)).toBe(principal);
  });

  it('accepts the admin key, which is not in the table', async () => {
    const { verifier } = new Keys();
    expect(verifier.verifyNow(`Bearer ${adminKey}`)).toBe(ADMIN);
    expect(await verifier.verify(`Bearer ${adminKey}`)).toBe(ADMIN);
  });

  it('rejects a revoked key immediately, although its hash is cached', async () => {
    const keys = new Keys();
    const header = `Bearer ${keys.add()}`;
    expect(keys.verifier.verifyNow(header)).toBeDefined();
    keys.known.clear();
    expect(keys.verifier.verifyNow(header)).toBeUndefined();
    await expect(keys.verifier.verify(header)).rejects.toThrow(KeyInvalid);
  });

  it('rejects a key from the moment of its expiry, although its hash is cached', async () => {
    const keys = new Keys();
    const header = `Bearer ${keys.add(keys.known, new Date(1_000).toISOString())}`;
    keys.nowMs = 999;
    expect(keys.verifier.verifyNow(header)).toBeDefined();
    keys.nowMs = 1_000;
    expect(keys.verifier.verifyNow(header)).toBeUndefined();
    await expect(keys.verifier.verify(header)).rejects.toThrow(KeyExpired);
  });

  it('waits for a new key that this process does not have yet', async () => {
    const keys = new Keys();
    const header = `Bearer ${keys.add(keys.arriving)}`;
    expect(keys.verifier.verifyNow(header)).toBeUndefined();
    expect(await keys.verifier.verify(header)).toMatchObject({ keyId: 'shop' });
  });

  it.each([undefined, '', 'Bearer', 'Basic YTpi', adminKey])(
    'finds no key in %s',
    async (header) => {
      await expect(new Keys().verifier.verify(header)).rejects.toThrow(KeyMissing);
    },
  );

  it.each(['mr_short', 'x'.repeat(50), `mr_${'é'.repeat(40)}`, `mr_${'a'.repeat(5000)}`])(
    'does not look up the malformed key %s',
    async (token) => {
      const keys = new Keys();
      await expect(keys.verifier.verify(`Bearer ${token}`)).rejects.toThrow(KeyInvalid);
      expect(keys.lookups).toBe(0);
    },
  );

  it('works for more keys than the cache can hold', () => {
    const keys = new Keys();
    const headers = Array.from({ length: 1_500 }, () => `Bearer ${keys.add()}`);
    for (const header of headers) expect(keys.verifier.verifyNow(header)).toBeDefined();
    for (const header of headers) expect(keys.verifier.verifyNow(header)).toBeDefined();
  });
});

describe('lookups of unknown keys', () => {
  it('are shared by requests with the same key', async () => {
    let asked = 0;
    const pending = new PendingLookups(async () => {
      asked += 1;
      return undefined;
    });
    await Promise.all([pending.lookup('a'), pending.lookup('a'), pending.lookup('a')]);
    expect(asked).toBe(1);
    await pending.lookup('a');
    expect(asked).toBe(2);
  });

  it('are limited in number until others have ended', async () => {
    let release = (): void => undefined;
    const gate = new Promise<undefined>((resolve) => {
      release = () => resolve(undefined);
    });
    const pending = new PendingLookups(() => gate, 2);
    const waiting = [pending.lookup('a'), pending.lookup('b')];
    await expect(pending.lookup('c')).rejects.toThrow(TooManyUnknownKeys);
    release();
    await Promise.all(waiting);
    await expect(pending.lookup('c')).resolves.toBeUndefined();
  });
});
