import { expectText, githubEvents, publishAll, tellInBrowser } from './support/index.js';

describe('The console', () => {
  tellInBrowser([
    (world) => {
      it('leads from the start page to an event', async () => {
        const topic = await world.millrace.createTopic({ partitions: 1 });
        const [event] = await publishAll(world.millrace, topic, githubEvents('push').slice(0, 1));
        const page = await world.open('/');
        await page.getByRole('navigation', { name: 'Main' }).getByText('Topics').click();
        await page.getByRole('heading', { name: 'Topics', level: 1 }).waitFor();
        await page.getByRole('link', { name: topic }).click();
        await page.getByRole('link', { name: 'push' }).click();
        await expectText(page, event!.messageId);
      });
    },
  ]);
});
