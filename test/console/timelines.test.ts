import { QueueWorker } from '../e2e/support/queue-worker.js';
import { expectGoodLooks, expectText, useConsole } from './support/index.js';

const harness = useConsole();

const event = (correlationid: string, type: string, cause?: { messageId: string }) => ({
  type,
  data: { order: correlationid === 'saga' ? 1042 : 7 },
  extensions: {
    correlationid,
    ...(cause && { causationid: cause.messageId, causationsubscription: 'billing' }),
  },
});

describe('the page of a timeline', () => {
  it('leads from an order number to the reason for its refund', async () => {
    const { millrace } = harness;
    const client = millrace.library();
    const [orders, payments] = [await millrace.createTopic(), await millrace.createTopic()];
    const shipping = new QueueWorker(millrace, await millrace.createQueue(payments));
    const placed = await client.publish(orders, event('saga', 'order.placed'));
    const paid = await client.publish(payments, event('saga', 'order.paid', placed));
    await shipping.settle('reject', await shipping.lease(1), { reason: 'No carrier goes there.' });
    const due = await client.schedule(orders, event('saga', 'order.overdue', placed), {
      delaySeconds: 1,
    });
    await client.waitForTimeline(placed);
    const refunded = await client.publish(orders, event('saga', 'order.refunded', due));
    await client.schedule(orders, event('saga', 'survey.due', refunded), { delaySeconds: 600 });

    const page = await harness.open('/timelines');
    await page.getByLabel('Correlation id or message id').fill('1042');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Search the events for it' }).click();
    await expectText(page.getByRole('table'), 'order.refunded');
    await expectGoodLooks(page, 'timeline-search');
    const name = { name: 'Timeline', exact: true };
    await page
      .getByRole('row', { name: /order.refunded/ })
      .getByRole('link', name)
      .click();
    const story =
      /placed.*paid.*by billing.*No carrier.*Reminder fired.*refunded.*Reminder scheduled/s;
    await expectText(page.getByRole('list', name), story);
    await expectGoodLooks(page, 'timeline');
    await page.getByRole('link', { name: 'order.paid' }).click();
    await page.getByRole('link', { name: 'Open the event' }).click();
    await page.waitForURL(`**/events/${paid.partition}/${paid.offset}`);
    await page.getByRole('heading', { name: 'order.paid', level: 1 }).waitFor();
    await page.getByRole('link', name).click();
    await expectText(page.getByRole('list', name), story);
  });

  it('asks for the tenant, unfolds, pages, and refreshes a later page', async () => {
    const client = harness.millrace.library();
    const topic = await harness.millrace.createTopic();
    const publish = (tenant: string, type: string, cause?: { messageId: string }) =>
      client.publish(topic, { ...event('import', type, cause), tenant });
    await publish('globex', 'begun');
    const root = await publish('acme', 'begun');
    await Promise.all(Array.from({ length: 120 }, () => publish('acme', 'row', root)));
    const page = await harness.open('/timelines?id=import');
    await page.getByRole('link', { name: 'acme' }).click();
    const more = page.getByRole('link', { name: 'Show 115 more events' });
    await more.waitFor();
    await expectGoodLooks(page, 'timeline-folded');
    await more.click();
    await page.getByRole('button', { name: 'Next page' }).click();
    await page.locator('.timeline-row:nth-child(16):last-child').waitFor();

    await publish('acme', 'row', root);
    await page.getByRole('button', { name: 'Show', exact: true }).click();
    await expectText(page.locator('.timeline'), '122 events');
  });
});
