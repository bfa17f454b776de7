import { jest } from '@jest/globals';

import { topicsState, type TopicView } from '#kafka/contracts/catalog.contracts.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import type { LogRecord } from '#model/log/log-record.js';
import { topicStateOf } from '#modules/catalog/domain/topic.js';
import { TopicStore } from '#modules/catalog/persistence/topic.store.js';
import { SchemaStarts } from '#modules/catalog/provisioning/schema-starts.js';
import { NoteSampledAttributes } from '#modules/catalog/use-cases/note-sampled-attributes.js';
import { uniqueName } from '../../support/client.js';
import { produce } from '../../support/produce.js';
import { CatalogApp } from './catalog-app.js';

let catalog: CatalogApp;

beforeAll(async () => {
  catalog = await CatalogApp.start();
});
afterAll(() => catalog.stop());

const get = <Provider>(token: new (...values: never[]) => Provider): Provider =>
  catalog.app.get(token, { strict: false });

/** A topic that enforces schemas, with one record. */
async function newTopic(settings: object = {}) {
  const name = uniqueName('t');
  const path = `/v1/topics/${name}`;
  const json = { partitions: 1, enforceSchemas: true, ...settings };
  const { uid } = await catalog.client.must<TopicView>('PUT', path, { json });
  await produce([catalog.bed.broker], name, [{ value: '1' }]);
  const etag = async () => (await catalog.client.call('GET', path)).headers.get('etag');
  const startsAt = (offset: number) =>
    catalog.topicKnown(uid, (state) => state?.schemasSince?.enforce?.offsets[0] === offset);
  return { uid, name, path, etag, startsAt };
}

it("judges none of the records of an earlier release's topic, also if another topic fails", async () => {
  const [failing, other] = [await newTopic(), await newTopic()];
  const starts = get(SchemaStarts);
  const end = starts.end.bind(starts);
  const spy = jest
    .spyOn(starts, 'end')
    .mockImplementation((name) =>
      name === failing.name ? Promise.reject(new Error('No.')) : end(name),
    );
  const store = get(TopicStore);
  await catalog.app.get<UnitOfWork>(unitOfWorkOf('catalog'), { strict: false }).run(async (tx) => {
    for (const { uid } of [failing, other]) {
      const topic = (await store.lock(tx.manager, uid))!;
      const earlier = { ...topic, schemasSince: null, version: topic.version + 1 };
      await store.update(tx.manager, earlier);
      tx.publishState(topicsState, uid, earlier.version, topicStateOf(earlier));
    }
  });
  await other.startsAt(1);
  await expect(starts.startOlder()).rejects.toThrow(`${failing.name}: No.`);
  spy.mockRestore();
  await failing.startsAt(1);
});

it("notes a schema's deletion for its type alone, and keeps the topic's ETag", async () => {
  const { uid, path, etag } = await newTopic();
  await catalog.client.must('PUT', `${path}/schemas/a`, { json: { schema: { type: 'object' } } });
  const before = await etag();
  await catalog.client.must('DELETE', `${path}/schemas/a`);
  expect(await etag()).toBe(before);
  await catalog.client.must('PUT', path, { json: { requireSchemas: true } });
  await catalog.topicKnown(uid, (state) => state?.requireSchemas === true);
  const { enforce, deleted } = catalog.topics.get(uid)!.schemasSince!;
  expect(enforce!.offsets).toEqual({});
  expect(deleted).toMatchObject([{ type: 'a', end: { offsets: { 0: 1 } } }]);
});

it('judges no record that has lost its type', async () => {
  const { uid, path, startsAt } = await newTopic({ typeFrom: { header: 'a' } });
  await catalog.client.must('PUT', path, { json: { typeFrom: { header: 'b' } } });
  await startsAt(1);
  expect(catalog.topics.get(uid)!.schemasSince!.check!.offsets).toEqual({ 0: 1 });
});

it('keeps its note on a topic of CloudEvents with occasional plain records', async () => {
  const { uid, name } = await newTopic();
  const note = async (...headers: LogRecord['headers']) => {
    const state = topicStateOf((await get(TopicStore).find(name))!);
    const record = { topic: name, topicId: uid, partition: 0, leaderEpoch: 0, offset: 0 };
    const sample = [{ ...record, timestamp: 0, key: null, value: null, headers }];
    await get(NoteSampledAttributes).execute(state, sample as LogRecord[], true);
    return (await get(TopicStore).find(name))!.sampledAttributes;
  };
  const typed = { name: 'ce_type', value: Buffer.from('paid') };
  expect(await note()).toEqual({ tenant: false, type: false });
  for (const headers of [[typed], [], [typed]])
    expect(await note(...headers)).toEqual({ tenant: false, type: true });
});
