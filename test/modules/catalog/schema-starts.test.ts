import { topicsState, type TopicView } from '#kafka/contracts/catalog.contracts.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { topicStateOf } from '#modules/catalog/domain/topic.js';
import { TopicStore } from '#modules/catalog/persistence/topic.store.js';
import { uniqueName } from '../../support/client.js';
import { produce } from '../../support/produce.js';
import { CatalogApp } from './catalog-app.js';

let catalog: CatalogApp;

beforeAll(async () => {
  catalog = await CatalogApp.start();
});
afterAll(() => catalog.stop());

it("judges none of the records that an earlier release's topic has, nor those before a schema's deletion", async () => {
  const name = uniqueName('t');
  const path = `/v1/topics/${name}`;
  const json = { partitions: 1, enforceSchemas: true };
  const { uid } = await catalog.client.must<TopicView>('PUT', path, { json });
  await catalog.client.must('PUT', `${path}/schemas/a`, { json: { schema: { type: 'object' } } });
  const write = () => produce([catalog.bed.broker], name, [{ value: '1' }]);
  const startsAt = (offset: number) =>
    catalog.topicKnown(uid, (state) => state?.schemasSince?.enforce?.offsets[0] === offset);
  await write();

  const store = catalog.app.get(TopicStore, { strict: false });
  await catalog.app.get<UnitOfWork>(unitOfWorkOf('catalog'), { strict: false }).run(async (tx) => {
    const topic = (await store.lock(tx.manager, uid))!;
    const earlier = { ...topic, schemasSince: null, version: topic.version + 1 };
    await store.update(tx.manager, earlier);
    tx.publishState(topicsState, uid, earlier.version, topicStateOf(earlier));
  });
  await startsAt(1);

  await write();
  await catalog.client.must('DELETE', `${path}/schemas/a`);
  await startsAt(2);
  expect(catalog.topics.get(uid)!.schemasSince!.check!.offsets).toEqual({ 0: 2 });
});
