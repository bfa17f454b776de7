import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import {
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  HOSTILE,
  type ConsoleStory,
} from '../support/index.js';

/** The page Keys. */
export const keysStory: ConsoleStory = (world) => {
  describe('the page Keys', () => {
    it('creates a key, shows it once, and revokes it', async () => {
      // The id sorts before the keys of other stories, so it is on the first page.
      const id = uniqueName('a-shop');
      const page = await world.open('/keys', { allowErrors: /status of 400.*keys$/ });
      const dialog = page.getByRole('dialog');
      const press = (name: string) => page.getByRole('button', { name }).click();
      const fill = (label: string, text: string) =>
        dialog.getByLabel(label, { exact: true }).fill(text);
      await press('New key');
      await fill('Id', 'The Shop');
      await expectText(dialog, 'Begin with a letter or digit.');
      await fill('Id', id);
      await dialog.getByLabel(/^consume/).check();
      await fill('Tenant', HOSTILE);
      await fill('Topics', 'orders, what?');
      await expectGoodLooks(page, 'keys-new');
      await press('Create the key');
      await expectText(dialog, '"what?" is not a topic name.');
      await fill('Topics', 'orders, shop.refunds');
      await press('Create the key');
      const key = await dialog.getByText(/^mr_/).innerText();
      await expectGoodLooks(page, 'keys-created');
      const use = () => world.millrace.call('POST', '/v1/session', { key });
      expect((await use()).body).toMatchObject({
        keyId: id,
        scopes: ['consume'],
        tenant: HOSTILE,
        topics: ['orders', 'shop.refunds'],
        subscriptions: null,
      });

      await press('Done');
      const row = page.getByRole('row', { name: id });
      await row.waitFor();
      await expectHostileAsText(page);
      expect(await page.content()).not.toContain(key);
      await expectGoodLooks(page, 'keys');

      await press(`Revoke ${id}`);
      await press('Revoke the key');
      await dialog.waitFor({ state: 'detached' });
      await row.waitFor({ state: 'detached' });
      await eventually(use, ({ status }) => status === 401);
    });

    it("shows a tenant's key only its own rights", async () => {
      const key = await world.millrace.createKey({ scopes: ['manage'], tenant: 'acme' });
      const page = await world.open('/keys', { key });
      await expectText(page, 'Only a key with the scope admin');
      await expectText(page.getByRole('region', { name: 'Your key' }), 'acme');
      expect(await page.getByRole('main').getByRole('button').count()).toBe(0);
      await expectGoodLooks(page, 'keys-tenant');
    });
  });
};
