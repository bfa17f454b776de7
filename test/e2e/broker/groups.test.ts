import { uniqueName } from '../../support/client.js';
import { startCommand } from '../../support/command-line.js';
import { foreignKafka, stuckConsumer } from '../../support/kafka-groups.js';
import { untilMatches, untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

// test/modules/activity/groups.slow.test.ts has the alarms.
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
      expect(await run('groups', 'show', group)).toMatch(
        new RegExp(`${topic} +0 +1 +2 +1 +billing-`),
      );
      await run('groups', 'mute', group);
      expect(await run('groups', 'list', '--topic', topic)).toContain('healthy (muted)');
    } finally {
      await consumer.disconnect();
    }
  });

  it("shows an admin its members and its lag in each partition, and Millrace's own groups", async () => {
    const group = uniqueName('millrace.another program/ü');
    const topic = await millrace().createTopic({ partitions: 3 });
    // This key belongs to partition 1.
    for (const order of [1, 2, 3]) await millrace().publish(topic, order, { key: 'a' });
    const { brokers, prefix } = millrace().installation.kafka;
    const consumer = await stuckConsumer(foreignKafka(brokers), group, topic, [0, 1]);
    const get = (path: string) => millrace().must('GET', `/v1/activity/groups${path}`);
    const path = `/${encodeURIComponent(group)}`;
    try {
      await untilMatches(() => get(path), {
        owner: 'other',
        lag: 2,
        isLagComplete: true,
        kafka: { state: 'Stable', members: [{ clientId: 'billing', partitionCount: 3 }] },
      });
      await untilMatches(() => get(`${path}/partitions?sort=lag&order=desc`), {
        data: [
          { partition: 1, committedOffset: 1, endOffset: 3, lag: 2, members: [expect.any(String)] },
          { partition: 0, lag: 0 },
          { partition: 2, committedOffset: null, lag: null },
        ],
      });
    } finally {
      await consumer.disconnect();
    }
    await untilMatches(() => get(`/${prefix}ingest`), { owner: 'millrace', members: 1 });
    await untilPasses(() => expect(get('/nobody')).rejects.toThrow('GROUPS.NOT_FOUND'));
  });
});
