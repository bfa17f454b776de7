import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from 'playwright-core';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { expectGoodLooks, expectText, type ConsoleStory } from '../support/index.js';

async function signIn(page: Page, key: string): Promise<void> {
  await page.getByLabel('API key').fill(key);
  await page.keyboard.press('Enter');
}

/** Signing in and out, and the protection of the session's cookie. */
export const sessionStory: ConsoleStory = (world) => {
  describe('signing in', () => {
    it('returns to a shared URL without an error, keeps no key, and signs all tabs out', async () => {
      const topic = await world.millrace.createTopic({}, uniqueName('shop.orders'));
      const key = await world.millrace.createKey({ scopes: ['consume', 'manage'], tenant: 'acme' });
      const shared = `/topics/${topic}?key=a%26b`;
      const page = await world.open(shared, { key: null });
      await page.getByLabel('API key').waitFor();
      await expectGoodLooks(page, 'login');
      await signIn(page, ` ${key} `);
      await page.getByRole('heading', { name: topic }).waitFor();
      expect(page.url()).toBe(world.url(shared));
      await expectText(page, 'Tenant acme');
      const stored = await page.context().storageState();
      expect(stored.cookies).toMatchObject([{ httpOnly: true, sameSite: 'Strict' }]);
      expect(JSON.stringify(stored)).not.toContain(key.slice(3));

      // A page that still makes requests could get a 401 while it signs out.
      await page.goto(world.url('/keys'));
      const second = await page.context().newPage();
      await second.goto(world.url('/keys'));
      for (const tab of [page, second]) await expectText(tab, 'Your key');
      await page.getByRole('button', { name: 'Sign out' }).click();
      for (const tab of [page, second]) await tab.getByLabel('API key').waitFor();
      expect(await page.context().cookies()).toEqual([]);
    });

    it('explains a wrong key, and never leaves the console', async () => {
      const page = await world.open('/login?next=https://other.example', {
        key: null,
        allowErrors: /status of 401/,
      });
      await signIn(page, 'my password');
      await expectText(page, 'An API key begins with mr_');
      await signIn(page, `mr_${'x'.repeat(43)}`);
      await expectText(page, 'Millrace does not know this key.');
      await signIn(page, world.millrace.installation.adminKey);
      await page.waitForURL(world.url('/'));
    });

    it('is necessary again after the key was revoked', async () => {
      const id = uniqueName('key');
      const key = await world.millrace.createKey({ id, scopes: ['manage'] });
      const page = await world.open('/keys', { key, allowErrors: /status of 401/ });
      await expectText(page, 'Your key');
      await world.millrace.must('DELETE', `/v1/keys/${id}`);
      await eventually(
        () => world.millrace.call('GET', '/v1/topics', { key }),
        ({ status }) => status === 401,
      );
      await page.getByRole('link', { name: 'Topics' }).click();
      await expectText(page, 'its key was revoked');
      await signIn(page, world.millrace.installation.adminKey);
      await page.waitForURL(world.url('/topics'));
    });

    it('gives nothing to a page on another port, although the browser sends the cookie', async () => {
      const stream = await world.millrace.createStream(await world.millrace.createTopic());
      const { origin } = new URL(world.url('/'));
      const neighbour = createServer((_, response) =>
        response.setHeader('content-type', 'text/html').end(`
          <a href="${origin}/v1/streams/${stream}/events" rel="noreferrer">Read</a>
          <form method="post" action="${origin}/v1/topics/any/events"><button>Write</button></form>`),
      ).listen(0, '127.0.0.1');
      try {
        await once(neighbour, 'listening');
        const other = `http://127.0.0.1:${(neighbour.address() as AddressInfo).port}`;
        const page = await world.open('/keys', {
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
};
