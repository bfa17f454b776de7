/**
 * `npm run docs:pictures [-- MINUTES [NAME]]`: starts a temporary Millrace, lets events flow so that the
 * plots have something to show, and saves pictures of the console and the portal in docs/pictures/.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { withMillrace } from '../examples/demo-millrace.mjs';
import { portalLink, portalTenant, withScene } from '../examples/demo/scene.mjs';
import { REFUNDED_ORDER } from '../examples/demo/services.mjs';
import { launchChromium } from '../test/console/support/chromium.mjs';

const folder = join(import.meta.dirname, '../docs/pictures');
const SETTLE_MS = 2000;
const minutes = Number(process.argv[2] ?? 15);
const only = process.argv[3];

const firstRow = 'tbody tr :is(a, .row-button)';

/** `click` names what to click before the picture, in order. */
const picturesOf = ({ partition, offset }, portal) => [
  { name: 'start', path: '/console/?range=15m', height: 1060 },
  { name: 'topic', path: '/console/topics/github', colorScheme: 'dark', click: [firstRow] },
  { name: 'event', path: `/console/topics/github/events/${partition}/${offset}`, height: 900 },
  { name: 'subscriptions', path: '/console/subscriptions?sort=-delivered' },
  { name: 'dead-letters', path: '/console/subscriptions/issue-tracker/deliveries?state=dead' },
  {
    name: 'map',
    path: '/console/map?around=all',
    width: 1600,
    height: 700,
    click: ['text=Fit the window'],
  },
  { name: 'timeline', path: `/console/timelines?id=${REFUNDED_ORDER}`, height: 700 },
  { name: 'cluster', path: '/console/cluster' },
  {
    name: 'phone',
    path: `/console/subscriptions/${portalTenant}-webhooks`,
    colorScheme: 'dark',
    width: 375,
    height: 760,
  },
  { name: 'portal', path: portal, click: [firstRow] },
];

async function take(browser, { url, key }, picture) {
  const { name, path, colorScheme, click = [], width = 1280, height = 760 } = picture;
  if (only && name !== only) return;
  const viewport = { width, height };
  const page = await browser.newPage({
    baseURL: url,
    viewport,
    colorScheme,
    reducedMotion: 'reduce',
  });
  const headers = { authorization: `Bearer ${key}`, origin: url };
  await page.request.post('/v1/session', { headers, failOnStatusCode: true });
  await page.goto(path);
  for (const target of click) await page.locator(target).first().click();
  // A part that has loaded may begin to load the next.
  await sleep(SETTLE_MS);
  await page.locator('body:has(h1):not(:has(.loading))').waitFor();
  await page.mouse.move(0, 0);
  await page.screenshot({ path: join(folder, `${name}.png`), caret: 'initial' });
  await page.close();
  console.log(`Saved docs/pictures/${name}.png`);
}

async function takeAll(millrace, event) {
  console.log(`Events flow for ${minutes} min at ${millrace.url}.`);
  await sleep(minutes * 60_000);
  const browser = await launchChromium();
  try {
    for (const picture of picturesOf(event, await portalLink(millrace)))
      await take(browser, millrace, picture);
  } finally {
    await browser.close();
  }
}

await withMillrace((millrace) => withScene(millrace, (event) => takeAll(millrace, event)));
