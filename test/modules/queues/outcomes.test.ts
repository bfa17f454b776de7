import { HealthStore } from '#kits/subscriptions/persistence/health.store.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { testBed } from '../../support/module-app.js';
import { QueuesApp } from './queues-app.js';

describe('a queue whose topic is deleted', () => {
  let app: QueuesApp;
  beforeAll(async () => void (app = await QueuesApp.start(await testBed())));
  afterAll(() => app.stop());

  it('publishes its last outcomes and gaps, although it has no owner', async () => {
    const [{ name: topic }, outcomeTopic] = [await app.createTopic(), uniqueName('topic')];
    const queue = await app.createQueue(topic, { outcomeTopic });
    await app.publish(queue, 'a');
    await app.settle(queue, 'ack', await app.receive(queue, 1));
    await app.counts(queue, { unsentOutcomes: 1 });
    app.know({ ...queue, status: 'broken' });
    await eventually(
      async () => app.owns(queue),
      (owns) => !owns,
    );
    const gap = { reason: 'deleted', topicId: queue.kafkaTopicId, from: 1, to: 5 } as const;
    await app.app
      .get(HealthStore, { strict: false })
      .recordUnread([{ subscriptionUid: queue.uid, topic, partition: 0, gap }]);

    await app.createTopic({ name: outcomeTopic, openToTenants: false, partitions: 1 });
    const stored = async () => (await app.log.admin.offsets(outcomeTopic, 'latest')).get(0)!;
    expect(await eventually(stored, (count) => count >= 2)).toBe(2);
  });
});
