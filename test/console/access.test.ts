import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from 'playwright-core';

import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import {
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  fillTime,
  HOSTILE,
  useConsole,
} from './support/index.js';

const harness = useConsole();

async function signIn(page: Page, key: string): Promise<void> {
  await page.getByLabel('API key').fill(key);
  await page.keyboard.press('Enter');
}

// Signing in and out, and the protection of the session's cookie.
describe('signing in', () => {
  it('returns to a shared URL without an error, keeps no key, and signs all tabs out', async () => {
    const topic = await harness.millrace.createTopic({}, uniqueName('shop.orders'));
    const key = await harness.millrace.createKey({ scopes: ['consume', 'manage'], tenant: 'acme' });
    const shared = `/topics/${topic}?key=a%26b`;
    const page = await harness.open(shared, { key: null });
    await page.getByLabel('API key').waitFor();
    await expectGoodLooks(page, 'login');
    await signIn(page, ` ${key} `);
    await page.getByRole('heading', { name: topic }).waitFor();
    expect(page.url()).toBe(harness.url(shared));
    await expectText(page, 'Tenant acme');
    const stored = await page.context().storageState();
    expect(stored.cookies).toMatchObject([{ httpOnly: true, sameSite: 'Strict' }]);
    expect(JSON.stringify(stored)).not.toContain(key.slice(3));

    // A page that still makes requests could get a 401 while it signs out.
    await page.goto(harness.url('/keys'));
    const second = await page.context().newPage();
    await second.goto(harness.url('/keys'));
    for (const tab of [page, second]) await expectText(tab, 'Your key');
    await page.getByRole('button', { name: 'Sign out' }).click();
    for (const tab of [page, second]) await tab.getByLabel('API key').waitFor();
    expect(await page.context().cookies()).toEqual([]);
  });

  it('explains a wrong key, and never leaves the console', async () => {
    const page = await harness.open('/login?next=https://other.example', {
      key: null,
      allowErrors: /status of 401/,
    });
    await signIn(page, 'my password');
    await expectText(page, 'An API key begins with mr_');
    await signIn(page, `mr_${'x'.repeat(43)}`);
    await expectText(page, 'Millrace does not know this key.');
    await signIn(page, harness.millrace.installation.adminKey);
    await page.waitForURL(harness.url('/'));
  });

  it('is necessary again after the key was revoked', async () => {
    const id = uniqueName('key');
    const key = await harness.millrace.createKey({ id, scopes: ['manage'] });
    const page = await harness.open('/keys', { key, allowErrors: /status of 401/ });
    await expectText(page, 'Your key');
    await harness.millrace.must('DELETE', `/v1/keys/${id}`);
    await eventually(
      () => harness.millrace.call('GET', '/v1/topics', { key }),
      ({ status }) => status === 401,
    );
    await page.getByRole('link', { name: 'Topics' }).click();
    await expectText(page, 'it was revoked');
    await signIn(page, harness.millrace.installation.adminKey);
    await page.waitForURL(harness.url('/topics'));
  });

  it('gives nothing to a page on another port, although the browser sends the cookie', async () => {
    const stream = await harness.millrace.createStream(await harness.millrace.createTopic());
    const { origin } = new URL(harness.url('/'));
    const neighbour = createServer((_, response) =>
      response.setHeader('content-type', 'text/html').end(`
        <a href="${origin}/v1/streams/${stream}/events" rel="noreferrer">Read</a>
        <form method="post" action="${origin}/v1/topics/any/events"><button>Write</button></form>`),
    ).listen(0, '127.0.0.1');
    try {
      await once(neighbour, 'listening');
      const other = `http://127.0.0.1:${(neighbour.address() as AddressInfo).port}`;
      const page = await harness.open('/keys', {
        allowErrors: new RegExp(`status of 403|favicon|${other}`),
      });
      await expectText(page, 'Your key');
      for (const name of ['Read', 'Write']) {
        await page.goto(other);
        await page.getByText(name).click();
        await expectText(page, 'AUTH.SESSION_ORIGIN_FORBIDDEN');
      }
    } finally {
      neighbour.close().closeAllConnections();
    }
  });
});

// The page Keys.
describe('the page Keys', () => {
  it('creates a key, shows it once, and revokes it', async () => {
    // The id sorts before the keys of other tests, so it is on the first page.
    const id = uniqueName('a-shop');
    const page = await harness.open('/keys', { allowErrors: /status of 400.*keys$/ });
    const dialog = page.getByRole('dialog');
    const press = (name: string) => page.getByRole('button', { name }).click();
    const fill = (label: string, text: string) =>
      dialog.getByLabel(label, { exact: true }).fill(text);
    await press('New key');
    await fill('Id', 'The Shop');
    await expectText(dialog, 'Begin with a letter or digit.');
    await fill('Id', id);
    await dialog.getByLabel(/^consume/).check();
    await dialog.getByLabel(/^SQS/).check();
    await fill('Tenant', HOSTILE);
    await fill('Topics', 'orders, what?');
    await expectGoodLooks(page, 'keys-new');
    await press('Create the key');
    await expectText(dialog, '"what?" is not a topic name.');
    await fill('Topics', 'orders, shop.refunds');
    // Half a date must not pass for a key that never expires. A date alone means midnight.
    await fillTime(dialog, 'Expires', '2099-03');
    await press('Create the key');
    await expectText(dialog, 'Enter the year, the month and the day.');
    await fillTime(dialog, 'Expires', '2099-03-01');
    await press('Create the key');
    const key = await dialog.getByText(/^mr_/).innerText();
    await dialog.getByText(/AWS_SECRET_ACCESS_KEY=[0-9a-f]{64}/).waitFor();
    await expectGoodLooks(page, 'keys-created');
    const use = () => harness.millrace.call('POST', '/v1/session', { key });
    expect((await use()).body).toMatchObject({
      keyId: id,
      scopes: ['consume'],
      tenant: HOSTILE,
      topics: ['orders', 'shop.refunds'],
      subscriptions: null,
    });

    expect(await harness.millrace.must('GET', `/v1/keys/${id}`)).toMatchObject({
      expiresAt: '2099-03-01T00:00:00.000Z',
    });

    await press('Done');
    const row = page.getByRole('row', { name: id });
    await row.waitFor();
    await expectHostileAsText(page);
    expect(await page.content()).not.toContain(key);
    await expectText(page.getByRole('region', { name: 'Encryption' }), 'have only the key');
    await expectGoodLooks(page, 'keys');

    await row.getByText('consume').click();
    await page.waitForURL(`**/keys?key=${id}`);
    await expectText(dialog, 'orders, shop.refunds');
    await expectGoodLooks(page, 'key');
    await press('Revoke');
    await press('Revoke the key');
    await dialog.first().waitFor({ state: 'detached' });
    await row.waitFor({ state: 'detached' });
    await eventually(use, ({ status }) => status === 401);

    await eventually(
      () => harness.millrace.must<{ data: object[] }>('GET', `/v1/activity/audit?subject=${id}`),
      ({ data }) => data.length === 2,
    );
    await page.getByRole('link', { name: 'Audit' }).click();
    await page.getByRole('searchbox', { name: 'Subject' }).fill(id);
    await page.getByRole('row', { name: new RegExp(`admin Revoked a key ${id}`) }).waitFor();
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'audit');
  });

  it("shows a tenant's key only its own rights", async () => {
    const key = await harness.millrace.createKey({ scopes: ['manage'], tenant: 'acme' });
    const page = await harness.open('/keys', { key });
    await expectText(page, 'Only a key with the scope admin');
    await expectText(page.getByRole('region', { name: 'Your key' }), 'acme');
    expect(await page.getByRole('main').getByRole('button').count()).toBe(0);
    await expectGoodLooks(page, 'keys-tenant');
  });
});
