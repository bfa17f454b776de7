import type { StateTable } from '#kafka/transport/state/state-table.js';
import type { KeySettings } from '#lib/config/keys.config.js';
import { newUid } from '#lib/entities/ids.js';
import type { KeyState } from '#model/access/key-state.js';
import { newApiKey } from './api-key.js';
import { TokenInvalid } from './auth.errors.js';
import { ReadTokens } from './read-tokens.js';

const settings = { encryptionKey: Buffer.alloc(32, 7), adminKey: newApiKey() };
const key: KeyState = {
  uid: newUid(),
  id: 'shop',
  hash: '',
  scopes: ['publish', 'consume', 'manage'],
  topics: null,
  subscriptions: ['news'],
  tenant: 'acme',
  createdAt: '',
};

describe('read tokens', () => {
  const known = new Map([[key.uid, key]]);
  let now = new Date('2030-01-01T00:00:00Z');
  const processWith = (shared: Partial<KeySettings> = {}) =>
    new ReadTokens(
      { ...settings, ...shared } as KeySettings,
      { now: () => now, monotonicMs: () => 0 },
      {
        indexBy: () => ({ lookup: async (uid: string) => known.get(uid) }),
      } as unknown as StateTable<KeyState>,
    );

  const expiresAt = new Date('2030-01-01T00:05:00Z');
  const grant = { keyUid: key.uid, subscriptionUid: newUid(), expiresAt };
  const token = processWith().issue(grant);

  beforeEach(() => {
    now = new Date('2030-01-01T00:04:59Z');
    known.set(key.uid, key);
  });

  it('are valid in every process of the installation, with the limits of their key', async () => {
    const principal = await processWith().verify(token);
    expect(principal).toMatchObject({ keyUid: key.uid, subscriptions: ['news'], tenant: 'acme' });
    expect(principal.grant).toEqual(grant);
  });

  it('allow only reading, even those of the admin key', async () => {
    const admins = processWith().issue({ ...grant, keyUid: 'admin' });
    for (const each of [token, admins])
      expect([...(await processWith().verify(each)).scopes]).toEqual(['consume']);
  });

  it('need no escaping in a URL', () => {
    expect(encodeURIComponent(token)).toBe(token);
  });

  it('expire', async () => {
    now = expiresAt;
    await expect(processWith().verify(token)).rejects.toThrow(TokenInvalid);
  });

  it('end with their key', async () => {
    known.delete(key.uid);
    await expect(processWith().verify(token)).rejects.toThrow(TokenInvalid);
  });

  it('are invalid in another installation and after a change of the admin key', async () => {
    for (const other of [{ encryptionKey: Buffer.alloc(32, 8) }, { adminKey: newApiKey() }])
      await expect(processWith(other).verify(token)).rejects.toThrow(TokenInvalid);
  });

  it('end with a restore, also in a process that runs already', async () => {
    let salt = '';
    const running = processWith({ tokenSalt: () => salt });
    await running.verify(token);
    salt = 'restored';
    await expect(running.verify(token)).rejects.toThrow(TokenInvalid);
    await expect(running.verify(running.issue(grant))).resolves.toMatchObject({ grant });
  });

  it('are invalid after any change', async () => {
    const parts = token.split('~');
    const changed = parts.map((part, index) =>
      parts.with(index, part.replace(/.$/, flip)).join('~'),
    );
    const wrong = [...changed.slice(0, 3), `${token}a`, '', 'mrt_', undefined, [token, token]];
    for (const each of wrong)
      await expect(processWith().verify(each)).rejects.toThrow(TokenInvalid);
  });
});

const flip = (digit: string): string => (digit === '0' ? '1' : '0');
