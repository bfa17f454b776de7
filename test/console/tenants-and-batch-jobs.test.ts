import { uniqueName } from '../support/client.js';
import {
  choose,
  chooseAction,
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  HOSTILE,
  useConsole,
} from './support/index.js';

const harness = useConsole();

describe('the pages of tenants', () => {
  it('create a tenant, open its portal, delete it, and release its id', async () => {
    const { millrace } = harness;
    const id = uniqueName('acme');
    const page = await harness.open(`/tenants?q=${id}`, { allowErrors: /status of 404.*tenants/ });
    const dialog = page.getByRole('dialog');
    const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
    await expectText(page, 'No tenant matches.');
    await press('New tenant');
    await dialog.getByLabel('Id', { exact: true }).fill(id);
    await dialog.getByLabel('Name').fill(HOSTILE);
    await dialog.getByLabel('Endpoint limit').fill('3');
    await dialog.getByLabel('Metadata').fill('{"plan":"pro"}');
    await expectGoodLooks(page, 'tenants-new');
    await press('Create the tenant');
    await expectText(page, '0 of 3');
    await expectHostileAsText(page);

    // The form must not undo a colleague's change.
    await chooseAction(page, 'Edit');
    const json = {
      name: HOSTILE,
      metadata: { plan: 'pro' },
      limits: { endpoints: 3, eventsPerSecond: 7 },
    };
    await millrace.must('PUT', `/v1/tenants/${id}`, { json });
    await press('Save');
    await expectText(dialog, 'Somebody has changed this tenant.');
    await press('Cancel');
    await expectText(page, '7/s');

    await chooseAction(page, 'Edit');
    await dialog.getByLabel('Events per second').fill('50');
    await press('Save');
    await expectText(page, '50/s');
    expect(await millrace.must('GET', `/v1/tenants/${id}`)).toMatchObject({
      name: HOSTILE,
      metadata: { plan: 'pro' },
      limits: { endpoints: 3, eventsPerSecond: 50 },
    });

    await press('Open the portal');
    await press('Create a link');
    const link = dialog.getByRole('link', { name: 'Open in a new tab' });
    expect(await link.getAttribute('href')).toContain('/portal/#code=');

    // A second tenant with this id would replace the first.
    await page.goto(harness.url(`/tenants?q=${id}`));
    await expectText(page, '0 of 3');
    await expectGoodLooks(page, 'tenants');
    await press('New tenant');
    await dialog.getByLabel('Id', { exact: true }).fill(id);
    await press('Create the tenant');
    await expectText(dialog, 'already exists.');

    // An endpoint without a name and an id of its own goes by its host.
    const topic = await millrace.createTopic({ partitions: 1 });
    await millrace.must('POST', '/v1/subscriptions', {
      json: { topic, tenant: id, kind: 'webhook', webhook: { url: 'http://127.0.0.1:1/hook' } },
    });
    await page.goto(harness.url(`/subscriptions?topic=${topic}`));
    await page.getByRole('link', { name: id, exact: true }).click();
    await page.waitForURL(harness.url(`/tenants/${id}`));
    await expectText(page, '1 of 3');
    await page.getByRole('link', { name: '127.0.0.1:1', exact: true }).waitFor();
    await expectGoodLooks(page, 'tenant');

    await chooseAction(page, 'Delete');
    await dialog.getByLabel(`Type ${id} to confirm`).fill(id);
    await press('Delete the tenant');
    await press('Release the id');
    await dialog.getByLabel(/^Release it although/).check();
    await dialog.getByRole('button', { name: 'Release the id' }).click();
    await page.waitForURL(harness.url('/tenants'));
    expect((await millrace.call('GET', `/v1/tenants/${id}`)).status).toBe(404);
  });
});

describe('the pages of batch jobs', () => {
  it('start a job, show why a slice failed, retry it, and cancel the job', async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    await millrace.publish(topic, {}, { type: 'order.paid' });
    const page = await harness.open('/batch-jobs');
    const dialog = page.getByRole('dialog');
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    await press('New batch job');
    await dialog.getByRole('textbox', { name: 'Topic' }).fill(topic);
    await choose(dialog, 'Output', 'My workers claim its slices');
    await expectGoodLooks(page, 'jobs-new');
    await press('Start the batch job');
    await expectText(page, '0 of 1');

    const path = `/v1/batch-jobs/${page.url().split('/').at(-1)}`;
    const { lease } = await millrace.must<{ lease: string }>('POST', `${path}/claim`);
    await millrace.must('POST', `${path}/fail`, { json: { lease, error: HOSTILE } });
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'job');
    await press('Retry');
    await press('Retry 1 slice');
    await expectText(page.getByRole('table', { name: 'Slices' }), 'Waiting');

    await chooseAction(page, 'Cancel');
    await press('Cancel the batch job');
    await expectText(page, 'Cancelled');
    await page.goto(harness.url('/batch-jobs?status=cancelled'));
    await expectText(page, topic);
    await expectGoodLooks(page, 'jobs');
  });
});
