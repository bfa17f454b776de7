import type { Page, Request } from 'playwright-core';

import { ROLE_SCOPES, type Role } from '#kits/auth/roles.js';
import { eventually } from '../support/eventually.js';
import { S3StandIn } from '../support/s3-stand-in.js';
import { chooseAction, expectText, useConsole } from './support/index.js';
import { saveScreenshot } from './support/looks.js';
import { press, rowsOf } from './support/subscription-page.js';
import { PRIVATE, troubledShop, type Shop } from './support/troubled-shop.js';

// The harness fails a test on any refused request and any error of a page.
const harness = useConsole();
let s3: S3StandIn;
beforeAll(async () => {
  s3 = await S3StandIn.start();
});
afterAll(() => s3.stop());

const MANAGES =
  /^(New |Edit|Delete|Purge|Replay|Flush|Move|Save|Publish$|Send a|Rotate|Open the portal|Audit log)/;
const OPERATES = /^(Retry\b|Resend|Run |Cancel\b|Pause|Resume)/;
const ADMINISTERS = /^(Keys|Cluster)$/;
const NOT_OFFERED: Record<Role, RegExp[]> = {
  viewer: [ADMINISTERS, MANAGES, OPERATES],
  support: [ADMINISTERS, MANAGES],
  developer: [ADMINISTERS],
  admin: [],
};

/** A path, a text that it shows, and the link in its table to follow. A viewer gets a reason for `PRIVATE`. */
type View = [path: string, text: string, link?: string];

const AREAS: Record<string, (shop: Shop) => View[]> = {
  'topics and events': ({ topic, queue }) => [
    [`/topics/${topic}`, PRIVATE, 'order-0'],
    [`/topics/${topic}/search?q=order-1`, 'What happened to the newest match'],
    [`/topics/${topic}/subscriptions`, queue],
    [`/topics/${topic}/activity`, 'Show as table'],
    [`/topics/${topic}/types`, 'Registered', 'order.placed'],
    [`/topics/${topic}/scheduled`, 'later'],
    [`/topics/${topic}/settings`, 'Partitions'],
    [`/topics/${topic}/events/0/0?match=filtered`, 'rejects the event'],
    [`/topics/${topic}/events/0/3`, PRIVATE],
    ['/map', 'Rates cover'],
    ['/timelines?id=saga&tenant=acme', PRIVATE],
  ],
  'a queue': ({ queue }) => [
    [`/subscriptions/${queue}`, 'by their cause'],
    ...['completed', 'dead', 'retrying', 'running', 'waiting'].map((state, at): View => [
      `/subscriptions/${queue}/jobs?state=${state}`,
      PRIVATE,
      `order-${at}`,
    ]),
    [`/subscriptions/${queue}/jobs?state=scheduled`, 'later'],
    [`/subscriptions/${queue}/attempts`, PRIVATE, 'order-1'],
    [`/subscriptions/${queue}/gaps`, 'Gaps'],
  ],
  'other subscriptions, and automation': ({ topic, webhook, stream, batch, batchJob }) => [
    [`/subscriptions/${webhook}`, 'by their cause'],
    [`/subscriptions/${webhook}/deliveries?state=dead`, PRIVATE, 'order-0'],
    [`/subscriptions/${webhook}/attempts`, PRIVATE, 'order-0'],
    [`/subscriptions/${stream}`, 'No reader is connected.'],
    [`/subscriptions/${batch}`, 'A file closes at'],
    [`/subscriptions/${batch}/files`, 'Written'],
    ['/schedules', 'Next runs, in its zone', topic],
    [`/sources/${topic}`, 'Last refusals'],
    [`/batch-jobs/${batchJob}`, PRIVATE],
  ],
};

/** The buttons, links and menu items of the page, or of its side panel. */
async function offersOf(page: Page): Promise<string[]> {
  const panel = page.getByRole('dialog');
  const top = (await panel.count()) > 0 ? panel : page;
  // The tail's Pause stops only the page.
  const offers = await top.locator('a, button:not(.tail-bar *)').allTextContents();
  for (const menu of await top.locator('.menu-button').all()) {
    await menu.click();
    await page.getByRole('menuitem').first().waitFor();
    offers.push(...(await page.getByRole('menuitem').allTextContents()));
    await page.getByRole('menu').press('Escape');
    await page.getByRole('menu').waitFor({ state: 'detached' });
  }
  return offers.map((text) => text.trim());
}

describe('the console', () => {
  let shop: Shop;
  beforeAll(async () => {
    shop = await troubledShop(harness.millrace, s3.settings);
  });

  describe.each<[Role, string]>([
    ['viewer', 'all topics'],
    ['viewer', 'one topic'],
    ['support', 'all topics'],
    ['support', 'one topic'],
    ['developer', 'all topics'],
    ['developer', 'one topic'],
    ['admin', 'all topics'],
  ])('for the role %s on %s', (role, reach) => {
    const isLimited = reach === 'one topic';
    const pending = new Set<Request>();
    let page: Page;

    beforeEach(async () => {
      const topics = isLimited ? [shop.topic] : null;
      const key = await harness.millrace.createKey({ scopes: ROLE_SCOPES[role], topics });
      page = await harness.open('/keys', { key });
      pending.clear();
      page.on('request', (request) => pending.add(request));
      // The requests of a page that was left may never report their end.
      page.on('domcontentloaded', () => pending.clear());
      page.on('requestfinished', (request) => pending.delete(request));
      page.on('requestfailed', (request) => pending.delete(request));
      await expectText(page, 'Session ends');
    });

    /** Waits for the view's requests, and checks what it shows and offers. */
    async function check(): Promise<void> {
      await page.getByRole('heading', { level: 1, includeHidden: true }).waitFor();
      await eventually(
        async () => (await page.locator('.loading').count()) + pending.size,
        (open) => open === 0,
      );
      const view = page.url().split('/console')[1];
      if (!isLimited) await saveScreenshot(page, `${role}${view}`);
      const offers = await offersOf(page);
      const faults = [
        ...offers.filter((text) => NOT_OFFERED[role].some((words) => words.test(text))),
        ...(await page
          .getByText(
            /Could not|(may not|not allowed to) (see|open|read|list)|not have access|undefined|NaN/,
          )
          .allTextContents()),
        ...(isLimited ? await page.locator('a[href*="/tenants"]').allTextContents() : []),
        ...(role === 'viewer' ? await page.getByText(PRIVATE).allTextContents() : []),
      ];
      expect({ view, faults }).toEqual({ view, faults: [] });
    }

    async function expectView(...[path, text, link]: View): Promise<void> {
      await page.goto(harness.url(path));
      if (link) {
        const row = page.getByRole('table').getByRole('link', { name: link }).first();
        await row.waitFor();
        await check();
        await row.click();
      }
      const shown =
        role === 'viewer' && text === PRIVATE ? 'are hidden. You need the browse scope' : text;
      await expectText(page.getByRole(link ? 'dialog' : 'main'), shown);
      await check();
    }

    it('opens each page of its menu, and an event from the search', async () => {
      const links = await page.getByRole('navigation', { name: 'Main' }).getByRole('link').all();
      expect(links.length).toBeGreaterThanOrEqual(10);
      for (const link of links) {
        await link.click();
        await page.getByRole('heading', { level: 1, name: await link.innerText() }).waitFor();
        await check();
      }
      await page.keyboard.press('Control+k');
      await page.getByRole('dialog').locator('input').fill('order-1');
      await page.getByRole('dialog').getByText('order.placed').click();
      await page.waitForURL('**/events/0/1');
      if (!isLimited) await expectView('/tenants/acme', PRIVATE, 'order-0');
    });

    it.each(Object.keys(AREAS))('shows %s', async (area) => {
      for (const view of AREAS[area]!(shop)) await expectView(...view);
    });

    it('shows a form from a shared address, or says why not', async () => {
      const manages = role === 'developer' || role === 'admin';
      for (const path of [
        `/topics/${shop.topic}/publish`,
        `/subscriptions/${shop.webhook}/edit`,
        `/new-subscription?topic=${shop.topic}`,
      ]) {
        await page.goto(harness.url(path));
        if (manages) await page.locator('main form').waitFor().then(check);
        else await expectText(page, /the scope (manage|publish)/);
      }
    });
  });
});

describe('support, on one topic,', () => {
  let shop: Shop;
  let key: string;
  beforeAll(async () => {
    shop = await troubledShop(harness.millrace, s3.settings);
    key = await harness.millrace.createKey({ scopes: ROLE_SCOPES.support, topics: [shop.topic] });
  });

  it('retries, resends and cancels jobs, and pauses and resumes their queue', async () => {
    const page = await harness.open(`/subscriptions/${shop.queue}/jobs`, { key });
    const show = (name: string) =>
      page
        .getByRole('navigation', { name: 'States of the jobs' })
        .getByRole('link', { name })
        .click();
    await show('Dead 1');
    await press(page, 'Retry');
    await press(page, 'Retry 1 dead job');
    await expectText(page, 'The retry is');
    await show('Retrying 1');
    await press(page, 'Retry now');
    await show('Waiting 3');
    await show('Completed');
    await press(page, 'Run again');
    await press(page, 'Run');
    await show('Waiting 4');
    await press(rowsOf(page, 'Jobs').filter({ hasText: 'order-4' }), 'Cancel');
    await press(page, 'End 1 job');
    await show('Waiting 3');
    await press(page, 'Pause');
    await press(page, 'Resume');
    await expectText(page, /^Pause$/);
  });

  it('resends a delivery, and operates schedules, scheduled events and batch jobs', async () => {
    const { topic, webhook, batchJob } = shop;
    const page = await harness.open(`/subscriptions/${webhook}/attempts`, { key });
    await page.getByRole('link', { name: 'order-0' }).click();
    await press(page, 'Resend');
    await press(page, 'Send 1 event');
    await expectText(page, 'The resend has started.');

    await page.goto(harness.url('/schedules'));
    for (const [verb, shown] of [
      ['Pause', /^paused$/],
      ['Resume', /09:00/],
    ] as const) {
      await chooseAction(page, verb, `Actions of ${topic}`);
      await press(page, `${verb} the schedule`);
      await expectText(page.getByRole('table'), shown);
    }

    await harness.millrace.must('PUT', `/v1/topics/${topic}`, { json: { maxEventBytes: 65_536 } });
    await page.goto(harness.url(`/topics/${topic}/scheduled`));
    await chooseAction(page, 'Retry', 'Actions of large');
    await press(page, 'Try again now');
    await chooseAction(page, 'Cancel', 'Actions of later');
    await press(page, 'Delete the event');
    await eventually(
      () =>
        harness.millrace.must<{ data: object[] }>('GET', `/v1/topics/${topic}/scheduled-events`),
      ({ data }) => data.length === 0,
    );

    await page.goto(harness.url(`/batch-jobs/${batchJob}`));
    await press(page, 'Retry');
    await press(page, 'Retry 1 slice');
    await expectText(page.getByRole('table', { name: 'Slices' }), 'Waiting');
    await chooseAction(page, 'Cancel');
    await press(page, 'Cancel the batch job');
    await expectText(page, 'Cancelled');
  });
});
