import { uniqueName } from '../../support/client.js';
import { startCommand } from '../../support/command-line.js';
import { foreignKafka, stuckConsumer } from '../../support/kafka-groups.js';
import { untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

// test/modules/activity/groups.test.ts has the alarms.
describe("another program's consumer group", () => {
  it('shows on the command line: in the list, beside an event, in a timeline and on the map', async () => {
    // Outside the installation's prefix, but within its permissions.
    const group = uniqueName('millrace.shipping/ü');
    const topic = await millrace().createTopic({ partitions: 1 });
    const { messageId } = await millrace().publish(topic, 1);
    await millrace().publish(topic, 2);
    const kafka = foreignKafka(millrace().installation.kafka.brokers);
    const consumer = await stuckConsumer(kafka, group, topic, [1]);
    const { installation } = millrace();
    const { origin } = new URL(installation.url('GET', '/v1/activity/groups'));
    const env = { MILLRACE_URL: origin, MILLRACE_API_KEY: installation.adminKey };
    const run = async (...args: string[]) => (await startCommand(args, { env }).ended).stdout;
    try {
      await untilPasses(async () =>
        expect(await run('groups', 'list', '--topic', topic)).toMatch(/healthy +1 +1 +\d+ +steady/),
      );
      expect(await run('groups', 'event', topic, '0', '1')).toContain('has not committed it yet');
      expect(await run('timeline', messageId)).toContain(`group ${group} has committed past it`);
      expect(await run('map')).toContain(`group: ${group.replace('/', '#47;')}`);
      await run('groups', 'mute', group);
      expect(await run('groups', 'list', '--topic', topic)).toContain('healthy (muted)');
    } finally {
      await consumer.disconnect();
    }
  });
});
