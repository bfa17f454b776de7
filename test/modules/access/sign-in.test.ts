import { jest } from '@jest/globals';

import { keysState } from '#kafka/contracts/access.contracts.js';
import type { AuditEntry } from '#kafka/contracts/audit.contracts.js';
import { systemClock } from '#lib/time/clock.js';
import type { ModuleName } from '#model/module-names.js';
import type { PersonView } from '#modules/access/http/sign-in.dto.js';
import { EndSignIns } from '#modules/access/use-cases/end-sign-ins.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { ModuleApp, startModules, testBed, type TestBed } from '../../support/module-app.js';
import { ForgingProvider } from './forging-provider.js';

const RULES = [
  { claim: 'groups', value: 'shop', role: 'admin', topics: ['orders'] },
  { claim: 'groups', value: 'ops', role: 'admin' },
  { claim: 'email', value: '*@example.com', role: 'viewer' },
];

const provider = new ForgingProvider();
let bed: TestBed;
/** Each sign-in starts at one instance, and finishes at the other. */
let one: ModuleApp;
let other: ModuleApp;

const settings = (rules = RULES) => ({
  MILLRACE_OIDC_ISSUER: provider.issuer,
  MILLRACE_OIDC_CLIENT_ID: 'millrace',
  MILLRACE_OIDC_CLIENT_SECRET: provider.secret,
  MILLRACE_OIDC_ROLES: JSON.stringify(rules),
  MILLRACE_CONSOLE_URL: 'https://millrace.example',
});
const launch = async (env: Record<string, string>, ...more: ModuleName[]) =>
  new ModuleApp(await startModules(bed, ['access', ...more], { env }), bed);

function somebody(...groups: string[]) {
  const sub = uniqueName('person');
  return { sub, email: `${sub}@example.com`, email_verified: true, groups };
}

const fromPage = (cookie: string) => ({
  cookie,
  origin: 'https://millrace.example',
  'sec-fetch-site': 'same-origin',
});

/** A request of the console. `cookie` in its result has the cookies that the response sets. */
async function call(cookie: string, method: string, path: string, json?: object, app = one) {
  const answer = await app.client.call(method, path, {
    key: null,
    json,
    headers: fromPage(cookie),
  });
  const pairs = answer.headers.getSetCookie().map((each) => each.split(';')[0]!);
  return { ...answer, cookie: pairs.filter((pair) => !pair.endsWith('=')).join('; ') };
}

const start = (next?: string, cookie = '') => call(cookie, 'POST', '/v1/sign-in/start', { next });
const finish = (cookie: string, query: string) =>
  call(cookie, 'POST', '/v1/sign-in/finish', { query }, other);

async function visit(claims = somebody(), isForged = false) {
  const { cookie, body } = await start('/topics?q=a');
  return { cookie, query: provider.authorize(body['url'] as string, claims, { isForged }) };
}

async function signIn(claims = somebody(), isForged = false) {
  const { cookie, query } = await visit(claims, isForged);
  return finish(cookie, query);
}

const sessionOf = async (cookie: string) => (await call(cookie, 'GET', '/v1/session')).body;
const untilEnded = (cookie: string) =>
  eventually(
    () => call(cookie, 'GET', '/v1/session'),
    ({ status }) => status === 204,
  );
const people = async () =>
  (await one.client.must<{ data: PersonView[] }>('GET', '/v1/people')).data;
const audit = async (query: string, key?: string) =>
  (await one.client.must<{ data: AuditEntry[] }>('GET', `/v1/activity/audit?${query}`, { key }))
    .data;
const check = () => one.client.must('GET', '/v1/sign-in/check');
const refusal = (reason: string, code = 'SIGN_IN.FAILED') => ({
  cookie: '',
  body: { code, detail: expect.stringContaining(reason) },
});
const skipMinutes = (minutes: number) =>
  jest.spyOn(systemClock, 'now').mockImplementation(() => new Date(Date.now() + minutes * 60_000));

beforeAll(async () => {
  await provider.start();
  bed = await testBed();
  // No start may need the provider.
  provider.isAway = true;
  one = await launch(settings(), 'activity', 'streams', 'catalog', 'scheduler', 'sources');
  other = await launch(settings());
  provider.isAway = false;
});
afterEach(() => void jest.restoreAllMocks());
afterAll(async () => {
  await Promise.all([one.stop(), other.stop()]);
  provider.stop();
  await bed.database.drop();
});

describe('a sign-in', () => {
  it('gives the first matching role, and no limited admin', async () => {
    const ada = somebody('ops', 'shop');
    const { cookie, body, headers } = await signIn(ada);
    expect(body).toEqual({ next: '/topics?q=a' });
    expect(headers.getSetCookie().at(-1)).toContain('HttpOnly; SameSite=Strict; Secure');
    expect(await sessionOf(cookie)).toMatchObject({
      person: ada.email,
      role: 'developer',
      topics: ['orders'],
    });
    expect((await call(cookie, 'GET', '/v1/people')).status).toBe(403);
    expect((await call(cookie, 'POST', '/v1/session')).status).toBe(401);
  });

  it.each([
    ['"iss"', { iss: 'https://other.example' }],
    ['"aud"', { aud: 'another-client' }],
    ['"nonce"', { nonce: 'another' }],
    ['"nonce"', { nonce: undefined }],
    ['"exp"', { exp: Math.floor(Date.now() / 1000) - 60 }],
  ])('refuses a wrong %s', async (claim, change) => {
    expect(await signIn({ ...somebody(), ...change })).toMatchObject(refusal(claim));
  });

  it('refuses a wrong signature, but follows a rotation of keys', async () => {
    expect(await signIn(somebody(), true)).toMatchObject(refusal('signature'));
    provider.rotateKeys();
    expect((await signIn()).status).toBe(200);
  });

  it("refuses another browser's state, and a late return", async () => {
    const [mine, theirs] = [await visit(), await visit()];
    expect(await finish(mine.cookie, theirs.query)).toMatchObject(refusal('not started'));
    const renamed = `${theirs.cookie.split('=')[0]}=${mine.cookie.split('=')[1]}`;
    expect(await finish(renamed, theirs.query)).toMatchObject(refusal('"state"'));
    skipMinutes(16);
    expect(await finish(mine.cookie, mine.query)).toMatchObject(refusal('is over'));
  });

  it('refuses an unverified address, and shows what arrived', async () => {
    const eve = { ...somebody('guests'), email_verified: false };
    const answer = await signIn(eve);
    expect(answer).toMatchObject(refusal('not verified', 'SIGN_IN.NO_ROLE'));
    expect(answer.body['arrived']).toEqual({ groups: ['guests'], email: [eve.email] });
  });

  it('refuses the userinfo of somebody else', async () => {
    jest.replaceProperty(provider, 'userInfo', { sub: 'boss', groups: ['ops'] });
    expect(await signIn({ ...somebody(), groups: undefined! })).toMatchObject(refusal('"sub"'));
  });

  it('needs userinfo only if it could change the role', async () => {
    jest.replaceProperty(provider, 'userInfo', { error: 'invalid_token' });
    const ada = { ...somebody('shop'), email: undefined! };
    const { cookie } = await signIn(ada);
    expect(await sessionOf(cookie)).toMatchObject({ role: 'developer' });
    // The third rule matches, but userinfo might have the groups for the first.
    expect(await signIn({ ...somebody(), groups: undefined! })).toMatchObject(refusal('userinfo'));
    // A provider may leave out the claim of somebody who has lost all groups.
    expect(await signIn({ ...ada, groups: undefined! })).toMatchObject(refusal('userinfo'));
    await untilEnded(cookie);
  });

  it.each([
    ['client_secret_basic', ['client_secret_basic', 'client_secret_post']],
    ['client_secret_post', ['client_secret_basic', 'client_secret_post']],
    ['client_secret_post', undefined],
  ] as const)('finds and remembers %s, if the provider lists %j', async (method, listed) => {
    jest.replaceProperty(provider, 'method', method);
    jest.replaceProperty(provider, 'listedMethods', listed && [...listed]);
    expect(await check()).toMatchObject({ ok: true });
    expect((await signIn()).status).toBe(200);
    const before = provider.tokenRequests;
    expect((await signIn()).status).toBe(200);
    expect(provider.tokenRequests).toBe(before + 1);
  });

  it.each(['https://evil.example', '//evil.example', '/\\evil.example', '/\t/evil.example'])(
    'refuses the return address %j',
    async (next) => {
      expect(await start(next)).toMatchObject({ status: 400, cookie: '' });
    },
  );

  it('works in several tabs at once, and with 1,000 groups', async () => {
    const ada = somebody(...Array.from({ length: 1_000 }, (_, index) => `group-${index}`));
    const tabs = await Promise.all([1, 2, 3, 4].map(() => visit(ada)));
    const jar = tabs.map(({ cookie }) => cookie).join('; ');
    for (const { cookie } of await Promise.all(tabs.map(({ query }) => finish(jar, query))))
      expect(await sessionOf(cookie)).toMatchObject({ person: ada.email });
    const [, ...removed] = (await start('/', jar)).headers.getSetCookie();
    expect(removed).toEqual([expect.stringContaining(`${jar.split('=')[0]}=;`)]);
  });

  it('fails while the provider is away, unlike sessions and keys', async () => {
    const [{ cookie }, begun] = [await signIn(), await visit()];
    jest.replaceProperty(provider, 'isAway', true);
    for (const answer of [await start(), await finish(begun.cookie, begun.query)])
      expect(answer).toMatchObject(refusal('with a key', 'SIGN_IN.PROVIDER_UNAVAILABLE'));
    expect(await sessionOf(cookie)).toMatchObject({ role: 'viewer' });
    expect((await one.client.call('POST', '/v1/session')).status).toBe(201);
    jest.restoreAllMocks();
    expect((await signIn()).status).toBe(200);
  });

  it.each([
    ['secret', 'another', 'id or secret (client_secret_'],
    ['unknownCode', 'unsupported_grant_type', 'refuses to redeem a code'],
    ['issuer', 'https://other.example', 'https://other.example'],
  ] as const)('has a check that finds a wrong %s', async (setting, value, reason) => {
    expect(await check()).toMatchObject({ ok: true });
    jest.replaceProperty(provider, setting, value);
    expect(await check()).toEqual({ ok: false, detail: expect.stringContaining(reason) });
  });
});

describe('a person', () => {
  it('is no API key', async () => {
    const { cookie } = await signIn(somebody('ops'));
    const { keyId } = await sessionOf(cookie);
    const state = [...one.tableOf(keysState).values()].find(({ id }) => id === keyId)!;
    expect(state.encryptedSecretAccessKey).toBeUndefined();
    expect(await one.client.text('/v1/keys')).not.toContain(state.id);
    for (const method of ['GET', 'DELETE'])
      expect((await one.client.call(method, `/v1/keys/${state.id}`)).status).toBe(404);
    for (const key of [state.id, `mr_${state.hash}`, cookie.split('=')[1]])
      expect((await one.client.call('GET', '/v1/keys', { key })).status).toBe(401);
    const twin = { id: state.id, scopes: ['read'] };
    expect((await call(cookie, 'POST', '/v1/keys', twin)).status).toBe(400);
  });

  it('loses earlier sessions with a new role', async () => {
    const ada = somebody('ops');
    const [before, after] = [await signIn(ada), await signIn({ ...ada, groups: [] })];
    await untilEnded(before.cookie);
    expect(await sessionOf(after.cookie)).toMatchObject({ role: 'viewer' });
  });

  it('loses earlier sessions and their streams when a sign-in finds no role', async () => {
    const ada = { ...somebody('ops'), email: `${uniqueName('ada')}@other.example` };
    const [{ cookie }, topic] = [await signIn(ada), await one.client.createTopic()];
    const tail = await fetch(one.client.installation.url('GET', `/v1/topics/${topic}/events`), {
      headers: { ...fromPage(cookie), accept: 'text/event-stream' },
    });
    expect(await signIn({ ...ada, groups: [] })).toMatchObject(refusal('', 'SIGN_IN.NO_ROLE'));
    await untilEnded(cookie);
    expect(await tail.text()).toContain('"revoked"');
  });

  it('is signed out by an admin, with streams and links, but their work stays', async () => {
    const [ada, id, topic] = [somebody('ops'), uniqueName('own'), await one.client.createTopic()];
    const { cookie } = await signIn(ada);
    const { body: created } = await call(cookie, 'POST', '/v1/keys', { id, scopes: ['manage'] });
    expect(created).toMatchObject({ createdBy: ada.email, expiresAt: null });
    await call(cookie, 'PUT', `/v1/schedules/${id}`, {
      topic,
      cron: '0 0 1 1 *',
      event: { type: 'tick' },
    });
    await call(cookie, 'PUT', `/v1/sources/${id}`, { topic, provider: 'github', secrets: [] });
    const link = await call(cookie, 'POST', `/v1/tenants/${id}/portal-links`, {});
    const tail = await fetch(one.client.installation.url('GET', `/v1/topics/${topic}/events`), {
      headers: { ...fromPage(cookie), accept: 'text/event-stream' },
    });

    const listed = (await people()).find(({ name }) => name === ada.email)!;
    await other.client.must('DELETE', `/v1/people/${listed.id}`);
    expect(await tail.text()).toContain('"revoked"');
    // A new sign-in revives nothing.
    await signIn(ada);
    await untilEnded(cookie);
    const [code] = /mp\w_[\w~-]+/.exec(link.body['url'] as string)!;
    expect((await call('', 'POST', '/v1/portal/sessions', { code })).status).toBe(401);
    expect((await one.client.call('DELETE', `/v1/people/${id}`)).status).toBe(404);
    for (const kind of ['schedules', 'sources'])
      await one.client.as(created['key'] as string).must('GET', `/v1/${kind}/${id}`);
    await eventually(
      () => audit(`subject=${ada.email}&action=sign-in.ended&keyId=admin`),
      ({ length }) => length === 1,
    );
  });

  it('is named in the audit log, but not to a tenant', async () => {
    const [ada, tenant, topic] = [
      somebody('ops'),
      uniqueName('acme'),
      await one.client.createTopic(),
    ];
    const { cookie } = await signIn(ada);
    await call(cookie, 'POST', '/v1/sources', { topic, tenant, provider: 'github', secrets: [] });
    const [query, actor] = [`person=${ada.email}`, { person: ada.email }];
    expect(
      await eventually(
        () => audit(query),
        ({ length }) => length === 2,
      ),
    ).toMatchObject([
      { action: 'source.created', actor },
      { action: 'sign-in.started', actor, details: { role: 'admin' } },
    ]);
    expect(await audit(query, await one.client.createKey({ scopes: ['manage'] }))).toHaveLength(1);
    const key = await one.client.createKey({ scopes: ['manage'], tenant });
    expect(await audit('', key)).toMatchObject([{ actor: null }]);
    expect(await audit(query, key)).toEqual([]);
  });

  it.each([
    [119, true],
    [121, false],
  ])('is listed after %i minutes: %s', async (minutes, isListed) => {
    const { keyId } = await sessionOf((await signIn()).cookie);
    skipMinutes(minutes);
    await one.app.get(EndSignIns).execute();
    expect((await people()).some(({ id }) => id === keyId)).toBe(isListed);
  });

  it.each([
    ['changed', () => settings(RULES.slice(1))],
    ['removed', () => ({})],
  ])('is signed out when the rules are %s', async (_, env) => {
    const { cookie } = await signIn();
    expect(await sessionOf(cookie)).toMatchObject({ role: 'viewer' });
    const restarted = await launch(env());
    await untilEnded(cookie).finally(() => restarted.stop());
  });
});
