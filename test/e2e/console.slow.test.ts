import { expectText, githubEvents, publishAll, useConsole } from '../console/support/index.js';

const harness = useConsole();

const FIRST_PAGE_BYTES = 300_000;
const LOADED = `document.fonts.ready.then(() =>
  performance.getEntries().filter(({ name }) => name.includes('/console/'))
    .reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0))`;

describe('The console', () => {
  it('loads less than 300 kB for the overview, and leads from there to an event', async () => {
    const topic = await harness.millrace.createTopic({ partitions: 1 });
    const [event] = await publishAll(harness.millrace, topic, githubEvents('push').slice(0, 1));
    const page = await harness.open('/');
    await page.locator('canvas').first().waitFor();
    const bytes = await page.evaluate<number>(LOADED);
    expect(bytes).toBeGreaterThan(FIRST_PAGE_BYTES / 3);
    expect(bytes).toBeLessThan(FIRST_PAGE_BYTES);
    await page.getByRole('navigation', { name: 'Main' }).getByText('Topics').click();
    await page.getByRole('heading', { name: 'Topics', level: 1 }).waitFor();
    await page.getByRole('link', { name: topic }).click();
    await page.getByRole('link', { name: 'push' }).click();
    await expectText(page.getByRole('dialog'), event!.messageId);
  });
});
