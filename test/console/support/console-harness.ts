import type { Browser, BrowserContext, Page } from 'playwright-core';

import { MillraceClient } from '../../support/client.js';
import { startInstallation, type StartedInstallation } from '../../support/installation.js';
import { launchChromium } from './chromium.mjs';
import { DESKTOP, saveScreenshot } from './looks.js';

const WAIT_MS = Number(process.env['MILLRACE_TEST_BROWSER_WAIT_SECONDS'] ?? 60) * 1000;
/** A broker that is busy with other tests can miss a refresh. The start page asks it too. */
const BUSY_BROKER = /status of 503 .*\/v1\/cluster/;

/** How a test opens the console. */
export interface OpenOptions {
  /** The key to sign in with. Default: the admin key; null: no session. */
  readonly key?: string | null;
  /** Expected errors. Chromium logs each failed request: `… status of 404 (Not Found) <url>`. */
  readonly allowErrors?: RegExp;
  /** Another address than the shared installation's, such as a gateway's. */
  readonly origin?: string;
  /** Runs before the page loads, for example to intercept requests. */
  readonly prepare?: (page: Page) => Promise<unknown>;
}

/** The installation and the browser that the tests of a file share. Use it inside tests and hooks. */
export class ConsoleHarness {
  /** REST with the admin key. */
  millrace!: MillraceClient;
  installation?: StartedInstallation;
  private browser?: Browser;
  private readonly contexts: BrowserContext[] = [];
  private readonly faults: string[] = [];

  /** The address of a path below `/console`. */
  url(path: string): string {
    return this.millrace.installation.url('GET', `/console${path}`);
  }

  /** Opens a path below `/console` with fresh cookies. The page lasts until the test ends. */
  async open(path: string, options: OpenOptions = {}): Promise<Page> {
    const { key = this.millrace.installation.adminKey } = options;
    const { origin } = new URL(options.origin ?? this.url('/'));
    const context = await this.newContext([origin], options.allowErrors);
    if (key !== null) {
      const headers = { authorization: `Bearer ${key}`, origin };
      await context.request.post('/v1/session', { headers, failOnStatusCode: true });
    }
    const page = await context.newPage();
    await options.prepare?.(page);
    await page.goto(`/console${path}`);
    return page;
  }

  /** Opens the portal, or a page of another origin that embeds it. */
  async visit(
    url: string,
    options: Pick<OpenOptions, 'allowErrors' | 'prepare'> = {},
  ): Promise<Page> {
    const origins = [url, this.url('/')].map((each) => new URL(each).origin);
    const page = await (await this.newContext(origins, options.allowErrors)).newPage();
    await options.prepare?.(page);
    await page.goto(url);
    return page;
  }

  /** Closes all pages, and returns their errors, CSP violations and requests to other hosts. */
  async closePages(): Promise<string[]> {
    const last = this.contexts.at(-1)?.pages()[0];
    if (last) await saveScreenshot(last, `end-${expect.getState().currentTestName}`);
    await Promise.all(this.contexts.splice(0).map((context) => context.close()));
    return this.faults.splice(0);
  }

  /** Closes all pages, and rejects if they had faults. */
  async expectNoFaults(): Promise<void> {
    const faults = await this.closePages();
    if (faults.length > 0) throw new Error(`The browser reported:\n${faults.join('\n')}`);
  }

  /** Starts the browser and Millrace. */
  async start(install = () => startInstallation('together')): Promise<void> {
    this.browser = await launchChromium();
    this.installation = await install();
    this.millrace = new MillraceClient(this.installation);
  }

  /** Stops the parts that have started. */
  async stop(): Promise<void> {
    await this.browser?.close();
    await this.installation?.stop();
  }

  /** @param origins that its pages may call; the first is the base of relative addresses */
  private async newContext(origins: string[], allowErrors?: RegExp): Promise<BrowserContext> {
    const context = await this.browser!.newContext({
      baseURL: origins[0],
      viewport: DESKTOP,
      locale: 'en-GB',
      timezoneId: 'UTC',
      reducedMotion: 'reduce',
    });
    this.contexts.push(context);
    context.setDefaultTimeout(WAIT_MS);
    this.watch(context, origins, allowErrors);
    return context;
  }

  private watch(context: BrowserContext, origins: string[], allowed?: RegExp): void {
    const report = (fault: string) =>
      BUSY_BROKER.test(fault) || allowed?.test(fault) || this.faults.push(fault);
    // Chromium logs CSP violations as errors.
    context.on('console', (message) => {
      if (message.type() === 'error') report(`${message.text()} ${message.location().url}`);
    });
    context.on('weberror', (thrown) => report(`Uncaught ${thrown.error().stack}`));
    context.on('request', (request) => {
      if (!origins.includes(new URL(request.url()).origin)) report(`Request to ${request.url()}`);
    });
  }
}

/** Gives a test file its own installation and browser. A fault of a page fails its test. */
export function useConsole(install?: () => Promise<StartedInstallation>): ConsoleHarness {
  const harness = new ConsoleHarness();
  beforeAll(() => harness.start(install));
  afterEach(() => harness.expectNoFaults());
  afterAll(() => harness.stop());
  return harness;
}
