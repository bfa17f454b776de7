import type { Page } from 'playwright-core';

import type { Published } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { reachesFate } from '../../support/fate.js';
import {
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  githubEvents,
  HOSTILE,
  publishAll,
  type ConsoleStory,
} from '../support/index.js';
import { watchedWebhooks } from '../support/subscription-page.js';

const pathOf = ({ topic, partition, offset }: Published) =>
  `/topics/${topic}/events/${partition}/${offset}`;
const rowOf = (page: Page, name: string) => page.getByRole('listitem', { name, exact: true });

/** Accepts the changes of the fate until a subscription's row has a text. */
const shows = (page: Page, id: string, text: string) =>
  eventually(
    async () => {
      await rowOf(page, id).waitFor();
      const changes = page.getByRole('button', { name: 'Show changes' });
      // In one step, because the button leaves when the next refresh undoes the change.
      await changes.evaluateAll((buttons) => buttons[0]?.click());
      return rowOf(page, id).innerText();
    },
    (shown) => shown.includes(text),
  );

/** The pages Event and Find. */
export const eventsStory: ConsoleStory = (world) => {
  describe('an event', () => {
    const subscribe = watchedWebhooks(world);
    const opened = githubEvents('issues.opened')[0]!;
    let topic: string;
    beforeEach(async () => {
      topic = await world.millrace.createTopic({ partitions: 1 });
    });

    it('shows its fate, leads to the causes, and can be resent', async () => {
      const { millrace } = world;
      const good = await subscribe(topic, {}, { filter: { prefix: { type: 'issues.' } } });
      const failing = await subscribe(topic, {
        ordering: 'key',
        retry: { scheduleSeconds: [1, 1800] },
      });
      const dead = await subscribe(topic, { retry: { scheduleSeconds: [] } });
      const filtered = await subscribe(
        topic,
        {},
        { filter: { data: { exact: { action: 'closed' } } } },
      );
      const stream = await millrace.createStream(topic);
      for (const hook of [failing, dead]) hook.respond(() => ({ status: 500, body: HOSTILE }));
      const [first, second] = await publishAll(millrace, topic, [opened, opened]);
      await reachesFate(millrace, first!, failing.id, { attempts: [{}, {}] });

      const page = await world.open(pathOf(second!));
      await shows(page, failing.id, 'Open the earlier event');
      await page.getByRole('link', { name: 'Open the earlier event' }).click();
      await expectText(page, 'Partition 0, offset 0');
      await shows(page, failing.id, 'Next attempt in');
      await page.getByLabel('Subscription id').fill('');
      await shows(page, good.id, 'HTTP 200');
      await shows(page, stream, 'No reader is connected.');
      await shows(page, filtered.id, 'data.action must be "closed"; it is "opened"');
      await expectText(page, 'Matched 4 of 5 subscriptions.');
      await expectHostileAsText(page);
      await expectGoodLooks(page, 'event');

      await page.getByRole('button', { name: 'Send anyway' }).click();
      await page.getByRole('button', { name: 'Send 1 event' }).click();
      await expectText(page, 'The resend has started.');
      await shows(page, filtered.id, 'on request');
      expect(filtered.receiver.requests[0]!.headers['webhook-id']).toBe(first!.messageId);
      await shows(page, dead.id, 'Open the dead letter');
      await page.getByRole('link', { name: 'Open the dead letter' }).click();
      await page.getByRole('heading', { level: 1, name: dead.id }).waitFor();
      await expectText(page, first!.messageId);
    });

    it('is found by its message id, with its repeats', async () => {
      const repeated = { ...opened, id: 'twice' };
      const [first] = await publishAll(world.millrace, topic, [repeated, repeated]);
      const page = await world.open('/events?messageId=twice', {
        // One copy per request, so the page must follow the cursors.
        prepare: (each) =>
          each.route('**/v1/events/*', (route) =>
            route.continue({ url: `${route.request().url()}&limit=1` }),
          ),
      });
      await expectText(page, 'A message id is msg_');
      await page.getByLabel('Message id').fill(first!.messageId);
      await page.getByLabel('Topic', { exact: true }).fill(topic);
      await page.keyboard.press('Enter');
      await expectText(page, 'published more than once');
      expect(page.url()).toContain(first!.messageId);
      await expectGoodLooks(page, 'find');
      await page.getByRole('link', { name: 'issues.opened' }).first().click();
      await expectText(page, 'Matched nothing');
    });

    it('shows a tenant only its own, and hostile content as text', async () => {
      const { millrace } = world;
      const key = await millrace.createKey({
        scopes: ['publish', 'consume', 'manage'],
        tenant: 'acme',
      });
      const own = await millrace.createStream(topic, {
        tenant: 'acme',
        filter: { exact: { type: 'x' } },
      });
      const foreign = await millrace.createStream(topic, { tenant: 'globex' });
      const mine = await millrace.as(key).publish(topic, { note: HOSTILE }, { type: HOSTILE });
      const other = await millrace.publish(topic, opened.data);
      const page = await world.open(pathOf(mine), { key, allowErrors: /404 .*\/events\/0\/1/ });
      await expectText(page, 'Matched nothing: 0 of 1 subscription.');
      await expectText(rowOf(page, own), HOSTILE);
      await expectText(page.getByRole('figure', { name: 'Payload' }), HOSTILE);
      await expectHostileAsText(page);
      expect(await page.content()).not.toContain(foreign);
      await page.goto(world.url(`/events?messageId=${other.messageId}&topic=${topic}`));
      await expectText(page, 'Not found in this time range.');
      await page.goto(world.url(pathOf(other)));
      await expectText(page, 'There is no event at this place.');
    });

    it('explains what a key may not see', async () => {
      const event = await world.millrace.publish(topic, opened.data);
      const key = await world.millrace.createKey({ scopes: ['consume'], topics: [topic] });
      const page = await world.open(pathOf(event), { key });
      await expectText(page, event.messageId);
      await expectText(page, 'your key needs the scope manage');
      await page.goto(world.url(pathOf({ ...event, topic: 'other' })));
      await expectText(page, 'Your key may not read this topic.');
    });
  });
};
