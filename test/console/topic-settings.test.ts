import type { Page } from 'playwright-core';

import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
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
  fillTime,
  HOSTILE,
  useConsole,
} from './support/index.js';
import { loseResponse, LOST } from './support/lost-response.js';
import { expectRows, press, rowsOf } from './support/subscription-page.js';

let registry: RegistryStandIn;
const harness = useConsole(async () => {
  registry = await RegistryStandIn.start();
  return startInstallation('together', { env: registry.env });
});
afterAll(() => registry.close());

const field = (page: Page, name: string) => page.getByLabel(name, { exact: true });
const link = (page: Page, name: string) =>
  page.getByRole('main').getByRole('link', { name, exact: true });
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
    await expectText(page, 'already exists');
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
    await expectText(page, 'The filter could not read the payload.');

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

async function fill(page: Page, texts: Record<string, string>): Promise<void> {
  for (const [name, text] of Object.entries(texts)) await field(page, name).fill(text);
}

async function confirm(page: Page, action: string): Promise<void> {
  await press(page, action);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

// Deduplication, scheduled events, schedules and sources.
describe('the ways into a topic', () => {
  it('sets the window, and says that an event was a duplicate', async () => {
    const page = await harness.open(`/topics/${topic}/settings`);
    await choose(page, 'Drop duplicates for: unit', 'days');
    await fill(page, { 'Drop duplicates for': '1' });
    await press(page, 'Save');
    await expectText(page, 'drops duplicates for 1 d');
    await untilMatches(
      () => harness.millrace.must('POST', `/v1/topics/${topic}/events?id=twice`, { json: {} }),
      { duplicate: true },
    );
    await link(page, 'Publish').click();
    await fill(page, { Id: 'twice' });
    await press(page, 'Publish the event');
    await expectText(page, 'Millrace already had this event');
  });

  it('moves and cancels scheduled events', async () => {
    const { millrace } = harness;
    const scheduled = `/v1/topics/${topic}/scheduled-events`;
    const json = 'large'.repeat(1000);
    for (const id of [HOSTILE, 'reminder']) {
      const query = new URLSearchParams({ id, tenant: 'acme', delaySeconds: '86400' });
      await millrace.must('POST', `${scheduled}?${query}`, { json });
    }
    const key = await millrace.createKey({ scopes: ['manage'], tenant: 'acme' });
    const own = await harness.open(`/topics/${topic}/scheduled`, { key });
    await chooseAction(own, 'Move', 'Actions of reminder');
    const year = new Date().getUTCFullYear() + 2;
    await fillTime(own, 'Publish at', `${year}-03-01T09:30:00`);
    await confirm(own, 'Change the time');
    await expectText(own, `${year}-03-01 09:30:00`);

    await millrace.must('PUT', `/v1/topics/${topic}`, { json: { maxEventBytes: 2048 } });
    await eventually(
      () => millrace.call('POST', `/v1/topics/${topic}/events`, { json }),
      ({ status }) => status === 413,
    );
    await millrace.must('PATCH', `${scheduled}/reminder?tenant=acme`, {
      json: { delaySeconds: 0 },
    });
    await eventually(
      () => millrace.must('GET', `${scheduled}/reminder?tenant=acme`),
      ({ status }) => status === 'failed',
    );
    const page = await harness.open(`/topics/${topic}/scheduled`);
    const rows = rowsOf(page, 'Scheduled events');
    await expectText(rows.first(), 'failed');
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'scheduled-events');
    await chooseAction(page, 'Cancel', `Actions of ${HOSTILE}`);
    await confirm(page, 'Delete the event');
    await expectRows(page, 'Scheduled events', 1);
    await expectText(rows, 'reminder');
  });

  it("shows a schedule's runs in its zone, and overwrites nobody's schedule", async () => {
    const id = uniqueName('leap-day');
    const page = await harness.open(`/schedules?topic=${topic}`, { allowErrors: /status of 4/ });
    const create = async () => {
      await press(page, 'New schedule');
      await fill(page, {
        Id: id,
        Topic: topic,
        Tenant: 'acme',
        'Cron expression or seconds': '30 9 29 2 *',
        'Time zone': 'Asia/Tokyo',
      });
      await expectText(page.getByRole('dialog'), /-02-29 09:30:00/);
    };
    await create();
    await expectGoodLooks(page, 'schedule-new');
    await confirm(page, 'Save the schedule');
    await expectText(page, /-02-29 09:30:00/);
    await create();
    await press(page, 'Save the schedule');
    await expectText(page, 'already exists');
    await confirm(page, 'Cancel');

    await chooseAction(page, 'Edit', `Actions of ${id}`);
    await fill(page, { 'Cron expression or seconds': '45 9 29 2 *' });
    await harness.millrace.must('POST', `/v1/schedules/${id}/pause?tenant=acme`);
    await press(page, 'Save the schedule');
    await expectText(page, 'REQUEST.PRECONDITION_FAILED');
    await confirm(page, 'Cancel');
    await chooseAction(page, 'Edit', `Actions of ${id}`);
    await fill(page, { 'Cron expression or seconds': '45 9 29 2 *' });
    await confirm(page, 'Save the schedule');
    await chooseAction(page, 'Resume', `Actions of ${id}`);
    await confirm(page, 'Resume the schedule');
    await expectText(page, /-02-29 09:45:00/);
    await chooseAction(page, 'Delete', `Actions of ${id}`);
    await confirm(page, 'Delete the schedule');
    await expectText(page, 'No schedules found.');
  });

  it("finds a source's wrong secret, and keeps what an edit leaves alone", async () => {
    const { millrace } = harness;
    const id = uniqueName('shop');
    const page = await harness.open('/sources', { allowErrors: /status of 404/ });
    await press(page, 'New source');
    await choose(page, 'Provider', 'A token, without a signature');
    await fill(page, {
      Id: id,
      Topic: topic,
      Secret: 'the-wrong-long-token',
      'Advanced settings': '{"typeFrom":"body:kind"}',
    });
    await confirm(page, 'Save the source');
    await expectText(page, `/in/${id}`);
    await expectText(page, 'No requests have been refused.');
    const send = () =>
      millrace.call('POST', `/in/${id}`, { key: 'the-right-long-token', json: { kind: 'paid' } });
    const read = () => millrace.must<{ health: { state: string } }>('GET', `/v1/sources/${id}`);
    await eventually(
      () => send().then(read),
      ({ health }) => health.state === 'failing',
    );
    await press(page, 'Refresh');
    await expectText(page.getByRole('alert'), 'No secret matches');
    await expectText(rowsOf(page, 'Refusals'), 'is no secret of the source');
    await expectGoodLooks(page, 'source');

    await press(page, 'Edit');
    await fill(page, { Secret: 'the-right-long-token' });
    await confirm(page, 'Save the source');
    await page.reload();
    await press(page, 'Edit');
    expect(await field(page, 'Secret').inputValue()).toBe('');
    await fill(page, { Name: 'The shop' });
    await confirm(page, 'Save the source');
    await eventually(
      () => send().then(read),
      ({ health }) => health.state === 'healthy',
    );
    expect(await read()).toMatchObject({ name: 'The shop', typeFrom: 'body:kind' });
    await chooseAction(page, 'Delete');
    await confirm(page, 'Delete the source');
    await expectText(page, 'There are no sources yet.');
  });
});

describe('a topic with a long name', () => {
  const allowErrors = new RegExp(`${LOST.source}|status of 4(00|09|22)`);
  const listed = async (list: string) =>
    (await harness.millrace.must<{ data: { topic?: string }[] }>('GET', `${list}?limit=100`)).data;

  beforeEach(async () => {
    topic = `com.acme.prod.eu-west-1.checkout.${uniqueName('order-placed')}.v1`;
    path = `/v1/topics/${await harness.millrace.createTopic({ partitions: 1 }, topic)}`;
  });

  it('is neither opened nor changed by the form for a new one', async () => {
    const page = await harness.open('/topics');
    await press(page, 'New topic');
    await fill(page, { Name: topic, Partitions: '2' });
    await press(page, 'Create the topic');
    await expectText(page.getByRole('alert'), `The topic ${topic} already exists.`);
    await expectGoodLooks(page, 'topic-taken');
    await fill(page, { Name: `${topic}.new` });
    await page.getByRole('alert').waitFor({ state: 'detached' });
    expect(await harness.millrace.must('GET', path)).toMatchObject({ partitions: 1 });
  });

  it('gets one event from a double click, and one from a repeat after a lost response', async () => {
    const page = await harness.open(`/topics/${topic}/publish`, { allowErrors });
    await page.getByRole('button', { name: 'Publish the event' }).hover();
    // The second click comes after the response, as on a fast machine.
    for (const clickCount of [1, 2]) {
      await page.mouse.down({ clickCount });
      await page.mouse.up({ clickCount });
      await expectText(page, 'Millrace has stored the event.');
    }
    await loseResponse(page, `${path}/events`);
    await fill(page, { Payload: '2' });
    await press(page, 'Publish the event');
    await expectText(page, 'Millrace is not responding.');
    await press(page, 'Publish the event');
    await expectText(page, 'Millrace already had this event');
    await press(page, 'Publish the event');
    await expectText(page, 'Millrace has stored the event.');
    expect(await listed(`${path}/events`)).toMatchObject(
      [{ test: true }, 2, 2].map((data) => ({ event: { data } })),
    );
  });

  it('links from a refusal to the setting, and drops the refusal when the payload matches', async () => {
    const { millrace } = harness;
    await millrace.must('PUT', path, { json: { enforceSchemas: true } });
    await millrace.must('PUT', `${path}/schemas/paid`, { json: { schema: { required: ['id'] } } });
    const page = await harness.open(`/topics/${topic}/publish`, { allowErrors });
    const refusal = page.getByRole('alert');
    await fill(page, { Type: 'paid' });
    await press(page, 'Publish anyway');
    await expectText(refusal, 'Schemas: Refuse events that do not match');
    await expectGoodLooks(page, 'publish-refused');
    await fill(page, { Payload: '{"id":1}' });
    await expectText(page, 'The payload matches the schema.');
    expect(await refusal.count()).toBe(0);
    await fill(page, { Payload: '{}' });
    await press(page, 'Publish anyway');
    await refusal.getByRole('link').click();
    await page.locator('.select:focus', { hasText: 'Refuse events that do not match' }).waitFor();
  });

  it.each([
    ['/sources', 'New source', 'Save the source'],
    ['/batch-jobs', 'New batch job', 'Start the batch job'],
  ])('gets one entry in %s after a lost response', async (list, opener, action) => {
    const page = await harness.open(list, { allowErrors });
    await loseResponse(page, `/v1${list}`);
    await press(page, opener);
    await fill(page, { Topic: topic, Name: 'First' });
    if (list === '/batch-jobs') await choose(page, 'Output', 'My workers claim its slices');
    await press(page, action);
    await expectText(page, 'Millrace is not responding.');
    await fill(page, { Name: 'Second' });
    await press(page, action);
    await expectText(page, 'An earlier attempt has already created this');
    await fill(page, { Name: 'First' });
    await press(page, action);
    await page.waitForURL(`**${list}/*`);
    const own = (await listed(`/v1${list}`)).filter((each) => each.topic === topic);
    expect(own).toMatchObject([{ name: 'First' }]);
  });

  it('gets one key after a lost response, which the form says to revoke', async () => {
    const page = await harness.open('/keys', { allowErrors });
    await loseResponse(page, '/v1/keys');
    await press(page, 'New key');
    await page.getByLabel(/^consume/).check();
    await fill(page, { Topics: topic });
    await press(page, 'Create the key');
    await expectText(page, 'Millrace is not responding.');
    await press(page, 'Create the key');
    await expectText(page, 'the response with the key was lost. Revoke it');
    const keys = await listed('/v1/keys');
    expect(keys.filter((key) => JSON.stringify(key).includes(topic))).toHaveLength(1);
  });
});
