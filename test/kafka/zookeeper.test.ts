import { expectGoodLooks, expectText, useConsole } from '../console/support/index.js';
import { checkDelivery } from '../crash/checker/check-delivery.js';
import { Audience, characters } from '../crash/support/audience.js';
import { Load } from '../crash/support/load.js';
import { LiveReader } from '../crash/support/read-all.js';
import { startCommand } from '../support/command-line.js';
import { eventually } from '../support/eventually.js';
import { foreignKafka } from '../support/kafka-groups.js';
import { untilMatches, untilPasses } from '../support/until-passes.js';
import { ZooKeeperCluster } from './zookeeper-cluster.mjs';

const VERSION = process.env['MILLRACE_TEST_ZOOKEEPER_KAFKA'] ?? '3.9.1';
const LIMIT_MS = 600_000;

describe(`Three brokers of Apache Kafka ${VERSION} with ZooKeeper`, () => {
  const cluster = new ZooKeeperCluster();

  /** According to another client, once all brokers run. */
  function findController(): Promise<number> {
    const admin = foreignKafka(cluster.addresses).admin();
    return untilPasses(async () => {
      await admin.connect();
      const { brokers, controller } = await admin.describeCluster();
      if (brokers.length < 3 || !controller) throw new Error('Kafka is still starting.');
      return controller;
    }).finally(() => admin.disconnect());
  }

  beforeAll(async () => {
    await cluster.start(VERSION, 3);
    // Millrace gets only the address of the broker after the controller.
    const address = cluster.addresses[(await findController()) % 3];
    process.env['MILLRACE_TEST_KAFKA'] = address;
    process.env['MILLRACE_TEST_KAFKA_BROKERS'] = address;
  }, LIMIT_MS);

  afterAll(() => cluster.stop());

  describe('with Millrace', () => {
    const harness = useConsole();
    const view = () => harness.millrace.must('GET', '/v1/cluster');
    const put = (path: string, json: object) =>
      harness.millrace.must('PUT', `/v1/${path}`, { json });
    const target = () => {
      const { installation } = harness.millrace;
      return { url: installation.url('GET', ''), adminKey: installation.adminKey };
    };

    async function changeTopic(name: string): Promise<void> {
      await put(`topics/${name}`, { partitions: 1, replicationFactor: 2 });
      const change = { partitions: 2, retentionSeconds: 7_200 };
      expect(await put(`topics/${name}`, { ...change, allowReorder: true })).toMatchObject(change);
      await harness.millrace.must('DELETE', `/v1/topics/${name}?data=delete`);
      await untilMatches(() => harness.millrace.must('GET', `/v1/cluster/topics?q=${name}`), {
        total: 0,
      });
    }

    it('shows the controller in REST, the command line and the console', async () => {
      const controller = await findController();
      const omissions = expect.not.arrayContaining([expect.objectContaining({ part: 'quorum' })]);
      await untilMatches(view, { metadataStore: 'zookeeper', controller, quorum: null, omissions });
      const env = { MILLRACE_URL: target().url, MILLRACE_API_KEY: target().adminKey };
      const { stdout } = await startCommand('cluster', { env }).ended;
      expect(stdout).toMatch(new RegExp(`kept by ZooKeeper\ncontroller +${controller}\n`));
      const page = await harness.open('/cluster');
      await expectText(page, `Broker ${controller} is the controller.`);
      await expectGoodLooks(page, 'zookeeper');
    });

    it(
      'loses and reorders no event when the controller dies, and follows the next one',
      async () => {
        await changeTopic('earlier');
        await put('topics/orders', { partitions: 6 });
        await put('subscriptions/live', { topic: 'orders', kind: 'stream', start: 'earliest' });
        const audience = await Audience.invite(target(), 'orders', [
          characters.ordered,
          characters.failing,
        ]);
        const reader = new LiveReader(target(), 'live');
        const load = new Load(target(), { topic: 'orders', keys: 12, pauseMs: 200 });
        const moreEvents = (from = load.count) =>
          eventually(() => load.count > from + 200, Boolean, 120);
        try {
          await moreEvents();
          const killed = await findController();
          const disturbance = await audience.during(async () => {
            await cluster.kill(killed);
            await untilPasses(async () =>
              expect([killed, null]).not.toContain((await view()).controller),
            );
            await untilMatches(view, { partitions: { offline: 0, healthy: 0 } });
            await moreEvents();
            await changeTopic('later');
            await cluster.startNode(killed);
            await untilMatches(view, { partitions: { underReplicated: 0 } });
            await moreEvents();
          });
          const acknowledged = await load.stop();
          expect(checkDelivery(acknowledged, await reader.readUntil(acknowledged)).faults).toEqual(
            [],
          );
          await audience.drain(120);
          expect((await audience.check(acknowledged, [disturbance])).faults).toEqual([]);
        } finally {
          void load.stop();
          await audience.leave();
        }
      },
      LIMIT_MS,
    );
  });
});
