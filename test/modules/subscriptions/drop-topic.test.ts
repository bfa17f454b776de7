import { jest } from '@jest/globals';

import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { TaskRunner } from '#lib/async/task-runner.js';
import { DeletedTopics } from '#modules/subscriptions/persistence/deleted-topics.js';
import { SubscriptionStore } from '#modules/subscriptions/persistence/subscription.store.js';
import { DropTopic } from '#modules/subscriptions/use-cases/drop-topic.js';
import { SubscriptionsApp } from './subscriptions-app.js';

let app: SubscriptionsApp;

beforeAll(async () => void (app = await SubscriptionsApp.start()));
afterAll(() => app.stop());

it('drops a deleted topic in steps, subscribers first, and continues after a failure', async () => {
  const [kept, deleted] = [await app.createTopic(), await app.createTopic()];
  const put = (id: string, ...topics: string[]) =>
    app.client.must('PUT', `/v1/subscriptions/${id}`, {
      json: { topics, kind: 'webhook', webhook: { url: 'https://93.184.216.34/' } },
    });
  for (let round = 0; round < 10; round += 1) {
    const ids = Array.from({ length: 21 }, (_, at) => `former-${round}-${at}`);
    await Promise.all(ids.map((id) => put(id, kept.name, deleted.name)));
    await Promise.all(ids.map((id) => put(id, kept.name)));
  }
  await put('late', deleted.name);
  const [store, dropTopic] = [app.app.get(SubscriptionStore), app.app.get(DropTopic)];
  const unitOfWork = app.app.get<UnitOfWork>(unitOfWorkOf('subscriptions'));
  const deletedTopics = app.app.get(DeletedTopics);
  const { signal } = new AbortController();
  await app.app.get(TaskRunner).stop();

  await unitOfWork.run((tx) => dropTopic.begin(tx, deleted.uid));
  expect(await store.findById('late')).toMatchObject({ status: 'broken' });
  expect(await store.uidsByTopic(deleted.uid)).toHaveLength(112);

  jest.spyOn(deletedTopics, 'finish').mockRejectedValueOnce(new Error('The last step fails.'));
  await expect(dropTopic.finish(signal)).rejects.toThrow('last step');
  expect(await store.uidsByTopic(deleted.uid)).toHaveLength(13);

  await Promise.all([dropTopic.finish(signal), dropTopic.finish(signal)]);
  expect(await store.uidsByTopic(deleted.uid)).toHaveLength(1);
  expect(await deletedTopics.unfinished()).toEqual([]);
  for await (const each of store.all())
    if (each.id !== 'late') expect(each).toMatchObject({ status: 'active', version: 3 });
});
