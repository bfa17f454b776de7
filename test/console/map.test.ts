import type { Consumer } from 'kafkajs';
import type { Page } from 'playwright-core';

import { uniqueName } from '../support/client.js';
import { eventually } from '../support/eventually.js';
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
import { saveScreenshot } from './support/looks.js';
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
    await page.getByRole('button', { name: /^Show all \d+ boxes$/ }).click();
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

describe('40 topics with a long prefix, and eight services', () => {
  /** The console's tests share one Kafka, so no other file may use these topics. */
  const PREFIX = 'com.acme.prod.eu-west-2.';
  const areas = ['checkout', 'billing', 'shipping', 'stock', 'search', 'mail', 'fraud', 'returns'];
  const steps = ['placed', 'checked', 'approved', 'changed', 'cancelled'];
  const topics = areas.flatMap((area) => steps.map((step) => `${PREFIX}${area}.order-${step}.v1`));
  const services = areas.map((area) => `${area}-service`);
  const stuck = [services[0]!, services[7]!];
  const consumers: Consumer[] = [];
  /** It does not see the topics of the tests above. */
  let key: string;

  /** Each reads the topics of its area, and one of each of three others. */
  async function startService(groupId: string, index: number): Promise<void> {
    const own = topics.slice(index * 5, index * 5 + 5);
    const others = [7, 16, 28].map((distance) => topics[(index * 5 + distance) % 40]!);
    const kafka = foreignKafka(harness.millrace.installation.kafka.brokers, groupId);
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
    consumers.push(consumer);
    await consumer.connect();
    await consumer.subscribe({ topics: [...own, ...others], fromBeginning: true });
    await consumer.run({
      async eachMessage({ topic, message, pause }) {
        if (!stuck.includes(groupId) || topic !== own[0] || message.offset === '0') return;
        pause();
        throw new Error('It cannot go on.');
      },
    });
  }

  beforeAll(async () => {
    const { millrace } = harness;
    for (const topic of topics) {
      await millrace.createTopic({ partitions: 1 }, topic);
      await produce(millrace.installation.kafka.brokers, topic, [{ value: '1' }, { value: '2' }]);
    }
    await Promise.all(services.map(startService));
    key = await millrace.createKey({ scopes: ['inspect'], topics });
    await eventually(
      () => millrace.as(key).must<{ edges: { state?: string }[] }>('GET', '/v1/activity/map'),
      ({ edges }) =>
        edges.length === 64 && edges.filter(({ state }) => state === 'stuck').length === 2,
    );
  });
  afterAll(() => Promise.all(consumers.map((consumer) => consumer.disconnect())));

  async function open(path: string, name: string): Promise<Page> {
    const prepare = (page: Page) => page.setViewportSize({ width: 1280, height: 720 });
    const page = await harness.open(path, { key, prepare });
    await page.locator('.map-box').first().waitFor();
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
      await saveScreenshot(page, `${name}-1280-${colorScheme}`);
    }
    return page;
  }

  it('have a map that opens with all the trouble in view, and without the prefix', async () => {
    const page = await open('/map', 'map-40-trouble');
    const names = await page.locator('.map-name').allTextContents();
    expect(names.toSorted()).toEqual(
      [...stuck, '…checkout.order-placed.v1', '…returns.order-placed.v1'].toSorted(),
    );
    await expectText(page, `“…” stands for ${PREFIX}`);
    const hidden = `[...document.querySelectorAll('.map-box')].filter((box) => {
      const { x, y, width, height } = box.getBoundingClientRect();
      return !box.contains(document.elementFromPoint(x + width / 2, y + height / 2));
    }).length`;
    expect(await page.evaluate(hidden)).toBe(0);
    await expectGoodLooks(page, 'map-40');
    await press(page, 'Show all 48 boxes');
    await page.locator('.map-box').nth(47).waitFor({ state: 'attached' });
  });

  it('have a whole map that is readable, free of buttons, and moves when a box is dragged', async () => {
    const page = await open('/map?around=all', 'map-40-whole');
    const pixels = `14 * document.querySelector('.map-frame > svg').getScreenCTM().a`;
    expect(await page.evaluate(pixels)).toBeGreaterThan(12.5);
    const frame = page.locator('.map-frame');
    const { y, height } = (await frame.boundingBox())!;
    expect((await page.locator('.map-zoom').boundingBox())!.y).toBeGreaterThanOrEqual(y + height);

    const scrolled = () => page.evaluate<number>(`document.querySelector('.map-frame').scrollTop`);
    await page.evaluate(`document.querySelector('.map-frame').scrollTo(0, 0)`);
    const boxes = await Promise.all(
      (await page.locator('.map-topic').all()).map((each) => each.boundingBox()),
    );
    const grabbed = boxes.find((box) => box!.y > y + 150 && box!.y < y + height - 40)!;
    await page.mouse.move(grabbed.x + 30, grabbed.y + 10);
    await page.mouse.down();
    await page.mouse.move(grabbed.x + 30, grabbed.y - 90, { steps: 10 });
    await page.mouse.up();
    expect(await scrolled()).toBeGreaterThan(90);
    expect(page.url()).toContain('/map');
    await page.mouse.click(grabbed.x + 30, grabbed.y - 90);
    await page.waitForURL(`**/topics/${PREFIX}*`);
  });
});
