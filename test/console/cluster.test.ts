import { uniqueName } from '../support/client.js';
import { createKafkaTopic } from '../support/create-kafka-topic.js';
import { foreignKafka } from '../support/kafka-groups.js';
import { choose, expectGoodLooks, expectText, useConsole } from './support/index.js';
import { press } from './support/subscription-page.js';

const harness = useConsole();

// The page Cluster with one broker. test/kafka shows it with three, of which one is stopped.
describe('the page Cluster', () => {
  let topic: string;

  beforeAll(async () => {
    topic = await harness.millrace.createTopic(
      { partitions: 1 },
      `com.acme.prod.eu-west-1.checkout.${uniqueName('order-placed')}.v1`,
    );
  });

  it('leads from the brokers and the quorum to the partitions of a topic', async () => {
    const page = await harness.open('/cluster');
    await expectText(page, '1 of 1');
    await expectText(page.getByRole('table', { name: 'Quorum' }), 'leader');
    await expectGoodLooks(page, 'cluster');
    await page.getByRole('navigation', { name: 'Cluster' }).getByText('Topics').click();
    await page.getByLabel('Topic name').fill(topic);
    await expectText(page, /^1 in all/);
    await expectGoodLooks(page, 'cluster-topics');
    await page.setViewportSize({ width: 1200, height: 720 });
    await page.waitForFunction(
      `[...document.querySelectorAll('.table, .wide')].every((box) => box.scrollWidth <= box.clientWidth + 1)`,
    );
    await page.getByRole('link', { name: topic }).click();
    await expectText(page.getByRole('table', { name: 'Partitions' }), 'healthy');
    await choose(page, 'State', 'Offline');
    await page.waitForURL(/state=offline/);
    await page.reload();
    await expectText(page, 'No partition matches.');
  });

  it("offers Kafka's other topics in the list, in the cluster and on their pages", async () => {
    const q = uniqueName('legacy');
    const [listed, named] = [`${q}.invoices`, `${q}.orders`];
    const admin = foreignKafka(harness.millrace.installation.kafka.brokers).admin();
    await admin.connect();
    for (const each of [listed, named])
      await createKafkaTopic(admin, { topic: each, numPartitions: 3 });
    await admin.disconnect();
    const page = await harness.open(`/topics?q=${q}`, { allowErrors: /status of 404/ });
    await expectText(page.getByRole('table', { name: 'Other topics in Kafka' }), named);
    await expectGoodLooks(page, 'topics-adoptable');
    await press(page, `Adopt ${listed}`);
    await expectGoodLooks(page, 'topic-adopt');
    await press(page, 'Adopt the topic');
    await expectText(page, '3 partitions');
    await page.goto(page.url().replace(/\/topics\/.*/, `/cluster/topics?q=${named}`));
    const offer = page.getByRole('link', { name: `Adopt ${named}` });
    await offer.waitFor();
    await expectGoodLooks(page, 'cluster-adoptable');
    await offer.click();
    await expectText(page, 'Kafka has this topic, but the catalog does not.');
    await expectGoodLooks(page, 'topic-adoptable');
    await press(page, `Adopt ${named}`);
    await press(page, 'Adopt the topic');
    await expectText(page, '3 partitions');
  });

  it("explains itself to a tenant's key, and asks nothing", async () => {
    const key = await harness.millrace.createKey({ scopes: ['manage', 'consume'], tenant: 'ada' });
    const page = await harness.open('/cluster/topics', { key });
    await expectText(page, 'Only a key with the scope admin can see the cluster');
    expect(await page.getByRole('table').count()).toBe(0);
  });
});
