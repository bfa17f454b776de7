import type { StateTable } from '#kafka/transport/state/state-table.js';
import type { KeySettings } from '#lib/config/keys.config.js';
import { newUid } from '#lib/entities/ids.js';
import type { KeyState } from '#model/access/key-state.js';
import { newApiKey } from '../api-key.js';
import { SessionOriginForbidden, TokenInvalid } from '../auth.errors.js';
import { ADMIN } from '../principal.js';
import { ReadTokens } from '../read-tokens.js';
import { Sessions } from './sessions.js';

const settings = { encryptionKey: Buffer.alloc(32, 7), adminKey: newApiKey() } as KeySettings;
const keys = { indexBy: () => ({}) } as unknown as StateTable<KeyState>;
const at = (seconds: number) => ({ now: () => new Date(seconds * 1000), monotonicMs: () => 0 });
const [own, other] = ['http://host:8080', 'http://host:3000'];

describe('sessions', () => {
  const sessions = new Sessions(settings, at(0), keys);
  const setCookie = (headers = {}) =>
    sessions.start({ method: 'POST', headers }, ADMIN, 60).cookies[0]!;
  const [name, token = ''] = setCookie().split(/[=;]/);
  const request = (method = 'GET', headers: object = { origin: own }, value = token) => ({
    method,
    headers: { host: 'host:8080', cookie: `a=1; ${name}=${value}; b=2`, ...headers },
  });

  it('are valid in every process until they expire', async () => {
    expect(await new Sessions(settings, at(59), keys).find(request())).toMatchObject(ADMIN);
    expect(await new Sessions(settings, at(60), keys).find(request())).toBeUndefined();
  });

  it('have a cookie of their own in each installation', () => {
    const neighbour = new Sessions({ ...settings, adminKey: newApiKey() }, at(0), keys);
    expect(neighbour.hasCookie(request())).toBe(false);
  });

  it('outlive a change of the writing key, and leave no second cookie', async () => {
    const ring = { encryptionKey: Buffer.alloc(32, 8), acceptedKeys: [settings.encryptionKey] };
    const rotated = new Sessions({ ...settings, ...ring }, at(0), keys);
    expect(await rotated.find(request())).toMatchObject(ADMIN);
    const removal = expect.stringContaining(`${name}=; Path=/v1; Max-Age=0`);
    expect(rotated.start(request(), ADMIN, 60).cookies).toContainEqual(removal);
    expect(rotated.end(request())).toContainEqual(removal);
  });

  it('are Secure only over TLS', () => {
    expect(setCookie({ origin: own })).toMatch(/; HttpOnly; SameSite=Strict$/);
    expect(setCookie({ origin: 'https://host' })).toMatch(/; Secure$/);
    expect(setCookie({ 'x-forwarded-proto': 'https' })).toMatch(/; Secure$/);
  });

  it('cannot be exchanged with read tokens', async () => {
    const tokens = new ReadTokens(settings, at(0), keys);
    const read = tokens.issue({
      keyUid: 'admin',
      subscriptionUid: newUid(),
      expiresAt: at(60).now(),
    });
    for (const each of [read, read.replace('mrt_', 'mrs_')])
      expect(await sessions.find(request('GET', { origin: own }, each))).toBeUndefined();
    await expect(tokens.verify(token)).rejects.toThrow(TokenInvalid);
  });

  it.each([
    ['GET', { 'sec-fetch-site': 'same-origin' }],
    ['GET', { referer: `${own}/console/` }],
    ['POST', { origin: own }],
    ['POST', { origin: 'https://proxy.example', 'sec-fetch-site': 'same-origin' }],
  ])('accept %s with %j', async (method, headers) => {
    expect(await sessions.find(request(method, headers))).toBeDefined();
  });

  it.each([
    ['GET', {}],
    ['GET', { referer: `${other}/` }],
    ['GET', { 'sec-fetch-site': 'same-site', referer: `${own}/` }],
    ['HEAD', { 'sec-fetch-site': 'none' }],
    ['POST', { referer: `${own}/` }],
    ['POST', { origin: 'null', referer: `${own}/` }],
    ['DELETE', { origin: other }],
  ])('reject %s with %j', async (method, headers) => {
    await expect(sessions.find(request(method, headers))).rejects.toThrow(SessionOriginForbidden);
    expect(() => sessions.end(request(method, headers))).toThrow(SessionOriginForbidden);
  });
});
