import { jest } from '@jest/globals';

import {
  subscriptionKinds,
  type SubscriptionState,
} from '#kafka/contracts/subscriptions.contracts.js';
import { OpenWaits } from '#modules/activity/use-cases/fate/open-waits.js';
import { InspectSubscriptions } from '#shared/subscriptions/use-cases/inspect-subscriptions.js';
import { StatusWaiter } from '#shared/subscriptions/waits/status-waiter.js';
import { consumers } from '../../e2e/support/consumers.js';
import { publishLabels } from '../../e2e/support/webhooks.js';
import { eventually } from '../../support/eventually.js';
import { ModuleApp, startModules, testBed } from '../../support/module-app.js';

const SUCCESS = { queue: 'delivered', webhook: 'delivered', stream: 'committed', batch: 'written' };
let app: ModuleApp;

beforeAll(async () => {
  const bed = await testBed();
  const local = { allowCidrs: ['127.0.0.0/8'] };
  const settings = { files: local, webhooks: local };
  const kinds = ['streams', 'queues', 'webhooks', 'batches'] as const;
  app = new ModuleApp(
    await startModules(bed, ['catalog', 'ingest', 'subscriptions', 'activity', ...kinds], settings),
    bed,
  );
});
afterEach(() => void jest.restoreAllMocks());
afterAll(async () => {
  await app.stop();
  await app.bed.database.drop();
});

it.each(subscriptionKinds)('a %s wakes a wait without the slow check', async (kind) => {
  jest.spyOn(StatusWaiter.prototype as unknown as { check(): void }, 'check').mockReturnValue();
  const reads = jest.spyOn(InspectSubscriptions.prototype, 'statusesAt');
  const { client } = app;
  const topic = await client.createTopic({ partitions: 1 });
  let subscription!: SubscriptionState;
  const consumer = await consumers[kind](client, async (settings) => {
    const json = { id: kind, topic, kind, ...settings };
    return (subscription = await client.must('POST', '/v1/subscriptions', { json }));
  });
  const { id: topicId } = (await app.log.admin.describeTopic(topic))!;
  const states: string[] = [];
  const position = { topic, topicId, partition: 0, offset: 0 };
  const waiter = app.app.get(OpenWaits)['waiter'];
  const stop = waiter.wait(subscription, position, 'end', ({ state }) => states.push(state));
  await eventually(() => reads.mock.results[0]?.value, Boolean);
  await publishLabels(client, topic, 'k1');
  await eventually(
    () => consumer.step?.(),
    () => states.length > 0,
  );
  expect(states).toEqual([SUCCESS[kind]]);
  stop();
  await client.must('DELETE', `/v1/subscriptions/${kind}`);
  await consumer.close();
});
