import type { Page } from 'playwright-core';

import { QueueWorker } from '../e2e/support/queue-worker.js';
import { expectGoodLooks, expectText, useConsole } from './support/index.js';
import { expectRows, openTab, press, rowsOf } from './support/subscription-page.js';

const harness = useConsole();

describe("a queue's messages", () => {
  let worker: QueueWorker;
  const first = (page: Page) => rowsOf(page, 'Messages').first();
  const show = (page: Page, name: string) =>
    page
      .getByRole('navigation', { name: 'States of the messages' })
      .getByRole('link', { name, exact: true })
      .click();

  beforeEach(async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    worker = new QueueWorker(
      millrace,
      await millrace.createQueue(topic, { queue: { resultSeconds: 600 } }),
    );
    const client = millrace.library();
    const job = (at: number) => ({
      id: `job-${at}`,
      type: at === 275 ? 'goodbye' : 'welcome',
      data: { to: `user${at}@example.com` },
    });
    await Promise.all(Array.from({ length: 276 }, (_, at) => client.publish(topic, job(at))));
    await client.publish(topic, { ...job(300), extensions: { delayseconds: 600 } });
    await client.schedule(topic, job(301), { delaySeconds: 600 });
    const [done, dead, failed, running] = await worker.lease(4, { worker: 'mailer-7:4242' });
    await worker.settle('ack', [done!], { result: { sent: true } });
    await worker.settle('reject', [dead!], { reason: 'No address.' });
    await worker.settle('nack', [failed!], { reason: 'The server is busy.', delaySeconds: 600 });
    const body = { receipts: [running!.receipt], progress: 40, leaseSeconds: 600 };
    await client.request('POST', '/v1/queues/{id}/extend', { params: { id: worker.id }, body });
  });

  it('are listed by state, with counts that agree', async () => {
    const page = await harness.open(`/subscriptions/${worker.id}`);
    await openTab(page, 'Messages');
    for (const [name, text] of Object.entries({
      'Running 1': /40.*mailer-7:4242/,
      'Delayed 1': 'job-300',
      'Retrying 1': 'The server is busy.',
      'Dead 1': 'No address.',
      Completed: '{"sent":true}',
      Scheduled: 'job-301',
      'Waiting 272': 'user4@example.com',
    })) {
      await show(page, name);
      await expectText(page.getByRole('table'), text);
      await expectGoodLooks(page, `messages-${name.split(' ')[0]}`);
    }
    await press(page, 'Next page');
    await expectText(first(page), 'job-54');
    await page.getByPlaceholder('Exact type').fill('goodbye');
    await expectRows(page, 'Messages', 1);
    await page.getByPlaceholder('Exact type').fill('');
    await show(page, 'Completed');
    await first(page).getByRole('link', { name: 'job-0' }).click();
    await expectText(page.getByRole('dialog'), /sent/);
  });

  it('do not run once they have left the page, or are superseded', async () => {
    const client = harness.millrace.library();
    const { topic } = await client.subscriptions.get(worker.id);
    const job = { type: 'welcome', data: {} };
    await client.publish(topic, { ...job, extensions: { delayseconds: 600 } });
    for (const id of ['old', 'new']) await client.publish(topic, { ...job, id, uniqueKey: 'k' });
    const page = await harness.open(`/subscriptions/${worker.id}`);
    await page.locator('a[href$="state=delayed"]').first().click();
    await expectRows(page, 'Messages', 2);
    await first(page).hover();
    await client
      .queue(worker.id)
      .cancel((await client.queue(worker.id).list({ state: 'delayed' })).data[0]!);
    await expectText(first(page), 'Has left this page');
    const [request] = await Promise.all([
      page.waitForRequest(/\/retry$/),
      press(page, 'Run this page now'),
    ]);
    expect(request.postDataJSON().messageIds).toHaveLength(1);
    await show(page, 'Skipped');
    await expectText(first(page), /superseded/i);
    expect(await first(page).getByRole('button', { name: 'Run again' }).count()).toBe(0);
  });

  it('can be cancelled, run now and retried', async () => {
    const page = await harness.open(`/subscriptions/${worker.id}/messages`);
    await press(first(page), 'Cancel');
    await press(page, 'End 1 message');
    await show(page, 'Waiting 271');
    await show(page, 'Delayed 1');
    await press(page, 'Run now');
    await show(page, 'Waiting 272');
    await show(page, 'Retrying 1');
    await press(page, 'Run all now');
    await show(page, 'Waiting 273');
    await show(page, 'Dead 1');
    await press(page, 'Retry');
    await page
      .getByRole('dialog')
      .getByRole('button', { name: /^Retry/ })
      .click();
    await show(page, 'Waiting 274');
    await expectText(first(page), 'job-1');
    await show(page, 'Completed');
    await press(first(page), 'Run again');
    await press(page, 'Run');
    await show(page, 'Waiting 275');
  });
});
