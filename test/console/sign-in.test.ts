import { freePort } from '#platform/free-port.js';
import { startGateway, type Gateway } from '#platform/gateway/gateway.js';
import { eventually } from '../support/eventually.js';
import { startInstallation } from '../support/installation.js';
import { startProvider } from './support/identity-provider.js';
import { expectGoodLooks, expectText, useConsole } from './support/index.js';

const MARKUP = '<img src=x onerror=alert(1)>';
const GROUPS = { ada: ['ops'], sam: ['helpdesk'], eve: ['guests', MARKUP] };
const RULES = [
  { claim: 'groups', value: 'ops', role: 'admin' },
  { claim: 'groups', value: 'helpdesk', role: 'support', topics: ['orders'] },
];

let provider: Awaited<ReturnType<typeof startProvider>>;
let gateway: Gateway;

const harness = useConsole(async () => {
  const port = await freePort();
  provider = await startProvider(`http://127.0.0.1:${port}`, GROUPS);
  const env = { ...provider.env, MILLRACE_OIDC_ROLES: JSON.stringify(RULES) };
  const installation = await startInstallation('split', { onlyApart: 'access', env });
  gateway = await startGateway(installation.upstreams, { host: '127.0.0.1', port });
  return installation;
});

async function signIn(user: string, path: string, expectedStatus?: number) {
  const allowErrors = new RegExp(`^Request to http://localhost:|status of ${expectedStatus} `);
  const page = await harness.open(path, { key: null, origin: gateway.url, allowErrors });
  await page.getByRole('link', { name: 'Continue with single sign-on' }).click();
  await page.getByLabel('User').fill(user);
  await page.getByRole('button', { name: 'Enter' }).click();
  return page;
}

describe('Single sign-on, with the module access in another process', () => {
  afterAll(async () => {
    provider.stop();
    await gateway.stop();
  });

  it('opens the wanted page, names the person, and lets an admin end it', async () => {
    const sam = await signIn('sam', '/topics', 401);
    await expectText(sam.getByRole('banner'), 'sam@example.com');
    expect(sam.url()).toBe(`${gateway.url}/console/topics`);

    const ada = await signIn('ada', '/keys');
    await expectText(ada.getByRole('row', { name: /sam@example.com/ }), 'orders');
    await expectGoodLooks(ada, 'people');
    await ada.getByRole('button', { name: 'Sign out sam@example.com' }).click();
    await ada.getByRole('button', { name: 'End the sessions' }).click();
    await eventually(
      () => harness.millrace.text('/v1/activity/audit'),
      (log) => log.includes('sign-in.ended'),
    );
    await ada.getByRole('link', { name: 'ada@example.com' }).click();
    await expectText(ada.getByRole('row', { name: /Signed a person out/ }), 'ada@example.com');
    await expectGoodLooks(ada, 'audit-of-a-person');

    await sam.reload();
    await expectText(sam, 'Continue with single sign-on');
    await expectGoodLooks(sam, 'single-sign-on');
  });

  it('shows a person without a role what arrived, as text', async () => {
    const eve = await signIn('eve', '/', 403);
    await expectText(eve.getByRole('alert'), 'eve@example.com has no role');
    await expectText(eve, `guests, ${MARKUP}`);
    await expectGoodLooks(eve, 'no-role');
  });

  it.each(['//evil.example', '/a/../../v1/keys'])('stays in the console for %s', async (next) => {
    const ada = await signIn('ada', `/login?next=${next}`);
    await expectText(ada.getByRole('banner'), 'ada@example.com');
    expect(ada.url()).toMatch(new RegExp(`^${gateway.url}/console/?$`));
  });

  it('passes the check of its settings', async () => {
    expect(await harness.millrace.must('GET', '/v1/sign-in/check')).toMatchObject({ ok: true });
  });
});
