import { tellInBrowser } from '../console/support/index.js';
import { foreignKafka } from '../support/kafka-groups.js';
import { untilPasses } from '../support/until-passes.js';
import { healthyStory } from './stories/healthy.js';
import { stoppedBrokerStory } from './stories/stopped-broker.js';
import { Stage } from './stories/stage.js';
import { ThreeNodes } from './three-nodes.mjs';

describe('An Apache Kafka of three brokers', () => {
  const nodes = new ThreeNodes();

  beforeAll(async () => {
    await nodes.start();
    process.env['MILLRACE_TEST_KAFKA'] = nodes.addresses[0];
    process.env['MILLRACE_TEST_KAFKA_BROKERS'] = nodes.addresses.join();
    const admin = foreignKafka(nodes.addresses).admin();
    const assertThree = async () => {
      await admin.connect();
      const { brokers } = await admin.describeCluster();
      if (brokers.length < 3) throw new Error(`Only ${brokers.length} brokers have started.`);
    };
    await untilPasses(assertThree, 300).finally(() => admin.disconnect());
  }, 600_000);

  afterAll(() => nodes.stop());

  describe('with Millrace', () => {
    tellInBrowser([
      (world) => healthyStory(new Stage(world, nodes)),
      (world) => stoppedBrokerStory(new Stage(world, nodes)),
    ]);
  });
});
