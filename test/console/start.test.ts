import type { Page } from 'playwright-core';

import type { Overview } from '#modules/activity/counters/use-cases/get-overview.js';
import { QueueWorker } from '../e2e/support/queue-worker.js';
import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
import { expire } from '../support/expire.js';
import { Receiver } from '../support/receiver.js';
import {
  choose,
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  githubEvents,
  HOSTILE,
  publishAll,
  useConsole,
} from './support/index.js';

const harness = useConsole();

const scopes = ['publish', 'consume', 'manage'];
const panel = (page: Page, name: string) => page.getByRole('region', { name, exact: true });
const link = (page: Page, name: string) => page.getByRole('link', { name, exact: true });

/** An hour from 12:00, with an outage in its middle and a few minutes without a sample. */
const HOUR = Array.from({ length: 60 }, (_, minute) => {
  const published = Math.round(90_000 + 20_000 * Math.sin(minute / 4));
  const isDown = minute > 20 && minute < 40;
  return {
    at: new Date(Date.UTC(2026, 2, 1, 12, minute)).toISOString(),
    published,
    delivered: isDown ? published / 2 : published * 2,
    failed: isDown ? 7_000 : 0,
    deadLettered: 0,
    p50Seconds: 0.02,
    p99Seconds: isDown ? 0.9 : 0.15,
    backlog: minute < 5 ? null : Number(isDown) * Math.abs(minute - 20) * 1_000,
  };
});

// The overview. Keys with limits keep the other tests' figures out.
describe('the overview', () => {
  it('guides a newcomer to a delivery, and shows the first events without a reload', async () => {
    const { millrace } = harness;
    const topic = uniqueName('github');
    const page = await harness.open('/', {
      key: await millrace.createKey({ scopes, topics: [topic] }),
    });
    await expectText(panel(page, 'First steps'), 'Create a topic');
    await millrace.createTopic({}, topic);
    await publishAll(millrace, topic, githubEvents('push').slice(0, 3));
    await link(page, '3 published').waitFor();
    await expectGoodLooks(page, 'start-new');
    await link(page, '3 published').click();
    await page.waitForURL(/#flows$/);
    await panel(page, 'Busiest topics').getByRole('link', { name: topic }).click();
    await page.getByRole('heading', { name: topic, level: 1 }).waitFor();

    await page.goBack();
    await link(page, 'Create a subscription').click();
    await page.getByRole('button', { name: 'Create subscription' }).click();
    await page.waitForURL('**/subscriptions/sub-*');
    const queue = `/v1/queues/${page.url().split('/').at(-1)}`;
    await page.goto('/console/');
    await expectText(panel(page, 'First steps'), `${queue}/receive`);
    const { messages } = await millrace.must<{ messages: { receipt: string }[] }>(
      'POST',
      `${queue}/receive`,
      { json: { waitSeconds: 20 } },
    );
    await millrace.must('POST', `${queue}/ack`, { json: { receipts: [messages[0]!.receipt] } });
    await expectText(page, 'Your first event has arrived.');
  });

  it('leads a tenant from each figure to its cause', async () => {
    const topic = await harness.millrace.createTopic({ partitions: 1 }, uniqueName('github'));
    const own = { tenant: uniqueName('acme') };
    const key = await harness.millrace.createKey({ scopes, ...own });
    const tenant = harness.millrace.as(key);
    const receiver = await Receiver.listen();
    try {
      receiver.respond(() => ({ status: 302, headers: { location: HOSTILE } }));
      const webhook = await harness.millrace.createWebhook(
        topic,
        {
          url: receiver.url,
          retry: { maxAttempts: 1 },
        },
        own,
      );
      const [stream] = await Promise.all([
        harness.millrace.createStream(topic, own),
        harness.millrace.createQueue(topic, own),
      ]);
      const foreign = await harness.millrace.createStream(topic);
      await publishAll(tenant, topic, githubEvents('issues').slice(0, 2));
      await eventually(
        () => tenant.must<Overview>('GET', '/v1/activity/overview'),
        ({ deadLetters, failed, health }) =>
          deadLetters === 2 && failed === 2 && health.failing === 1,
      );
      await tenant.must('POST', `/v1/subscriptions/${stream}/pause`);
      await expire(topic, 1);
      await eventually(
        () => tenant.must<Overview>('GET', '/v1/activity/overview'),
        ({ withGaps }) => withGaps.data.some(({ id }) => id === stream),
      );
      const page = await harness.open('/', { key });
      await expectHostileAsText(page);
      await expectText(panel(page, 'Needs attention'), 'May lose events');
      await expectText(panel(page, 'Lost events'), 'Events: expired');
      expect(await page.getByText(foreign).count()).toBe(0);
      await page.getByRole('figure', { name: 'Events per minute' }).locator('canvas').waitFor();
      expect(await page.getByRole('figure', { name: 'Backlog' }).count()).toBe(1);
      const topOf = async (name: string) => (await panel(page, name).boundingBox())!.y;
      expect(await topOf('Dead jobs and deliveries')).toBeLessThan(await topOf('Activity'));
      await expectGoodLooks(page, 'start');
      await tenant.must('DELETE', `/v1/subscriptions/${stream}`);
      await expectText(
        panel(page, 'Needs attention').getByRole('row', { name: stream }),
        'No longer listed',
      );

      await choose(page, 'Time range', 'Last 3 hours');
      await page.waitForURL(/range=3h/);
      await page.getByRole('button', { name: 'Show as table' }).press('Enter');
      await page.waitForURL(/range=3h&plots=table/);
      await page.reload();
      await page.getByRole('table', { name: 'Minutes with activity' }).waitFor();
      await panel(page, 'Dead jobs and deliveries')
        .getByRole('cell', { name: '2', exact: true })
        .click();
      await page.waitForURL(`**/subscriptions/${webhook}/deliveries?state=dead`);
      await page.goBack();
      await link(page, '1 failing').click();
      await page.waitForURL(/health=failing/);
      await expectText(page.getByRole('table', { name: 'Subscriptions' }), webhook);
      await expectText(page.getByRole('row', { name: webhook }), '2 dead');
    } finally {
      await receiver.close();
    }
  });

  it("names a failing queue's commonest error, and says that it has no worker", async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace, await millrace.createQueue(topic));
    await publishAll(millrace, topic, githubEvents('push').slice(0, 6));
    const failure = { reason: 'The card reader is offline', delaySeconds: 600 };
    await worker.settle('nack', await worker.lease(5), failure);
    const page = await harness.open('/', {
      key: await millrace.createKey({ scopes, topics: [topic] }),
    });
    await expectText(panel(page, 'Needs attention'), `Jobs fail with “${failure.reason}”.`);
    await link(page, worker.id).click();
    await expectText(page, 'None is connected');
  });

  it('says which part is missing, and plots an hour when it is back', async () => {
    const overview = await harness.millrace.must('GET', '/v1/activity/overview');
    let series: object = { status: 503 };
    const page = await harness.open('/', {
      allowErrors: /503.*activity\/series/,
      prepare: async (opened) => {
        await opened.route('**/activity/series*', (route) => route.fulfill(series));
        await opened.route('**/activity/overview', (route) =>
          route.fulfill({
            json: {
              ...overview,
              topics: 1,
              undelivered: { events: 0, isExact: true },
              unavailable: ['queue'],
            },
          }),
        );
      },
    });
    await expectText(panel(page, 'Activity'), 'Could not load the activity.');
    await expectText(page, 'The module queues is not responding');
    await expectText(page, 'Currently unknown');
    await panel(page, 'Busiest topics').waitFor();
    series = { json: { data: HOUR } };
    const published = HOUR.reduce((sum, minute) => sum + minute.published, 0);
    await link(page, `${(published / 1e6).toFixed(2)}M published`).waitFor();
    const rates = page.getByRole('figure', { name: 'Events per minute' });
    await eventually(
      () =>
        rates
          .locator('.u-over')
          .hover()
          .then(() => rates.innerText()),
      (legend) => legend.includes('Failed 7,000'),
    );
  });

  it('lists the sources and schedules that fail', async () => {
    await harness.millrace.createTopic();
    const lists = {
      sources: [
        { uid: '1', id: 'shop', health: { state: 'failing', message: 'No secret matches.' } },
        { uid: '2', id: 'fine', health: { state: 'healthy' } },
      ],
      schedules: [
        { uid: '3', id: 'daily', topic: 'orders', lastRun: { error: { message: 'Too large.' } } },
        { uid: '4', id: 'fine', topic: 'orders', lastRun: null },
      ],
    };
    const page = await harness.open('/', {
      prepare: async (opened) => {
        for (const [kind, data] of Object.entries(lists))
          await opened.route(`**/v1/${kind}?*`, (route) => route.fulfill({ json: { data } }));
      },
    });
    const failing = page.getByRole('table', { name: 'Failing sources and schedules' });
    await expectText(failing.getByRole('row', { name: 'Source shop' }), 'No secret matches.');
    await expectText(failing.getByRole('row', { name: 'Schedule daily' }), 'Too large.');
    expect(await failing.getByRole('link').count()).toBe(2);
  });

  it('explains itself to a key without the scope manage', async () => {
    const key = await harness.millrace.createKey({ scopes: ['consume'] });
    await expectText(
      await harness.open('/', { key }),
      'This key is not allowed to see the overview.',
    );
  });
});
