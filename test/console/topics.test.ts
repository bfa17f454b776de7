import type { Page } from 'playwright-core';

import { uniqueName, type Published } from '../support/client.js';
import { reachesDeliveries } from '../support/event-deliveries.js';
import { eventually } from '../support/eventually.js';
import { untilMatches } from '../support/until-passes.js';
import {
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  fillTime,
  githubEvents,
  HOSTILE,
  publishAll,
  useConsole,
} from './support/index.js';
import { expectRows, press, rowsOf, watchedWebhooks } from './support/subscription-page.js';

const harness = useConsole();

const link = (page: Page, name: string) =>
  page.getByRole('main').getByRole('link', { name, exact: true });
const field = (page: Page, name: string) => page.getByLabel(name, { exact: true });
const typeCells = (page: Page) => page.locator('tbody .name > :first-child');
const types = (page: Page) => typeCells(page).allTextContents();
const shown = (page: Page, type: string) => typeCells(page).filter({ hasText: type }).waitFor();
const numbered = (length: number) => Array.from({ length }, (_, n) => ({ type: `n${n}`, data: n }));

const topicWith = async (events: Parameters<typeof publishAll>[2], partitions = 1) => {
  const topic = await harness.millrace.createTopic({ partitions });
  await publishAll(harness.millrace, topic, events);
  return topic;
};

// The list of topics, and one topic's tail, search and editor.
describe('topics', () => {
  it('creates a topic, lists its subscriptions, and finds it by name', async () => {
    await topicWith([]);
    const topic = uniqueName('orders.eu');
    const page = await harness.open('/topics', { allowErrors: /status of 404/ });
    await press(page, 'New topic');
    await field(page, 'Name').fill(topic);
    await field(page, 'Partitions').fill('2');
    await expectGoodLooks(page, 'topic-new');
    await press(page, 'Create the topic');
    await expectText(page, `/v1/topics/${topic}/events?type=`);
    const queue = await harness.millrace.createQueue(topic);
    await link(page, 'Subscriptions and groups').click();
    await link(page, queue).waitFor();
    await link(page, 'Activity').click();
    await page.getByRole('region', { name: 'Activity' }).waitFor();
    await page.reload();
    await expectText(page, '2 partitions');
    await link(page, 'Topics').click();
    await field(page, 'Search by name').pressSequentially(topic.slice(3));
    await eventually(
      () => page.locator('tbody a').allTextContents(),
      (names) => names.join() === topic,
    );
  });

  it('sorts topics by their figures, and still lists them without figures', async () => {
    const { millrace } = harness;
    const q = uniqueName('shop');
    const quiet = await millrace.createTopic({ partitions: 1 }, `${q}.a`);
    const busy = await millrace.createTopic({ partitions: 1, portal: true }, `${q}.b`);
    await millrace.createStream(busy);
    await publishAll(millrace, busy, numbered(3));
    await untilMatches(() => millrace.must('GET', `/v1/activity/topics?q=${busy}`), {
      data: [{ published: 3, subscriptions: 1 }],
    });
    const page = await harness.open(`/topics?q=${q}`, { allowErrors: /status of 502/ });
    const first = rowsOf(page, 'Topics').first();
    await expectText(first, quiet);
    await press(page, 'Subscriptions');
    await expectText(first, busy);
    await expectText(first, '3/h');
    await expectGoodLooks(page, 'topics');
    await page.route('**/v1/activity/topics*', (route) => route.fulfill({ status: 502 }));
    await page.reload();
    await expectText(page, 'Could not load the figures.');
    await expectText(first, quiet);
  });

  it('follows a topic, and stands still while it is read or paused', async () => {
    const topic = await topicWith(githubEvents('issues.').slice(0, 9), 3);
    const page = await harness.open(`/topics/${topic}`);
    await page.locator('tbody a').first().hover();
    await expectText(page, 'Held while you read');
    const before = await types(page);
    await harness.millrace.publish(topic, {}, { type: 'first' });
    await expectText(page, 'Fetched 1 new event, skipped none.');
    expect(await types(page)).toEqual(before);
    await page.mouse.move(0, 0);
    await shown(page, 'first');
    await press(page, 'Pause');
    await harness.millrace.publish(topic, {}, { type: 'second' });
    await expectText(page, 'Fetched 2 new events');
    expect(await types(page)).toEqual(['first', ...before]);
    await press(page, 'Resume');
    await shown(page, 'second');
    await expectGoodLooks(page, 'topic-live');
    await typeCells(page).last().click();
    await expectText(page.getByRole('dialog').getByRole('figure'), '"action"');
    await page.reload();
    await expectText(page.getByRole('dialog').getByRole('figure'), '"action"');
  });

  it('accounts for every event of a flood that came during an outage', async () => {
    const topic = await topicWith([], 4);
    const page = await harness.open(`/topics/${topic}`, { allowErrors: /status of 502/ });
    await expectText(page, 'No recent events.');
    await page.route('**/events?*', (route) => route.fulfill({ status: 502 }));
    await expectText(page, 'The module that serves this page is not responding.');
    await expectText(page, '4 partitions');
    await publishAll(harness.millrace, topic, numbered(6_000));
    await page.unrouteAll({ behavior: 'wait' });
    const status = await page.getByText('to keep up.').innerText();
    const [fetched, skipped] = status.replaceAll(',', '').match(/\d+/g)!.map(Number);
    expect(fetched! + skipped!).toBe(6_000);
    expect(fetched).toBeLessThanOrEqual(50);
    expect(await types(page)).toHaveLength(fetched!);
  });

  it('searches by filter, type and time, and says how far it has scanned', async () => {
    const topic = await topicWith([...githubEvents('issues.opened').slice(0, 2), ...numbered(60)]);
    const page = await harness.open(`/topics/${topic}/search`);
    await expectText(page, /Found 50 events.*not been searched yet/);
    await press(page, 'Search further back');
    await expectText(page, 'Found 62 events. Searched 1 topic back to the oldest event.');
    await field(page, 'Type').fill('n5*');
    await expectText(page, 'Found 11 events');
    await field(page, 'Type').fill('');
    await press(page, 'Time and filters');
    await field(page, 'Filter').fill('{"data":{"exact":{"action":"opened"}}}');
    await press(page, 'Apply');
    await expectText(page, 'Found 2 events');
    await page.reload();
    await expectText(page, 'Found 2 events');
    await publishAll(harness.millrace, topic, githubEvents('issues.opened').slice(0, 1));
    await press(page, 'Refresh');
    await expectText(page, 'Found 3 events');
    await press(page, 'Time and filters (1)');
    await fillTime(page, 'Until', '2020-01-01T00:00');
    await expectGoodLooks(page, 'topic-search');
    await press(page, 'Apply');
    await expectText(page, 'No event matches.');
  });

  it('shows an old event with exactly this key before the text search gets there', async () => {
    const mentions = numbered(160).map(({ type }) => ({ type, data: 'about order-7' }));
    const topic = await topicWith([{ type: 'oldest', key: 'order-7', data: 1 }, ...mentions]);
    const page = await harness.open(`/topics/${topic}/search?q=order-7`, {
      allowErrors: /status of 400/,
    });
    await shown(page, 'oldest');
    await expectText(page, /not been searched yet.*exactly this id or key/);

    await page.route(/[?&]exact=/, (route) => route.fulfill({ status: 400 }));
    await page.reload();
    await expectText(page, 'Could not look up older events');
    await page.unrouteAll();
    await press(page, 'Try again');
    await shown(page, 'oldest');
  });

  it("keeps the palette's hits if the lookup of older events fails", async () => {
    const topic = await topicWith(numbered(8).map(() => ({ type: 'mention', data: 'order-8' })));
    const page = await harness.open(`/topics/${topic}/search`, { allowErrors: /status of 502/ });
    await expectRows(page, 'Events', 8);
    await page.route('**/v1/events?exact=*', (route) => route.fulfill({ status: 502 }));
    await page.keyboard.press('Control+k');
    await page.getByRole('dialog').getByRole('textbox', { name: 'Search' }).fill('order-8');
    await expectText(page.getByRole('dialog'), 'Could not search older events.');
    expect(await page.getByRole('option', { name: 'mention' }).count()).toBe(5);
  });

  it('pages back through large events in several partitions, and shows each once', async () => {
    const events = numbered(90).map(({ type }) => ({ type, data: 'x'.repeat(90_000) }));
    const page = await harness.open(`/topics/${await topicWith(events, 2)}/search`);
    const further = page.getByRole('button', { name: 'Search further back' });
    const end = page.getByText('back to the oldest event');
    // On a slow machine, two short pages can hold all events.
    await further.or(end).waitFor();
    if (await further.isVisible()) await further.click();
    await end.waitFor();
    const seen = await types(page);
    expect(seen.toSorted()).toEqual(events.map(({ type }) => type).toSorted());
  });

  it('checks a test event against its schema, and keeps long numbers', async () => {
    const topic = await harness.millrace.createTopic({ enforceSchemas: true });
    const schema = { type: 'object', required: ['id'], properties: { id: { type: 'integer' } } };
    await harness.millrace.must('PUT', `/v1/topics/${topic}/schemas/paid`, { json: { schema } });
    const page = await harness.open(`/topics/${topic}/publish`);
    await expectText(page, 'This type has no schema.');
    await field(page, 'Type').fill('paid');
    await field(page, 'Payload').fill('{"id":');
    await expectText(page, 'This is not JSON.');
    await field(page, 'Payload').fill('{"id":"x"}');
    await expectText(page, '/id: The type "string" is invalid.');
    await expectGoodLooks(page, 'topic-publish');
    await field(page, 'Payload').fill('{"id":12345678901234567891}');
    await expectText(page, 'The payload matches the schema.');
    await press(page, 'Publish the event');
    await link(page, 'See its deliveries').click();
    await expectText(page.getByRole('figure'), '12345678901234567891');
  });

  it("shows a tenant's key its own events, as text, and only its views", async () => {
    const topic = await topicWith([
      { type: 'own', tenant: 'acme', key: HOSTILE, data: HOSTILE + 'x'.repeat(80_000) },
      { type: 'foreign', tenant: 'globex', data: 1 },
      { type: 'operator', data: 1 },
    ]);
    const key = await harness.millrace.createKey({ scopes: ['consume'], tenant: 'acme' });
    const page = await harness.open(`/topics/${topic}/publish`, { key });
    await expectText(page, 'a key that has the scope publish.');
    await link(page, 'Live').click();
    await expectHostileAsText(page);
    expect(await types(page)).toEqual(['own']);
    await link(page, 'Search').click();
    await expectText(page, 'Found 1 event');
    await expectGoodLooks(page, 'topic-hostile');
    await link(page, 'Event types').click();
    await expectText(page, 'This topic describes no event types yet.');
    expect(await page.getByRole('button', { name: 'New event type' }).count()).toBe(0);
  });

  it('says that a topic does not exist', async () => {
    const page = await harness.open('/topics/none', { allowErrors: /status of 404/ });
    await expectText(page, 'This topic does not exist.');
  });
});

const pathOf = ({ topic, partition, offset }: Published) =>
  `/topics/${topic}/events/${partition}/${offset}`;
const rowOf = (page: Page, name: string) => page.getByRole('listitem', { name, exact: true });

/** Accepts the changes of the deliveries until a subscription's row has a text. */
const shows = (page: Page, id: string, text: string) =>
  eventually(
    async () => {
      await rowOf(page, id).waitFor();
      const changes = page.getByRole('button', { name: 'Show changes' });
      // In one step, because the button leaves when the next refresh undoes the change.
      await changes.evaluateAll((buttons) => buttons.forEach((button) => button.click()));
      return rowOf(page, id).innerText();
    },
    (said) => said.includes(text),
  );

// The pages Event and Events.
describe('an event', () => {
  const subscribe = watchedWebhooks(harness);
  const opened = githubEvents('issues.opened')[0]!;
  let topic: string;
  beforeEach(async () => {
    topic = await harness.millrace.createTopic({ partitions: 1 });
  });

  it('shows its deliveries, leads to the causes, and can be resent', async () => {
    const { millrace } = harness;
    const good = await subscribe(topic, {}, { filter: { prefix: { type: 'issues.' } } });
    const failing = await subscribe(topic, {
      ordering: 'key',
      retry: { maxAttempts: 3, backoffSeconds: [1, 1800] },
    });
    const dead = await subscribe(topic, { retry: { maxAttempts: 1 } });
    const filtered = await subscribe(
      topic,
      {},
      { filter: { data: { exact: { action: 'closed' } } } },
    );
    const stream = await millrace.createStream(topic);
    for (const hook of [failing, dead]) hook.respond(() => ({ status: 500, body: HOSTILE }));
    const [first, second] = await publishAll(millrace, topic, [opened, opened]);
    await reachesDeliveries(millrace, first!, failing.id, { attempts: [{}, {}] });

    const page = await harness.open(pathOf(second!));
    await shows(page, failing.id, 'Open the earlier event');
    await page.getByRole('link', { name: 'Open the earlier event' }).click();
    await expectText(page, 'Partition 0, offset 0');
    await shows(page, failing.id, 'Next attempt in');
    await page.getByLabel('Subscription id').fill('');
    await shows(page, good.id, 'HTTP 200');
    await shows(page, stream, 'No reader is connected.');
    expect(await rowOf(page, filtered.id).count()).toBe(0);
    await press(page, '1 filtered out');
    await shows(page, filtered.id, 'data.action must be "closed"; it is "opened"');
    await expectText(page, 'Matched 4 of 5 subscriptions.');
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'event');

    await page.getByRole('button', { name: 'Send anyway' }).click();
    await page.getByRole('button', { name: 'Send 1 event' }).click();
    await expectText(page, 'The resend has started.');
    await shows(page, filtered.id, 'on request');
    expect(filtered.receiver.requests[0]!.headers['webhook-id']).toBe(first!.messageId);
    await shows(page, dead.id, 'Open the dead delivery');
    await page.getByRole('link', { name: 'Open the dead delivery' }).click();
    await page.waitForURL(`**/subscriptions/${dead.id}/deliveries?state=dead&letter=*`);
    await expectText(page.getByRole('dialog'), first!.messageId);
  });

  it('is found by an order number alone, and says why it has not arrived', async () => {
    const { millrace } = harness;
    const failing = await subscribe(topic, { retry: { maxAttempts: 2, backoffSeconds: [1800] } });
    const filtered = await subscribe(topic, {}, { filter: { exact: { type: 'order.sent' } } });
    failing.respond(() => ({ status: 500, body: 'The database is down.' }));
    const orders = [1042, 1043].map((order) => ({
      type: 'order.paid',
      tenant: 'acme',
      key: `customer-${order % 10}`,
      data: { currency: 'EUR', total: 99.5, order },
    }));
    const [sought] = await publishAll(millrace, topic, orders);
    await reachesDeliveries(millrace, sought!, failing.id, { state: 'retrying', attempts: [{}] });
    // The payloads of other tests may contain the number.
    const topics = [topic, await topicWith(numbered(20))];
    const key = await millrace.createKey({ scopes: ['consume', 'manage'], topics });
    const page = await harness.open('/events', { key });
    await expectRows(page, 'Events', 22);
    await page.keyboard.press('Control+k');
    await page.getByRole('textbox', { name: 'Search' }).fill('1042');
    await expectText(page.getByRole('option', { name: 'order.paid' }), '"order":1042');
    await page.getByRole('option', { name: 'Search all events for' }).click();
    await expectRows(page, 'Events', 1);
    await expectText(rowOf(page, failing.id), 'The database is down.');
    await expectText(rowOf(page, failing.id), 'Next attempt in');
    await expectText(rowOf(page, filtered.id), 'type must be "order.sent"');
    await expectGoodLooks(page, 'events');
  });

  it('is found by its message id, with its repeats', async () => {
    const repeated = { ...opened, id: 'twice' };
    const [first] = await publishAll(harness.millrace, topic, [repeated, repeated]);
    const page = await harness.open('/events?q=nowhere', {
      // One copy per request, so the page must follow the cursors.
      prepare: (each) =>
        each.route(/\/v1\/events\?/, (route) =>
          route.continue({ url: `${route.request().url()}&limit=1` }),
        ),
    });
    await field(page, 'Text in id, key, payload or header').fill(first!.messageId);
    await expectText(page, 'published more than once');
    expect(page.url()).toContain(first!.messageId);
    await page.getByRole('link', { name: 'issues.opened' }).first().click();
    await expectText(page.getByRole('dialog'), 'Matched nothing');
  });

  it('shows a tenant only its own, and hostile content as text', async () => {
    const { millrace } = harness;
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
    const page = await harness.open(pathOf(mine), { key, allowErrors: /404 .*\/events\/0\/1/ });
    await expectText(page, 'Matched nothing: 0 of 1 subscription.');
    await press(page, '1 filtered out');
    await expectText(rowOf(page, own), HOSTILE);
    await expectText(page.getByRole('figure', { name: 'Payload' }), HOSTILE);
    await expectHostileAsText(page);
    expect(await page.content()).not.toContain(foreign);
    await page.goto(harness.url(`/events?q=${other.messageId}&topic=${topic}`));
    await expectText(page, 'No event matches.');
    await page.goto(harness.url(pathOf(other)));
    await expectText(page, 'There is no event at this position.');
  });

  it('explains what a key may not see', async () => {
    const event = await harness.millrace.publish(topic, opened.data);
    const key = await harness.millrace.createKey({ scopes: ['consume'], topics: [topic] });
    const page = await harness.open(pathOf(event), { key });
    await expectText(page, event.messageId);
    await expectText(page, 'your key needs the scope manage');
    await page.goto(harness.url(pathOf({ ...event, topic: 'other' })));
    await expectText(page, 'Your key is not allowed to read this topic.');
  });
});
