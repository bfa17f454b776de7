import { RejectMessage } from '@millrace/client';
import { withMillrace } from '@millrace/client/kafka';
import { Partitioners, type Consumer, type Producer } from 'kafkajs';
import type { Locator, Page } from 'playwright-core';

import { QueueWorker } from '../e2e/support/queue-worker.js';
import { startInstallation } from '../support/installation.js';
import { foreignKafka } from '../support/kafka-groups.js';
import { produce } from '../support/produce.js';
import { untilMatches, untilPasses } from '../support/until-passes.js';
import { chooseAction, expectGoodLooks, expectText, useConsole } from './support/index.js';
import { saveScreenshot } from './support/looks.js';
import { expectRows, press, rowsOf } from './support/subscription-page.js';

const harness = useConsole(() =>
  startInstallation('together', { env: { MILLRACE_GROUP_STUCK_SECONDS: '8' } }),
);

/** These services have the one line, and so a queue for each topic. */
const MOVED = ['checkout', 'payments', 'inventory', 'shipping', 'invoicing', 'loyalty'];
const SUBJECTS = ['placed', 'changed', 'cancelled', 'completed', 'returned'];
const topicsOf = (area: string) =>
  SUBJECTS.map((subject) => `com.acme.prod.eu-west-1.${area}.order-${subject}.v1`);
const serviceOf = (area: string) => `com.acme.prod.${area}-service`;
const [PLACED, CHANGED] = topicsOf('checkout') as [string, string];
const [PAID] = topicsOf('payments') as [string];
const [AUDITED, EXPORTED] = topicsOf('audit') as [string, string];
const [SEARCHED, PORTAL, CHECKED, UNTENANTED] = topicsOf('search') as [
  string,
  string,
  string,
  string,
];
const [CHECKOUT, AUDIT, SEARCH] = ['checkout', 'audit', 'search'].map(serviceOf) as [
  string,
  string,
  string,
];
const QUEUE = 'com.acme.prod.eu-west-1.audit.order-changed.export-to-warehouse';
const BROKEN = '{"order":1042,"customer":{"name":"Ada Lovelace","city":"London"},"total":';

/** What is too wide, or cuts off a long name. Only payloads and code may do that. */
const CUT_OFF = `[...document.querySelectorAll('html, main *, [role=dialog] *')]
  .filter((box) => box.scrollWidth > box.clientWidth + 1 && box.clientWidth > 1 && !box.closest('pre, code, svg, .option .truncate'))
  .filter((box) => box.textContent.includes('com.acme'))
  .map((box) => \`\${box.tagName}.\${box.className}: \${box.textContent.slice(0, 80)}\`)`;

/** Checks that the page shows each name whole on a small laptop. */
async function expectWholeNames(page: Page, name: string): Promise<void> {
  await page.setViewportSize({ width: 1280, height: 800 });
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    await saveScreenshot(page, `sizes-${name}-${colorScheme}`);
  }
  expect(await page.evaluate(CUT_OFF)).toEqual([]);
}

const pathOf = (topic: string, offset: number) => `/topics/${topic}/events/0/${offset}`;
const region = (page: Page, name: string) => page.getByRole('region', { name, exact: true });
const countIn = async (within: Locator, text: string) =>
  (await within.innerText()).split(text).length - 1;

describe('40 topics with long names, eight services and 30 queues', () => {
  const clients: (Consumer | Producer)[] = [];
  const handlerEnds = Promise.withResolvers<void>();
  let webhook: string;
  let deadQueue: string;
  /** An admin would also see the groups of other tests, which share the broker. */
  let key: string;

  const brokers = () => harness.millrace.installation.kafka.brokers;
  const groupOf = (id: string) => () =>
    harness.millrace.as(key).must('GET', `/v1/activity/groups/${id}`);

  async function startMoved(area: string): Promise<void> {
    const logger = { log() {}, warn() {}, error() {} };
    const options = { ...harness.millrace.connection(), logger, startCheckSeconds: 600 };
    const kafka = withMillrace(foreignKafka(brokers(), area), options);
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    const consumer = kafka.consumer({ groupId: serviceOf(area), maxWaitTimeInMs: 500 });
    clients.push(consumer, producer);
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topics: topicsOf(area), fromBeginning: true });
    await consumer.run({
      async eachMessage({ topic, message: { value } }) {
        if (String(value) === BROKEN) throw new RejectMessage('The order is not JSON.');
        if (topic === PLACED && String(value).startsWith('{'))
          await producer.send({ topic: PAID, messages: [{ value }] });
      },
    });
  }

  async function startPlain(
    groupId: string,
    topic: string,
    handle: (pause: () => void) => unknown,
  ) {
    const consumer = foreignKafka(brokers()).consumer({ groupId, maxWaitTimeInMs: 500 });
    clients.push(consumer);
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    await consumer.run({ eachMessage: async ({ pause }) => void (await handle(pause)) });
  }

  beforeAll(async () => {
    const { millrace } = harness;
    const put = (path: string, json: object) => millrace.must('PUT', `/v1/${path}`, { json });
    const topics = [...MOVED, 'audit', 'search'].flatMap(topicsOf);
    key = await millrace.createKey({ scopes: ['browse', 'operate', 'manage'] });
    await Promise.all(
      topics.map((name) => millrace.createTopic({ partitions: 1, openToTenants: false }, name)),
    );
    await put(`topics/${PORTAL}`, { portal: true });
    await put(`topics/${CHECKED}`, { checkSchemas: true });
    await put(`topics/${CHECKED}/schemas/${CHECKED}`, { schema: { required: ['total'] } });
    await put('tenants/acme', { limits: { endpoints: 2 } });
    await put(`subscriptions/${QUEUE}`, { topic: EXPORTED, kind: 'queue' });
    const endpoint = { url: 'http://127.0.0.1:1/hook' };
    webhook = await millrace.createWebhook(UNTENANTED, endpoint, { tenant: 'acme' });
    await put('subscriptions/from-the-portal', {
      kind: 'webhook',
      topics: 'portal',
      tenant: 'acme',
      webhook: endpoint,
    });
    await put(`schedules/${QUEUE}`, { topic: EXPORTED, cron: '0 9 29 2 *', event: {} });
    await put(`sources/${QUEUE}`, {
      topic: EXPORTED,
      provider: 'stripe',
      secrets: ['whsec_example'],
    });
    await millrace.must('POST', '/v1/batch-jobs', { json: { topic: EXPORTED } });
    await millrace.createKey({
      scopes: ['consume'],
      topics: [PLACED, PAID],
      subscriptions: [QUEUE],
    });
    await Promise.all(MOVED.map(startMoved));
    await startPlain(AUDIT, AUDITED, (pause) => {
      pause();
      throw new Error('It cannot go on.');
    });
    await untilMatches(groupOf(AUDIT), { members: 1 });

    const good = { key: 'customer-7', value: '{"order":7,"state":"ordinary"}' };
    const headers = { 'content-type': 'application/json', 'x-request': 'request-4711' };
    const broken = { key: 'customer-8', value: BROKEN, headers };
    const odd = [
      { key: 'customer-9', value: 'A line of text' },
      { key: Buffer.of(0, 42), value: null },
    ];
    const records = {
      [PLACED]: [good, broken, ...odd],
      [CHANGED]: [good, { ...broken, headers: {} }],
    };
    for (const topic of topics) await produce(brokers(), topic, records[topic] ?? [good]);
    await startPlain(SEARCH, SEARCHED, () => handlerEnds.promise);
    await untilMatches(groupOf(CHECKOUT), { deadLetters: 2 });
    await untilMatches(groupOf(AUDIT), { state: 'stuck' });
    const queues = `/v1/subscriptions?topic=${PLACED}`;
    deadQueue = (await millrace.must<{ data: { id: string }[] }>('GET', queues)).data[0]!.id;
  }, 360_000);
  afterAll(async () => {
    handlerEnds.resolve();
    await Promise.all(clients.map((client) => client.disconnect()));
  });

  it('show a record as it was written, and its service once', async () => {
    const page = await harness.open(pathOf(PLACED, 1), { key });
    const [payload, details, deliveries] = ['Payload', 'Details', 'Deliveries'].map((name) =>
      region(page, name),
    ) as [Locator, Locator, Locator];
    await expectText(payload, BROKEN);
    await expectText(payload, 'This is not JSON.');
    await expectText(details, 'content-type: application/json');
    await expectText(deliveries.getByRole('listitem', { name: CHECKOUT }), 'Dead');
    expect(await countIn(deliveries, 'checkout')).toBe(1);
    await expectWholeNames(page, 'broken-record');
    await expectGoodLooks(page, 'broken-record');

    await page.getByRole('link', { name: 'Open the dead job' }).click();
    await expectText(page.locator('table'), BROKEN);
    await expectText(page.getByRole('dialog'), BROKEN);
    await expectText(page.getByRole('dialog'), 'content-type: application/json');
    await expectWholeNames(page, 'dead-letter');
    await page.goto(harness.url(`/subscriptions/${deadQueue}`));
    await chooseAction(page, 'Delete');
    await page.getByRole('dialog', { name: `Delete the queue of ${CHECKOUT}?` }).waitFor();

    for (const [offset, text, more] of [
      [2, 'A line of text', []],
      [3, '(base64) ACo=', ['Value']],
    ] as const) {
      await page.goto(harness.url(pathOf(PLACED, offset)));
      await expectText(page, text);
      const terms = await details.getByRole('term').allTextContents();
      expect(terms).toEqual(['Key', ...more, 'Position', 'Stored', 'Message id']);
    }
  });

  it('name records and services on a timeline and the overview', async () => {
    const page = await harness.open(pathOf(PLACED, 0), { key });
    await page.getByRole('link', { name: 'Timeline', exact: true }).click();
    const timeline = page.getByRole('list', { name: 'Timeline' });
    await expectText(timeline, `by ${CHECKOUT} in ${PAID}`);
    await expectText(timeline, 'Record 0:0');
    await expectWholeNames(page, 'timeline');
    expect(await countIn(timeline, '/topics/')).toBe(0);
    expect(await countIn(timeline, 'payments-service')).toBe(1);

    await page.goto(harness.url('/'));
    await expectRows(page, 'Dead jobs and deliveries', 1);
    const cells = rowsOf(page, 'Dead jobs and deliveries').getByRole('cell');
    expect(await cells.allTextContents()).toEqual([`${CHECKOUT} 2 topics`, '2']);
    await expectText(page, `The queue of ${CHECKOUT} (topic ${PLACED}) has 1 new dead letter.`);
    await expectWholeNames(page, 'overview');
  });

  it('find a text in a header, show the match, and say that there are more', async () => {
    const page = await harness.open('/events?q=london', { key });
    await expectRows(page, 'Events', 2);
    await expectText(rowsOf(page, 'Events'), PLACED);
    expect(await page.getByRole('columnheader', { name: 'Tenant' }).count()).toBe(0);
    await expectWholeNames(page, 'search');
    const isInSight = `[...document.querySelectorAll('td mark')].map((mark) =>
      mark.getBoundingClientRect().bottom <= mark.parentNode.getBoundingClientRect().bottom + 1)`;
    expect(await page.evaluate(isInSight)).toEqual([true, true]);
    await expectGoodLooks(page, 'search-long-names');

    await page.keyboard.press('Control+k');
    const input = page.getByRole('textbox', { name: 'Search' });
    await input.fill('4711');
    const found = page.getByRole('option', { name: 'Record 0:1' });
    await expectText(found, 'x-request: request-4711');
    expect(await countIn(found, PLACED)).toBe(1);
    await input.fill('ordinary');
    await expectText(page, 'More than 5 events match.');
    await expectWholeNames(page, 'palette-events');
    await input.fill('order-placed');
    await page.getByRole('option', { name: 'More subscriptions' }).waitFor();
    await expectWholeNames(page, 'palette');
    await page.getByRole('option', { name: 'More topics' }).click();
    await expectRows(page, 'Topics', 8);
  });

  it("find no header for a tenant's key, which may not see headers", async () => {
    const topic = topicsOf('search').at(-1)!;
    const headers = { ce_specversion: '1.0', ce_tenant: 'globex', 'x-internal': 'rack-9' };
    await produce(brokers(), topic, [{ value: '{"to":"Paris"}', headers }]);
    const own = await harness.millrace.createKey({
      scopes: ['browse'],
      tenant: 'globex',
      topics: [topic],
    });
    const count = async (as: string, q: string) =>
      (await harness.millrace.as(as).must<{ data: [] }>('GET', `/v1/events?topic=${topic}&q=${q}`))
        .data.length;
    expect([
      await count(key, 'rack-9'),
      await count(own, 'paris'),
      await count(own, 'rack-9'),
    ]).toEqual([1, 1, 0]);
  });

  it('offer the next record of a stuck service only if there is one', async () => {
    const page = await harness.open('/nowhere', { key });
    const asked = page.waitForResponse(/\/events\?.*from=1/);
    await page.goto(harness.url(pathOf(AUDITED, 0)));
    expect(await (await asked).json()).toMatchObject({ data: [] });
    await expectWholeNames(page, 'stuck-record');
    const next = page.getByRole('link', { name: 'the next one' });
    expect(await next.count()).toBe(0);
    await produce(brokers(), AUDITED, [{ value: '{}' }]);
    await page.reload();
    await next.click();
    await page.getByRole('heading', { level: 1, name: 'Record 0:1' }).waitFor();
  });

  it('keep a service that hangs before its first commit in sight', async () => {
    await untilMatches(groupOf(SEARCH), { state: 'unknown' });
    // Kafka removes the member when its session ends, and later forgets the empty group.
    const admin = foreignKafka(brokers()).admin();
    await untilMatches(groupOf(SEARCH), { members: 0 });
    await admin.connect();
    await untilPasses(async () => {
      const { groups } = await admin.listGroups();
      if (groups.some(({ groupId }) => groupId === SEARCH)) await admin.deleteGroups([SEARCH]);
    }).finally(() => admin.disconnect());
    await produce(brokers(), SEARCHED, [{ value: '{}' }]);
    await untilMatches(groupOf(SEARCH), { state: 'no-members', lag: 1 });
    const page = await harness.open('/groups', { key });
    await expectText(rowsOf(page, 'Consumer groups').filter({ hasText: SEARCH }), 'No members');
    await expectWholeNames(page, 'groups');
    expect(await harness.millrace.must('GET', '/v1/activity/map')).toMatchObject({
      nodes: expect.arrayContaining([expect.objectContaining({ name: SEARCH })]),
    });
  });

  it("lead a tenant's support staff to its endpoints", async () => {
    const rights = { id: 'acme-support', scopes: ['operate'], tenant: 'acme' };
    const page = await harness.open('/tenants/acme', {
      key: await harness.millrace.createKey(rights),
    });
    await expectText(page, 'Your key sees 0 of 2 endpoints.');
    await expectText(page, 'Your key sees no subscriptions.');
    await expectWholeNames(page, 'tenant-without-topics');
    const keys = await harness.open('/keys');
    await expectText(rowsOf(keys, 'Keys').filter({ hasText: rights.id }), 'Open to tenants');
    await expectWholeNames(keys, 'keys');
    const named = { ...rights, id: 'acme-topics', topics: [PORTAL, UNTENANTED] };
    const own = await harness.open('/tenants/acme', {
      key: await harness.millrace.createKey(named),
    });
    await expectRows(own, 'Subscriptions', 2);
    await own.getByRole('link', { name: 'from-the-portal' }).click();
    await expectText(region(own, 'Settings'), PORTAL);
  });

  it('warn of a webhook that matches nothing, and preview a resend', async () => {
    const page = await harness.open(`/subscriptions/${webhook}`, { key });
    await expectText(page, 'It misses plain Kafka records.');
    await expectWholeNames(page, 'matches-nothing');
    await page.getByRole('link', { name: '“Tenant of plain records”' }).click();
    await page.waitForURL(`**/topics/${UNTENANTED}/settings?*`);
    await page.goto(harness.url('/subscriptions/from-the-portal'));
    await chooseAction(page, 'Resend a period');
    await press(page, 'Preview');
    await expectText(page, 'This resends 0 events.');
    expect(await page.getByRole('button', { name: 'Resend these' }).isDisabled()).toBe(true);
    await expectWholeNames(page, 'resend');
  });

  it("warn of records that break their topic's schema", async () => {
    const faults = () => harness.millrace.must('GET', `/v1/topics/${CHECKED}/schema-faults`);
    await untilMatches(faults, { health: { state: 'faulty' } });
    const page = await harness.open(`/topics/${CHECKED}/types`, { key });
    await expectText(page, 'Events break their schema.');
    await expectText(page.getByRole('table'), CHECKED);
    await expectWholeNames(page, 'schema-faults');
  });

  it('reject a job that keeps failing', async () => {
    const worker = new QueueWorker(harness.millrace, QUEUE);
    await worker.settle('nack', await worker.lease(1), { reason: 'Busy', delaySeconds: 3600 });
    const page = await harness.open(`/subscriptions/${QUEUE}/jobs?state=retrying`, { key });
    await page.getByRole('table').getByRole('link', { name: 'Record 0:0' }).waitFor();
    await expectWholeNames(page, 'retrying-job');
    await press(page, 'Reject');
    await expectText(page, 'The job becomes a dead letter');
    await expectWholeNames(page, 'reject');
    await press(page, 'Reject 1 job');
    await expectText(page, '1 dead');
  });

  it.each<[string, () => string, string]>([
    ['topics', () => '/topics', PLACED],
    ['topic', () => `/topics/${PLACED}`, 'A line of text'],
    ['topic-readers', () => `/topics/${PLACED}/subscriptions`, CHECKOUT],
    ['events', () => `/events?q=london&event=0.1.${PLACED}`, 'The order is not JSON.'],
    ['queues', () => '/queues', PLACED],
    ['webhooks', () => '/webhooks', PORTAL],
    ['subscriptions', () => '/subscriptions', PLACED],
    ['queue', () => `/subscriptions/${deadQueue}`, 'The order is not JSON.'],
    ['attempts', () => `/subscriptions/${deadQueue}/attempts`, 'Record 0:1'],
    ['service', () => `/groups/${CHECKOUT}`, 'What depends on it'],
    ['tenant', () => '/tenants/acme', PORTAL],
    ['schedules', () => '/schedules', EXPORTED],
    ['sources', () => '/sources', EXPORTED],
    ['source', () => `/sources/${QUEUE}`, EXPORTED],
    ['batch-jobs', () => '/batch-jobs', EXPORTED],
    ['cluster-topics', () => '/cluster/topics?q=com.acme', PLACED],
    ['cluster-partitions', () => '/cluster/partitions?q=com.acme', PLACED],
  ])('keep their whole names on the page %s', async (name, path, text) => {
    const page = await harness.open(path());
    await expectText(page, text);
    await expectWholeNames(page, name);
  });
});
