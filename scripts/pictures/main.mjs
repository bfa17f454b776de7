/**
 * `npm run docs:pictures [-- MINUTES]`: starts a temporary Millrace, lets events flow so that the
 * plots have something to show, and saves pictures of the console in docs/pictures/.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../examples/github-webhooks/millrace.mjs';
import { launchChromium } from '../../test/console/support/chromium.mjs';
import { flow, publishIssue, seed, startReceiver } from './scene.mjs';

const folder = join(import.meta.dirname, '../../docs/pictures');
const minutes = Number(process.argv[2] ?? 15);

const picturesOf = ({ partition, offset }) => [
  { name: 'start', path: '/?range=15m', height: 1000 },
  { name: 'topic', path: '/topics/github', colorScheme: 'dark' },
  { name: 'event', path: `/topics/github/events/${partition}/${offset}`, height: 900 },
  { name: 'subscriptions', path: '/subscriptions' },
  { name: 'dead-letters', path: '/subscriptions/issue-tracker/dead-letters' },
  { name: 'cluster', path: '/cluster' },
  { name: 'phone', path: '/subscriptions/acme-crm', colorScheme: 'dark', width: 375, height: 760 },
];

async function take(
  browser,
  { url, key },
  { name, path, colorScheme, width = 1200, height = 680 },
) {
  const page = await browser.newPage({ baseURL: url, viewport: { width, height }, colorScheme });
  const headers = { authorization: `Bearer ${key}`, origin: url };
  await page.request.post('/v1/session', { headers, failOnStatusCode: true });
  await page.goto(`/console${path}`, { waitUntil: 'networkidle' });
  await page.locator('main:has(.panel):not(:has(.loading))').waitFor();
  await page.screenshot({ path: join(folder, `${name}.png`), caret: 'initial' });
  await page.close();
  console.log(`Saved docs/pictures/${name}.png`);
}

async function takeAll(millrace) {
  const event = await publishIssue(millrace);
  console.log(`Events flow for ${minutes} min at ${millrace.url}.`);
  await sleep(minutes * 60_000);
  const browser = await launchChromium();
  try {
    for (const picture of picturesOf(event)) await take(browser, millrace, picture);
  } finally {
    await browser.close();
  }
}

// The scene must never land in somebody's installation.
for (const name of ['MILLRACE_URL', 'DATABASE_URL', 'KAFKA_BROKERS']) delete process.env[name];
process.env.MILLRACE_FILES_DIR = await mkdtemp(join(tmpdir(), 'millrace-pictures-'));
const millrace = await connect();
try {
  await seed(millrace, await startReceiver());
  const done = new AbortController();
  await Promise.all([flow(millrace, done.signal), takeAll(millrace).finally(() => done.abort())]);
} finally {
  await millrace.stop();
  await rm(process.env.MILLRACE_FILES_DIR, { recursive: true });
}
