import type { Page } from 'playwright-core';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import {
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  HOSTILE,
  type ConsoleStory,
} from '../support/index.js';

const rowsOf = (page: Page) => page.locator('tbody td:first-child a');
const expectRows = (page: Page, ids: readonly string[]) =>
  eventually(
    () => rowsOf(page).allTextContents(),
    (shown) => shown.join() === ids.join(),
  );

/** The list of subscriptions. */
export const subscriptionListStory: ConsoleStory = (world) => {
  describe('subscription list', () => {
    it('shows health, keeps its rows in place, and has its search in the URL', async () => {
      const { millrace } = world;
      const topic = await millrace.createTopic({ partitions: 1 });
      const stream = await millrace.createStream(topic, { tenant: HOSTILE });
      const webhook = await millrace.createWebhook(topic, {
        url: 'http://127.0.0.1:1/closed',
        retry: { scheduleSeconds: [] },
      });
      const page = await world.open(`/subscriptions?topic=${topic}`);
      await expectHostileAsText(page);
      const queue = await millrace.createQueue(topic);
      await millrace.must('POST', `/v1/subscriptions/${stream}/pause`);
      for (let n = 0; n < 10; n += 1) await millrace.publish(topic, { n });
      await expectText(page.getByRole('table'), 'failing');
      expect(await rowsOf(page).allTextContents()).toEqual([stream, webhook]);
      await page.getByRole('button', { name: 'Show changes' }).click();
      await expectRows(page, [queue, stream, webhook]);
      await expectGoodLooks(page, 'subscriptions');

      await page.getByLabel('Status').selectOption('failing');
      await expectRows(page, [webhook]);
      await page.getByLabel('Kind').selectOption('queue');
      await expectText(page, 'No subscription matches.');
      await page.getByRole('link', { name: 'Show all subscriptions' }).click();
      await rowsOf(page).first().waitFor();
      await page.getByLabel('Search').fill(queue.toUpperCase());
      await expectRows(page, [queue]);
      await page.reload();
      await expectRows(page, [queue]);
      await millrace.must('DELETE', `/v1/subscriptions/${webhook}`);
    });

    it("pages through a tenant's own, and explains a missing scope", async () => {
      const { millrace } = world;
      const tenant = uniqueName('tenant');
      const topic = await millrace.createTopic({ partitions: 1 });
      await millrace.createStream(topic);
      const ids = await Promise.all(
        Array.from({ length: 51 }, () => millrace.createStream(topic, { tenant })),
      );
      const page = await world.open('/subscriptions', {
        key: await millrace.createKey({ scopes: ['manage'], tenant }),
      });
      await expectRows(page, ids.sort().slice(0, 50));
      await page.getByRole('button', { name: 'Next page' }).click();
      await expectRows(page, ids.slice(50));
      await Promise.all(ids.map((id) => millrace.must('DELETE', `/v1/subscriptions/${id}`)));

      const key = await millrace.createKey({ scopes: ['consume'] });
      await expectText(await world.open('/subscriptions', { key }), 'the scope manage');
    });
  });
};
