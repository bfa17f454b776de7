import type { Locator } from 'playwright-core';

import { uniqueName } from '../support/client.js';
import {
  expectGoodLooks,
  expectHostileAsText,
  expectText,
  HOSTILE,
  publishAll,
  useConsole,
} from './support/index.js';

const harness = useConsole();

const focused = (target: Locator) => target.and(target.page().locator(':focus'));

async function enterByTabs(target: Locator): Promise<void> {
  const { keyboard } = target.page();
  await target.waitFor();
  for (let presses = 0; (await focused(target).count()) === 0; presses += 1) {
    if (presses === 60) throw new Error(`The keyboard does not reach ${target}.`);
    await keyboard.press('Tab');
  }
  await keyboard.press('Enter');
}

// The parts that all pages share, and the checks of the tests themselves.
describe('frame', () => {
  it('works by keyboard alone', async () => {
    // "New topic" first asks whether the name is taken.
    const page = await harness.open('/nowhere', {
      allowErrors: /404 .*\/v1\/topics\/keyboard-\w+$/,
    });
    const link = (name: string) => page.getByRole('link', { name, exact: true });
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    await enterByTabs(link('Skip to the content'));
    await focused(page.getByRole('main')).waitFor();
    await enterByTabs(link('Topics'));
    await focused(page.getByRole('main')).waitFor();
    await enterByTabs(button('New topic'));
    await focused(page.getByLabel('Name', { exact: true })).waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await focused(button('New topic')).waitFor();
    await page.keyboard.press('Enter');
    await focused(page.getByLabel('Name', { exact: true })).waitFor();
    const topic = uniqueName('keyboard');
    await page.keyboard.type(`${topic}\n`);
    await enterByTabs(link('Publish'));
    await enterByTabs(button('Publish the event'));
    await expectText(page, 'Millrace has stored the event');
    expect(await page.title()).toBe(`${topic} · Millrace`);
  });

  it('finds everything from one search', async () => {
    const { millrace } = harness;
    const name = uniqueName('sought');
    await millrace.createTopic({}, name);
    const stream = await millrace.createStream(name);
    await millrace.must('PUT', `/v1/tenants/${name}`, { json: { name: HOSTILE } });
    await millrace.must('POST', '/v1/keys', { json: { id: name, scopes: ['publish'] } });
    const id = uniqueName('evt');
    const [event] = await publishAll(millrace, name, [{ id, type: 'order.paid', data: {} }]);
    const page = await harness.open('/nowhere');
    const group = (title: string) => page.getByRole('group', { name: title, exact: true });
    async function search(text: string) {
      await page.getByRole('dialog').waitFor({ state: 'detached' });
      await page.keyboard.press('Control+k');
      await focused(page.getByRole('textbox', { name: 'Search' })).fill(text);
    }
    async function enter(option: string) {
      await page.getByRole('option', { name: option }).waitFor();
      await page.keyboard.press('Enter');
    }
    await expectText(page, 'Page not found');
    await search(name);
    await expectText(group('Topics'), name);
    await expectText(group('Subscriptions'), stream);
    await expectText(group('Keys'), name);
    await expectHostileAsText(page);
    await expectGoodLooks(page, 'search');
    await page.keyboard.press('Escape');
    await search(id);
    await page.getByRole('option', { name: 'order.paid' }).click();
    await page.waitForURL(`**/topics/${name}/events/${event!.partition}/${event!.offset}`);
    await search(event!.messageId);
    await expectText(group('Events'), `in ${name}`);
    await enter('Search all events for');
    await expectText(page, 'Found 1 event');
  });

  it('folds its navigation on a phone', async () => {
    const page = await harness.open('/nowhere');
    await page.setViewportSize({ width: 375, height: 740 });
    const navigation = page.getByRole('navigation', { name: 'Main' });
    await page.getByRole('button', { name: 'Navigation' }).click();
    await navigation.getByRole('link', { name: 'Keys' }).click();
    await expectText(page.getByRole('heading', { level: 1 }), 'Keys');
    await navigation.waitFor({ state: 'hidden' });
  });

  it('explains an unknown address, and remembers the theme', async () => {
    const page = await harness.open('/nowhere');
    await expectText(page, 'The console has no page at this address.');
    await expectGoodLooks(page, 'unknown-page');
    await page.getByRole('button', { name: 'Use the dark theme' }).click();
    await page.reload();
    await page.locator('html[data-theme=dark]').waitFor();
  });

  it('loads its plots in a browser with the POSIX locale', async () => {
    const script = "Object.defineProperty(navigator, 'language', { value: 'en-US@posix' })";
    const page = await harness.open('/', { prepare: (blank) => blank.addInitScript(script) });
    await expectText(page.getByRole('heading', { level: 1 }), 'Overview');
  });

  it('keeps the page when its plots cannot be drawn', async () => {
    await harness.millrace.createTopic();
    const script = "window.ResizeObserver = function () { throw new Error('planted'); }";
    const page = await harness.open('/', {
      allowErrors: /planted/,
      prepare: (blank) => blank.addInitScript(script),
    });
    await expectText(page, 'Could not draw the plots.');
    await page.getByRole('button', { name: 'Show as table' }).click();
    await page.getByText('Could not draw the plots.').waitFor({ state: 'detached' });
    await expectText(page, 'Busiest topics');
  });

  it('shows a failed refresh without scrolling', async () => {
    const page = await harness.open('/cluster', { allowErrors: /503/ });
    const screen = { width: 390, height: 700 };
    await page.setViewportSize(screen);
    await expectText(page, 'Brokers up');
    await page.route('**/v1/cluster', (route) => route.fulfill({ status: 503 }));
    const { y, height } = (await page.getByRole('alert').boundingBox())!;
    expect(y + height).toBeLessThanOrEqual(screen.height);
  });

  it('is tested by checks that detect faults', async () => {
    const page = await harness.open('/nowhere');
    await expectText(page, 'Page not found');
    await page.evaluate(`{
      const add = (tag) => document.querySelector('main').appendChild(document.createElement(tag));
      add('button').style.minWidth = '600px';
      add('style').textContent = 'a { color: red }';
      setTimeout(() => { throw new Error('planted'); });
    }`);
    await expect(expectGoodLooks(page, 'planted')).rejects.toThrow(/button-name.*too wide/s);
    await page.goto(new URL('/livez', harness.url('/').replace('127.0.0.1', 'localhost')).href);
    await expect(page.evaluate(`fetch('${harness.url('/')}')`)).rejects.toThrow('Failed to fetch');
    const faults = (await harness.closePages()).join('\n');
    for (const fault of ['Content Security Policy', 'planted', 'Request to http://localhost'])
      expect(faults).toContain(fault);
  });
});
