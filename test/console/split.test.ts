import { startGateway, type Gateway } from '#platform/gateway/gateway.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import {
  expectGoodLooks,
  expectText,
  githubEvents,
  publishAll,
  useConsole,
} from './support/index.js';

const harness = useConsole(() => startInstallation('split', { onlyApart: 'catalog' }));

describe('The console with a module in another process', () => {
  let installation: StartedInstallation;
  let gateway: Gateway;

  beforeAll(async () => {
    installation = harness.installation!;
    gateway = await startGateway(installation.upstreams);
  });
  afterAll(() => gateway.stop());

  it('reports a stopped module only in its part of a page', async () => {
    const { millrace } = harness;
    const topic = await millrace.createTopic({ partitions: 1 });
    const allowErrors = new RegExp(`status of 503.*/v1/topics/${topic}$`);
    const page = await harness.open(`/topics/${topic}`, { origin: gateway.url, allowErrors });
    await publishAll(millrace, topic, githubEvents('push').slice(0, 1));
    await page.getByRole('link', { name: 'push' }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);

    await installation.stopModule('catalog');
    await page.reload();
    await expectText(page.getByRole('alert'), 'The module "catalog" does not respond.');
    await page.getByRole('link', { name: 'push' }).waitFor();
    await publishAll(millrace, topic, githubEvents('issues.opened').slice(0, 1));
    await page.getByRole('link', { name: 'issues.opened' }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(1);
    await expectGoodLooks(page, 'module-away');
  });
});
