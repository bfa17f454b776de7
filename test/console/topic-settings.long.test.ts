import type { Page } from 'playwright-core';

import { startInstallation } from '../support/installation.js';
import { produce } from '../support/produce.js';
import { framed, RegistryStandIn } from '../support/registry-stand-in.js';
import { untilMatches } from '../support/until-passes.js';
import {
  choose,
  chooseAction,
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  HOSTILE,
  useConsole,
} from './support/index.js';
import { press, rowsOf } from './support/subscription-page.js';

let registry: RegistryStandIn;
const harness = useConsole(async () => {
  registry = await RegistryStandIn.start();
  return startInstallation('together', { env: registry.env });
});
afterAll(() => registry.close());

const field = (page: Page, name: string) => page.getByLabel(name, { exact: true });
const dialog = (page: Page, name: string) => page.getByRole('dialog', { name, exact: true });

let topic: string;
let path: string;
beforeEach(async () => {
  topic = await harness.millrace.createTopic({ partitions: 1, retentionSeconds: 604_800 });
  path = `/v1/topics/${topic}`;
});

describe("a topic's settings", () => {
  it("asks before it deletes or reorders events, and keeps another user's change", async () => {
    const { millrace } = harness;
    const page = await harness.open(`/topics/${topic}/settings`, { allowErrors: /status of 412/ });
    await page.getByLabel('Require a tenant').check();
    await page.getByLabel('Open to tenants').uncheck();
    await page.getByLabel('Show in the portal').check();
    await choose(page, 'Schemas', 'Refuse events that do not match');
    await millrace.must('PUT', path, { json: { maxEventBytes: 5000 } });
    await expectGoodLooks(page, 'topic-settings');
    await press(page, 'Save');
    await expectText(page, 'Somebody has changed this topic.');
    expect(await field(page, 'Largest event').inputValue()).toBe('5');

    await field(page, 'Keep events for').fill('1.5');
    await field(page, 'Partitions').fill('2');
    await press(page, 'Save');
    await expectText(page.getByRole('dialog'), 'deletes the events beyond the new limit');
    await expectText(page.getByRole('dialog'), 'may overtake');
    await press(page, 'Save anyway');
    await expectText(page, 'Saved.');
    expect(await millrace.must('GET', path)).toMatchObject({
      requireTenant: true,
      openToTenants: false,
      portal: true,
      enforceSchemas: true,
      requireSchemas: false,
      maxEventBytes: 5000,
      retentionSeconds: 129_600,
      partitions: 2,
    });
  });

  it('deletes the topic once its name was typed', async () => {
    const page = await harness.open(`/topics/${topic}/settings`);
    await press(page, 'Delete…');
    const button = page.getByRole('button', { name: 'Delete the topic and its events' });
    expect(await button.isDisabled()).toBe(true);
    await field(page, `Type ${topic} to confirm`).fill(topic);
    await button.click();
    await page.getByRole('heading', { name: 'Topics', level: 1 }).waitFor();
    expect(await harness.millrace.call('GET', path)).toMatchObject({ status: 404 });
  });
});

describe("a topic's event types", () => {
  const type = 'order/paid #1';
  const schemaWith = (id: string) => JSON.stringify({ properties: { id: { type: id } } });

  it('adds one, keeps the versions of its schema, offers its example, and deletes it', async () => {
    const page = await harness.open(`/topics/${topic}/types`, { allowErrors: /status of 4/ });
    await expectText(page, `${path}/schemas/order.placed`);
    await press(page, 'New event type');
    await field(page, 'Type').fill(type);
    await field(page, 'Description').fill(HOSTILE);
    await field(page, 'Schema').fill(schemaWith('integer'));
    await field(page, 'Examples').fill('[{"id":"x"}]');
    await press(page, 'Save the event type');
    await expectText(page.getByRole('alert'), /example/i);
    await expectGoodLooks(page, 'type-new');
    await field(page, 'Examples').fill(JSON.stringify([{ id: 4711, note: HOSTILE }]));
    await press(page, 'Save the event type');
    await expectText(rowsOf(page, 'Event types'), 'v1');
    await press(page, 'New event type');
    await field(page, 'Type').fill(type);
    await press(page, 'Save the event type');
    await expectText(page, 'exists already');
    await press(page, 'Cancel');

    await page.getByRole('link', { name: type }).click();
    await press(dialog(page, type), 'Edit');
    await field(page, 'Schema').fill(schemaWith('number'));
    await page.getByLabel('Deprecated').check();
    await press(page, 'Save the event type');
    await expectText(dialog(page, type), 'Version 2, the newest');
    await expectText(dialog(page, type), 'Deprecated');
    await choose(page, 'Version', 'Version 1');
    await page.waitForURL(/version=v1/);
    await page.reload();
    await expectText(page.getByRole('figure', { name: 'JSON Schema' }), '"integer"');
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'type');

    await page.goto(harness.url(`/topics/${topic}/publish`));
    await field(page, 'Type').fill(type);
    await press(page, "Use the type's example");
    expect(await field(page, 'Payload').inputValue()).toContain('4711');
    await page.getByRole('link', { name: 'Event types' }).click();
    await expectText(rowsOf(page, 'Event types'), 'v2');
    await expectGoodLooks(page, 'types');
    await page.getByRole('link', { name: type }).click();
    await chooseAction(page, 'Delete');
    await press(page, 'Delete the event type');
    await expectText(page, 'This topic describes no event types yet.');
  });
});

describe('a record with a schema', () => {
  it('names its schema, and shows its JSON, its bytes, or why it is not decoded', async () => {
    const { millrace } = harness;
    const value = registry.avro().frame({ id: 'order-4711', total: 30 });
    await millrace.createStream(topic, { filter: { data: { gte: { total: 20 } } } });
    const records = [{ value }, { value: framed(999_999, 'x') }];
    await produce(millrace.installation.kafka.brokers, topic, records);
    const page = await harness.open(`/topics/${topic}/events/0/0`);
    await expectText(page, 'seems to be encoded with the schema urn:schema-registry:id:');
    await page.goto(harness.url(`/topics/${topic}/events/0/0?match=filtered`));
    await expectText(page, 'The filter could not look into the payload.');

    await millrace.must('PUT', `/v1/topics/${topic}`, { json: { decode: 'registry' } });
    await untilMatches(() => millrace.must('GET', `/v1/topics/${topic}/events/0/0`), {
      event: { data: { total: 30 } },
    });
    await page.goto(harness.url(`/topics/${topic}/events/0/0`));
    await expectText(page, 'Decoded with the schema urn:schema-registry:id:');
    await expectGoodLooks(page, 'event-decoded');
    await press(page, 'Show raw bytes');
    await expectText(page, value.toString('base64'));
    await page.goto(harness.url(`/topics/${topic}/events/0/1`));
    await expectText(page, 'The schema registry does not know its schema.');
  });
});
