import express from 'express';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

import { launchChromium } from '../console/support/chromium.mjs';
import { downloadEnvironment } from '../support/certificates.mjs';
import { untilMatches } from '../support/until-passes.js';
import { ROOT } from './support/blocks.js';

const BUILD_MS = 900_000;
const SITE = join(ROOT, 'site');
/** Words that people search for, each with the page that must come first. */
const FIRST_HITS = {
  DLQ: 'jobs/dead-letter-queue',
  backoff: 'jobs/retries',
  'circuit breaker': 'webhooks/circuit-breaker',
  idempotency: 'events/idempotency',
  outbox: 'events/outbox',
  cron: 'events/cron',
  debounce: 'jobs/debounce',
  priority: 'jobs/priorities',
  'graceful shutdown': 'jobs/graceful-shutdown',
  'poison message': 'jobs/timeouts',
  'delayed jobs': 'jobs/delayed-jobs',
  concurrency: 'jobs/concurrency',
  signature: 'webhooks/signatures',
  SSRF: 'webhooks/network',
  replay: 'events/replay',
  'consumer group commit': 'streams/consumer-groups',
  'consumer lag': 'kafka/consumer-groups',
  'schema registry': 'kafka/schema-registry',
  SSO: 'operations/single-sign-on',
  GDPR: 'operations/personal-data',
  backup: 'operations/backup',
  'LOG.MEMBERSHIP_LOST': 'reference/errors',
};

const run = (cwd: string, program: string, ...args: string[]) =>
  promisify(execFile)(program, args, {
    cwd,
    env: { ...downloadEnvironment(), NODE_ENV: undefined },
  });

/** Builds the site of a small repository, whose README has this link. */
async function buildWith(link: string): Promise<void> {
  const folder = fs.mkdtempSync(join(tmpdir(), 'millrace-site-'));
  const files = {
    'README.md': `# Start\n\n[A link](${link})\n`,
    'docs/README.md': '# Index\n',
    '.gitignore': '.env\n',
    '.env': '',
  };
  try {
    for (const [path, text] of Object.entries(files)) {
      fs.mkdirSync(join(folder, dirname(path)), { recursive: true });
      fs.writeFileSync(join(folder, path), text);
    }
    const filter = (path: string) => !/(?:node_modules|dist)$/.test(path);
    fs.cpSync(SITE, join(folder, 'site'), { recursive: true, filter });
    fs.symlinkSync(join(SITE, 'node_modules'), join(folder, 'site/node_modules'));
    await run(folder, 'git', 'init');
    await run(join(folder, 'site'), 'npm', 'run', 'build');
  } finally {
    fs.rmSync(folder, { recursive: true });
  }
}

describe('npm run docs', () => {
  beforeAll(() => run(ROOT, 'npm', 'run', 'docs'), BUILD_MS);

  it('builds a site with navigation, source files and a search that needs no other host', async () => {
    const browser = await launchChromium();
    const server = express()
      .use(express.static(join(SITE, 'dist/html')))
      .listen(0, '127.0.0.1');
    try {
      await once(server, 'listening');
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
      const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
      const faults: string[] = [];
      page.setDefaultTimeout(60_000);
      page.on('pageerror', (error) => faults.push(error.message));
      page.on('request', (request) => request.url().startsWith(url) || faults.push(request.url()));

      await page.goto(url);
      await page.locator('aside').getByText('NestJS', { exact: true }).click();
      await page
        .locator('aside')
        .getByRole('link', { name: 'Database transactions in NestJS' })
        .click();
      await page.getByRole('link', { name: "the shop's payments worker" }).click();
      await page.getByRole('heading', { name: 'payments.worker.ts' }).waitFor();
      await page.reload();
      expect(await page.locator('pre').textContent()).toContain('@QueueWorker(');

      await page.getByRole('button', { name: 'Search' }).click();
      const firstHit = page.locator('dialog a[href]').first();
      for (const [words, target] of Object.entries(FIRST_HITS)) {
        await page.locator('dialog input').fill(words);
        await untilMatches(async () => ({ words, link: await firstHit.getAttribute('href') }), {
          link: `/docs/${target}.html`,
        });
      }
      expect(faults).toEqual([]);
    } finally {
      await browser.close();
      server.close();
    }
  });

  // It is in this file because it needs the packages that `npm run docs` installs anew.
  it(
    'has a reference that matches the code',
    async () => {
      const check = run(ROOT, 'node', 'scripts/reference/main.mjs', '--check');
      await expect(check).resolves.toBeDefined();
    },
    BUILD_MS,
  );

  it.each([
    ['docs/gone.md', /README.md links to docs\/gone.md/],
    ['.env', /README.md links to .env/],
    ['docs/README.md#gone', /Dead anchors[^]*#gone/],
  ])('fails for a link to %s', async (link, message) => {
    await expect(buildWith(link)).rejects.toThrow(message);
  });
});
