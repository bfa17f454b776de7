import { RejectMessage } from '@millrace/client';
import { withMillrace } from '@millrace/client/kafka';
import { Partitioners, type Consumer, type Producer } from 'kafkajs';
import type { Page } from 'playwright-core';

import { startInstallation } from '../support/installation.js';
import { foreignKafka } from '../support/kafka-groups.js';
import { produce } from '../support/produce.js';
import { untilMatches } from '../support/until-passes.js';
import { expectGoodLooks, expectText, useConsole } from './support/index.js';
import { DESKTOP, saveScreenshot } from './support/looks.js';
import { expectRows, press, rowsOf } from './support/subscription-page.js';

const harness = useConsole(() =>
  startInstallation('together', { env: { MILLRACE_GROUP_STUCK_SECONDS: '8' } }),
);

const AREAS = ['build', 'git-sync', 'deployment', 'notification'];
const SUBJECTS = ['code-generation', 'pull-request', 'package-install', 'image-scan', 'preview'];
const topicsOf = (area: string, step: string) =>
  SUBJECTS.map((subject) => `${area}.internal.${subject}.${step}.1`);
const [CODE_REQUEST, PULL_REQUEST] = topicsOf('build', 'request') as [string, string];
const [CODE_SUCCESS] = topicsOf('build', 'success') as [string];
const STUCK_TOPIC = topicsOf('deployment', 'success')[1]!;
const [FAILING, STUCK] = ['build-manager-server', 'deployment-reporter-server'];

/** Checks the looks, and saves the widths at which people work. */
async function look(page: Page, name: string): Promise<void> {
  await expectGoodLooks(page, name);
  if (!process.env['MILLRACE_TEST_SCREENSHOTS']) return;
  for (const [width, colorScheme] of [
    [1280, 'light'],
    [1920, 'dark'],
    [1280, 'dark'],
    [1920, 'light'],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: (width * 9) / 16 });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    await saveScreenshot(page, `${name}-${width}-${colorScheme}`);
  }
  await page.setViewportSize(DESKTOP);
}

// In each area, a manager with the one line turns requests into successes or failures. A reporter
// reads the successes, and an auditor the failures. Each test continues the last.
describe('60 topics with long names, and twelve services', () => {
  const clients: (Consumer | Producer)[] = [];
  let isRepaired = false;
  /** An admin would also see the groups of other tests, which share the broker. */
  let support: string;

  function checkout(order: { repository?: string }): void {
    if (!order.repository && !isRepaired) throw new RejectMessage('The request has no repository.');
  }

  async function startManager(area: string): Promise<void> {
    const { brokers } = harness.millrace.installation.kafka;
    const logger = { log() {}, warn() {}, error() {} };
    const options = { ...harness.millrace.connection(), logger, startCheckSeconds: 600 };
    const kafka = withMillrace(foreignKafka(brokers, `${area}-manager`), options);
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    const consumer = kafka.consumer({ groupId: `${area}-manager-server`, maxWaitTimeInMs: 500 });
    clients.push(consumer, producer);
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topics: topicsOf(area, 'request'), fromBeginning: true });
    await consumer.run({
      async eachMessage({ topic, message: { value } }) {
        checkout(JSON.parse(String(value)));
        for (const step of ['success', 'failure'])
          await producer.send({
            topic: topic.replace('.request.', `.${step}.`),
            messages: [{ value }],
          });
      },
    });
  }

  async function startReader(groupId: string, topics: string[]): Promise<void> {
    const kafka = foreignKafka(harness.millrace.installation.kafka.brokers, groupId);
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
    clients.push(consumer);
    await consumer.connect();
    await consumer.subscribe({ topics, fromBeginning: true });
    await consumer.run({
      async eachMessage({ topic, pause }) {
        if (groupId !== STUCK || topic !== STUCK_TOPIC) return;
        pause();
        throw new Error('It cannot go on.');
      },
    });
  }

  beforeAll(async () => {
    const { millrace } = harness;
    const { brokers } = millrace.installation.kafka;
    support = await millrace.createKey({ scopes: ['browse', 'operate'] });
    const all = (step: string) => AREAS.flatMap((area) => topicsOf(area, step));
    await Promise.all(
      ['request', 'success', 'failure']
        .flatMap(all)
        .map((topic) => millrace.createTopic({ partitions: 1 }, topic)),
    );
    await Promise.all(
      AREAS.flatMap((area) => [
        startManager(area),
        startReader(`${area}-reporter-server`, topicsOf(area, 'success')),
        startReader(`${area}-auditor-server`, topicsOf(area, 'failure')),
      ]),
    );
    const good = { key: 'project-7', value: '{"repository":"shop"}' };
    const bad = { key: 'project-8', value: '{"branch":"main"}', headers: { 'x-request': 'r-41' } };
    await untilMatches(() => millrace.must('GET', `/v1/activity/groups/${STUCK}`), { members: 1 });
    for (const topic of all('request'))
      await produce(
        brokers,
        topic,
        [CODE_REQUEST, PULL_REQUEST].includes(topic) ? [good, bad] : [good],
      );
    await untilMatches(
      () => millrace.as(support).must('GET', '/v1/activity/groups?sort=state&order=desc&limit=2'),
      {
        data: [
          { id: STUCK, state: 'stuck' },
          { id: FAILING, deadLetters: 2 },
        ],
        total: 12,
      },
    );
  });
  afterAll(() => Promise.all(clients.map((client) => client.disconnect())));

  it('lead from the overview and the list to the record at which a service is stuck', async () => {
    const page = await harness.open('/', { key: support });
    await expectText(page.getByRole('table', { name: 'Dead jobs and deliveries' }), FAILING);
    await look(page, 'services-overview');
    await page.getByRole('link', { name: 'Consumer groups' }).click();
    await expectRows(page, 'Consumer groups', 12);
    await look(page, 'services');
    await page.getByRole('link', { name: STUCK }).click();
    await expectText(page, `Stuck in ${STUCK_TOPIC}.`);
    await expectText(page.getByRole('figure', { name: 'The line to add' }), 'withMillrace');
    await look(page, 'service-stuck');
    await press(page, 'Mute');
    await expectText(page, 'Stuck, muted');
    await press(page, 'Unmute');
    await page.getByRole('link', { name: 'Stopped at event 0:0' }).click();
    await page.getByRole('heading', { level: 1, name: 'Record 0:0' }).waitFor();
    await expectText(page, `millrace copy ${STUCK_TOPIC} 0 0 --url http`);
    const terms = page.getByRole('region', { name: 'Details' }).getByRole('term');
    expect(await terms.allTextContents()).not.toEqual(expect.arrayContaining(['source']));
    await look(page, 'plain-record');
  });

  it.each([
    ['/queues', 'Queues'],
    ['/topics', 'Topics'],
  ])('keep their whole names in the list at %s', async (path, table) => {
    const page = await harness.open(path, { key: support });
    await expectText(page.getByRole('table', { name: table }), CODE_REQUEST);
    const cutOff = `[...document.querySelectorAll('td, td a')]
      .filter((box) => box.scrollWidth > box.clientWidth + 1).map((box) => box.textContent)`;
    expect(await page.evaluate(cutOff)).toEqual([]);
    await look(page, `long-${table.toLowerCase()}`);
  });

  it('have a map with whole names and one box for each, which fits and zooms', async () => {
    const page = await harness.open('/map?around=all');
    await page.locator('.map-from-events').nth(39).waitFor({ state: 'attached' });
    expect(await page.locator('.map-box').filter({ hasNotText: 'notifications' }).count()).toBe(72);
    expect(await page.locator('.map-name').allTextContents()).toContain(CODE_REQUEST);
    expect(await page.locator('.map-arrow-trouble text').allTextContents()).toEqual(['Stuck']);
    await expectText(page.locator('.map-box', { hasText: FAILING }), '2 dead');
    const overflowing = `[...document.querySelectorAll('.map-box > a:first-child')].filter((box) =>
      box.getBBox().width > box.querySelector('rect').getBBox().width).length`;
    expect(await page.evaluate(overflowing)).toBe(0);
    await look(page, 'services-map');
    const scrolls = `(({ scrollWidth, scrollHeight, clientWidth, clientHeight }) =>
      scrollWidth > clientWidth || scrollHeight > clientHeight)(document.querySelector('.map-frame'))`;
    await press(page, 'Fit the window');
    await page.waitForFunction(`!${scrolls}`);
    await press(page, 'Zoom in');
    await page.waitForFunction(scrolls);
    await page.getByRole('link', { name: `2 dead: ${FAILING}` }).click();
    await page.locator('.map-box').nth(18).waitFor({ state: 'detached' });
    await expectText(page.locator('.map-box'), 'build-auditor-server');
    await look(page, 'services-map-around');
  });

  it("show a moved service's failures of all topics, and pause and retry them together", async () => {
    const page = await harness.open(`/groups/${FAILING}`);
    await expectRows(page, 'Failures', 2);
    await expectText(rowsOf(page, 'Topics').first(), 'Millrace');
    await expectText(
      rowsOf(page, 'What depends on it').filter({ hasText: CODE_SUCCESS }),
      'build-reporter-server',
    );
    await expectRows(page, 'Dead letters', 2);
    await expectRows(page, 'Members', 1);
    await expectRows(page, `Partitions of ${FAILING}`, 5);
    await look(page, 'service-moved');
    await page.getByRole('link', { name: `${CODE_REQUEST} 0:1` }).click();
    const panel = page.getByRole('dialog');
    await expectText(panel, 'x-request: r-41');
    expect(await panel.getByRole('heading').allTextContents()).toEqual([
      'Record 0:1',
      'Last error',
      'Payload',
      'Details',
      'Debug it on your machine',
    ]);
    await look(page, 'service-dead-letter');
    await page.keyboard.press('Escape');

    await press(page, 'Pause');
    await look(page, 'service-pause');
    expect(await page.getByText('Paused', { exact: true }).count()).toBe(0);
    await press(page, 'Pause 5 queues');
    await rowsOf(page, 'Topics').filter({ hasText: 'Paused' }).nth(4).waitFor();
    await press(page, 'Resume');
    await page.getByRole('button', { name: 'Resume' }).waitFor({ state: 'detached' });
    isRepaired = true;
    await press(page, 'Retry all dead letters');
    await press(page, 'Retry 2 dead letters');
    await untilMatches(() => harness.millrace.must('GET', `/v1/topics/${CODE_SUCCESS}/events`), {
      data: [{}, { event: { data: { branch: 'main' } } }],
    });
    await page.getByRole('table', { name: 'Dead letters' }).waitFor({ state: 'detached' });
  });

  it("are sorted by keyboard, beside Millrace's own groups and the muted patterns", async () => {
    await harness.millrace.must('POST', '/v1/activity/groups/*-auditor-server/mute');
    const page = await harness.open('/groups', { key: support });
    await page.getByRole('button', { name: 'Group', exact: true }).press('Enter');
    const first = rowsOf(page, 'Consumer groups').first();
    await expectText(first, 'build-auditor-server');
    await expectText(first, 'Healthy, muted');
    await press(page, 'Unmute');
    await expectText(first, /^Healthy$/);
    await page.getByLabel("Show Millrace's own").click();
    await expectText(first, harness.millrace.installation.kafka.prefix);
  });

  it('have a page whatever characters their id has', async () => {
    const id = 'dc-1/team.app #2 & a@b:c?%41[0].js';
    await startReader(id, [CODE_SUCCESS]);
    await untilMatches(
      () => harness.millrace.as(support).must('GET', '/v1/activity/groups?q=dc-1'),
      { total: 1 },
    );
    const page = await harness.open('/groups', { key: support });
    await page.getByRole('link', { name: id }).click();
    await page.getByRole('heading', { level: 1, name: id }).waitFor();
    await page.reload();
    await expectText(rowsOf(page, 'Topics').first(), CODE_SUCCESS);
  });

  it('show a viewer of one topic only that topic, no members and no actions', async () => {
    const key = await harness.millrace.createKey({ scopes: ['inspect'], topics: [CODE_REQUEST] });
    const page = await harness.open(`/groups/${FAILING}`, { key });
    await expectRows(page, 'Topics', 1);
    expect(await page.getByRole('main').getByRole('button').count()).toBe(0);
    expect(await page.getByRole('table', { name: 'Members' }).count()).toBe(0);
  });
});
