import type { Consumer } from 'kafkajs';

import { uniqueName } from '../support/client.js';
import { startInstallation } from '../support/installation.js';
import { foreignKafka, stuckConsumer } from '../support/kafka-groups.js';
import { produce } from '../support/produce.js';
import { untilMatches } from '../support/until-passes.js';
import {
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  HOSTILE,
  useConsole,
} from './support/index.js';
import { expectRows, press, rowsOf } from './support/subscription-page.js';

const harness = useConsole(() =>
  startInstallation('together', { env: { MILLRACE_GROUP_STUCK_SECONDS: '2' } }),
);

describe('a system of 50 topics', () => {
  const run = uniqueName('x').slice(-4);
  const areas = [
    'order',
    'payment',
    'parcel',
    'user',
    'invoice',
    'stock',
    'mail',
    'review',
    'cart',
    'refund',
  ];
  const steps = ['created', 'checked', 'approved', 'sent', 'closed'];
  const topicOf = (area: string, step: string) => `${area}.${step}.${run}`;
  const group = `${HOSTILE} ${run}`;
  const troubled = topicOf('parcel', 'sent');
  let consumer: Consumer;

  beforeAll(async () => {
    const { millrace } = harness;
    const { brokers } = millrace.installation.kafka;
    // In each area, a queue reads one topic and publishes to the next.
    await Promise.all(
      areas.map(async (area) => {
        let by: string | undefined;
        for (const step of steps) {
          const topic = await millrace.createTopic({ partitions: 1 }, topicOf(area, step));
          const headers: Record<string, string> = by
            ? { 'millrace-causationsubscription': by }
            : {};
          await produce(brokers, topic, [{ value: '{"number":1}', headers }]);
          by =
            step === 'closed'
              ? undefined
              : await millrace.createQueue(topic, { id: `${area}-${step}` });
        }
      }),
    );
    consumer = await stuckConsumer(foreignKafka(brokers), group, troubled, [0]);
    await untilMatches(() => millrace.must('GET', `/v1/activity/groups?topic=${troubled}`), {
      data: [{ state: 'stuck' }],
    });
  });
  afterAll(() => consumer.disconnect());

  it('has a map that leads to the trouble, and that a search narrows down', async () => {
    const page = await harness.open('/map');
    const boxes = page.locator('.map-box');
    await page.locator('.map-from-events').nth(39).waitFor({ state: 'attached' });
    expect(await boxes.filter({ hasNotText: 'notifications' }).count()).toBe(91);
    await expectGoodLooks(page, 'map-50');
    await page.getByRole('navigation', { name: 'Needs attention' }).getByRole('link').click();
    await expectText(page, 'stopped committing in partition 0');
    expect(await boxes.count()).toBe(2);
    await page.getByRole('link', { name: `Show the neighbours of ${troubled}` }).click();
    await boxes.nth(3).waitFor();
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'map-neighbours');
    await page.getByLabel('Search the map').fill('refund-checked');
    await press(page, 'Show as a table');
    await expectRows(page, 'Arrows of the map', 3);
    await expectText(rowsOf(page, 'Arrows of the map'), 'Recent events name it as their publisher');
    await expectGoodLooks(page, 'map-table');
    await press(page, 'Show as a picture');
    await page.getByRole('link', { name: /^refund-checked: queue/ }).click();
    await page.waitForURL(/subscriptions\/refund-checked$/);
  });

  it('loads the graph library only for the map', async () => {
    const scripts: Promise<string>[] = [];
    const page = await harness.open('/', {
      prepare: async (opening) =>
        opening.on(
          'response',
          (each) => void (each.url().endsWith('.js') && scripts.push(each.text())),
        ),
    });
    const hasLibrary = async () =>
      (await Promise.all(scripts)).some((text) => text.includes('network-simplex'));
    await expectText(page, 'Needs attention');
    expect(await hasLibrary()).toBe(false);
    await page.getByRole('link', { name: 'Map', exact: true }).click();
    await expectText(page, 'Rates cover');
    expect(await hasLibrary()).toBe(true);
  });

  it("lists a topic's groups beside its subscriptions", async () => {
    const page = await harness.open(`/topics/${troubled}/subscriptions`);
    const groups = rowsOf(page, 'Consumer groups');
    await expectText(page.getByRole('table', { name: 'Subscriptions' }), 'parcel-sent');
    await expectText(groups, 'Stuck');
    await expectGoodLooks(page, 'topic-groups');
    await groups.getByRole('link').click();
    await expectText(page, `Stuck in ${troubled}.`);
    await expectHostileAsText(page);
  });

  it('names a plain Kafka record by its position, and gives its payload the room of empty columns', async () => {
    const page = await harness.open(`/topics/${troubled}`);
    await expectText(rowsOf(page, 'Events'), /^Record 0:0$/);
    const headers = page.getByRole('table', { name: 'Events' }).getByRole('columnheader');
    expect(await headers.allTextContents()).toEqual(['Event', 'Payload', 'Stored']);
    await expectGoodLooks(page, 'topic-plain-records');
  });
});
