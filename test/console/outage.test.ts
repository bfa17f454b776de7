/** Plays a customer's outage, and compares the figures of portal and console with the receiver's. */
import type { Locator, Page } from 'playwright-core';

import { openPortal } from '../e2e/support/portal.js';
import { eventually } from '../support/eventually.js';
import { Receiver, type ProperAnswer, type ReceivedRequest } from '../support/receiver.js';
import { untilMatches, untilPasses } from '../support/until-passes.js';
import {
  choose,
  chooseAction,
  expectGoodLooks,
  expectText,
  publishAll,
  useConsole,
} from './support/index.js';

const TENANT = 'acme';
const OTHER_TENANTS = 19;
const TYPES = ['order.created', 'invoice.paid', 'parcel.sent'];
/** On a busy machine, a read may fail once. The page repeats it. */
const BUSY = { allowErrors: /status of 503/ };

const harness = useConsole();
let receiver: Receiver;
let topics: string[];
let id: string;
let portal: Page;
let operator: Page;
/** The customer's events, and the message ids that its receiver has accepted, with repeats. */
let published = 0;
const accepted: unknown[] = [];
const missing = () => published - new Set(accepted).size;

function respond(script: (request: ReceivedRequest) => ProperAnswer): void {
  receiver.respond((request) => {
    const answer = script(request);
    if (answer.status === 200) accepted.push(request.headers['webhook-id']);
    return answer;
  });
}

/** Publishes the customer's next events to the three topics, among four times as many of others. */
async function publish(count: number): Promise<void> {
  const numbers = Array.from({ length: count }, () => 1_000 + (published += 1));
  for (const [index, type] of TYPES.entries()) {
    const events = numbers
      .filter((number) => number % TYPES.length === index)
      .flatMap((number) =>
        [TENANT, ...[0, 1, 2, 3].map((step) => `other-${(number + step) % OTHER_TENANTS}`)].map(
          (tenant) => ({ tenant, type, id: `evt-${number}`, key: `order-${number}`, data: {} }),
        ),
      );
    await publishAll(harness.millrace, topics[index]!, events);
  }
}

/** Sets the schedule, and waits until the module that sends knows it. */
async function retryAfter(...backoffSeconds: number[]): Promise<void> {
  const version = `v${backoffSeconds.length}`;
  const json = {
    webhook: {
      url: `${receiver.url}/${version}`,
      retry: { maxAttempts: backoffSeconds.length + 1, backoffSeconds },
    },
  };
  await harness.millrace.must('PATCH', `/v1/subscriptions/${id}`, { json });
  receiver.respond(({ path }) => ({ status: path === `/${version}` ? 204 : 404 }));
  await untilMatches(() => harness.millrace.must('POST', `/v1/subscriptions/${id}/test`), {
    delivered: true,
  });
}

const press = (name: string) => portal.getByRole('button', { name, exact: true }).last().click();
const follow = (name: string) => portal.getByRole('link', { name, exact: true }).first().click();
const stat = (page: Page, label: string) =>
  page.locator(`.stat:has(dt:text-is("${label}")) .stat-value`);
const cell = (page: Page, label: string) => page.locator(`td[data-label="${label}"]`);
const expectFigure = (place: Locator, value: number | string) =>
  untilPasses(async () => expect(await place.allTextContents()).toEqual([String(value)]));
const untilMissing = (count: number) => eventually(missing, (now) => now === count);

/** Checks each page that counts the endpoint's events. All that are missing wait or are given up. */
async function expectFigures(dead: number): Promise<void> {
  const waiting = missing() - dead;
  await expectFigure(stat(portal, 'Waiting'), waiting);
  await expectFigure(stat(portal, 'Dead'), dead);
  if (waiting > 0) await expectText(portal, new RegExp(`^${waiting} events are waiting`));
  if (dead > 0) await expectText(portal, new RegExp(`\\b${dead} deliveries are dead`));
  await follow('Endpoints');
  await expectFigure(cell(portal, 'Waiting'), waiting);
  if (dead > 0) await expectText(portal, new RegExp(`^${dead} dead`));
  await follow('Shop');

  await operator.goto('/console/subscriptions');
  await expectFigure(cell(operator, 'Undelivered'), waiting || '–');
  if (dead > 0) await expectText(operator, new RegExp(`^${dead} dead$`));
  for (const path of ['', `subscriptions/${id}`]) {
    await operator.goto(`/console/${path}`);
    await expectFigure(stat(operator, 'Undelivered'), waiting);
    await expectFigure(stat(operator, 'Dead'), dead);
  }
}

/** Opens all pages of the portal's list, and checks that each event is there once. */
async function expectList(dead: number): Promise<void> {
  const more = portal.getByRole('button', { name: 'Show more' });
  await untilPasses(async () => {
    await more.evaluateAll((buttons) => buttons.forEach((button) => button.click()));
    const statuses = await cell(portal, 'Status').allTextContents();
    const count = (word: RegExp) => statuses.filter((status) => word.test(status)).length;
    expect([/Completed/, /Waiting|Retrying/, /Dead/, /Unknown/].map(count)).toEqual([
      accepted.length,
      missing() - dead,
      dead,
      0,
    ]);
  });
  expect(new Set(await cell(portal, 'Key').allTextContents()).size).toBe(published);
}

/** The receiver has asked for a pause until about `at`. */
const expectNextAttempt = (page: Page, at: number) =>
  untilPasses(async () => {
    const time = page.getByText('Next attempt:').locator('..').locator('time').last();
    expect(Math.abs(Date.parse((await time.getAttribute('datetime'))!) - at)).toBeLessThan(20_000);
  });

beforeAll(async () => {
  const { millrace } = harness;
  receiver = await Receiver.listen();
  topics = await Promise.all(
    TYPES.map(() => millrace.createTopic({ partitions: 2, portal: true })),
  );
  const { call } = await openPortal(millrace, TENANT);
  const created = await call<{ id: string }>('POST', 'endpoints', {
    url: receiver.url,
    name: 'Shop',
  });
  id = created.body.id;
  await untilMatches(() => millrace.must('GET', `/v1/subscriptions/${id}`), {
    currentTopics: topics.map(() => expect.any(String)),
  });
});
afterAll(() => receiver.close());

it("shows the receiver's counts on every page during an outage", async () => {
  const link = await harness.millrace.must<{ url: string }>(
    'POST',
    `/v1/tenants/${TENANT}/portal-links`,
    { json: {} },
  );
  portal = await harness.visit(link.url, BUSY);
  operator = await harness.open('/', BUSY);

  // Two events are given up. Then the endpoint works again.
  await retryAfter();
  respond(() => ({ status: 500 }));
  await publish(2);
  await follow('Shop');
  await expectFigure(stat(portal, 'Dead'), 2);
  await retryAfter(3_600);
  respond(() => ({ status: 200 }));
  await publish(6);
  await untilMissing(2);
  await expectFigures(2);

  // The breaker opens. Its next probe is asked to stay away for five minutes.
  respond(() => ({ status: 500 }));
  const before = receiver.requests.length;
  await publish(30);
  await receiver.received(before + 21);
  let nextAttempt = 0;
  respond(({ arrivedAt }) => {
    nextAttempt = arrivedAt + 300_000;
    return { status: 503, headers: { 'retry-after': '300' } };
  });
  await publish(1);
  await eventually(() => nextAttempt, Boolean);
  await publish(33);
  await expectFigures(2);
  await expectText(operator, new RegExp(`^${missing() - 2} deliveries are unfinished`));
  await expectText(portal, 'The last failed request got the status 503.');
  for (const page of [portal, operator]) await expectNextAttempt(page, nextAttempt);
  await expectGoodLooks(portal, 'outage-portal');
  await expectList(2);
  await choose(portal, 'Status', 'Dead');
  await untilMatches(() => cell(portal, 'Status').allTextContents(), ['Dead', 'Dead']);

  // This event has had no attempt, and four other tenants have one with its id.
  await follow('Deliveries');
  await portal.getByLabel('Key, event ID or webhook-id').fill('evt-1042');
  await expectFigure(cell(portal, 'Key'), 'order-1042');
  await expectFigure(cell(portal, 'Status'), 'Waiting');
  await expectGoodLooks(portal, 'outage-search');
  await portal.locator('tbody a').click();
  await expectText(portal, 'No attempt is recorded.');
  await follow('Shop');

  // The new URL does not wait for the pause.
  respond(({ path }) => ({ status: path === '/new' ? 200 : 503 }));
  await press('Edit');
  await portal.getByLabel('Endpoint URL').fill(`${receiver.url}/new`);
  await press('Save');
  await untilMissing(2);

  // A 410 disables the endpoint.
  respond(() => ({ status: 410 }));
  await publish(40);
  await expectText(portal, 'This endpoint has been disabled since');
  await expectFigures(2);
  await expectGoodLooks(portal, 'outage-disabled');
  await operator.goto('/console/');
  await expectFigure(cell(operator, 'Undelivered'), missing() - 2);
  await chooseAction(portal, 'Retry failed events');
  await choose(portal, 'Failed since', 'Another time');
  await portal.getByLabel('Date and time').fill('2999-01-01T00:00');
  await press('Retry');
  await expectText(portal, new RegExp(`^${missing() - 2} events will be sent when`));
  await press('Done');

  const outstanding = missing();
  respond(() => ({ status: 200 }));
  await press('Enable and send all');
  await expectText(portal, `caught up.${outstanding} events were outstanding. None is left.`);
  expect([missing(), accepted.length]).toEqual([0, published]);
  await expectFigures(0);
  await expectList(0);
}, 600_000);
