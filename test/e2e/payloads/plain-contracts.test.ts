import type { Page } from '#lib/collections/paging.js';
import type { SchemaFaultReport } from '#modules/ingest/use-cases/list-schema-faults.js';
import { produce } from '../../support/produce.js';
import { Receiver } from '../../support/receiver.js';
import { untilPasses } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();
const BAD = { cents: '12 EUR' };
const mismatch = { code: 'INGEST.SCHEMA_MISMATCH', message: expect.stringContaining('/cents') };

const put = (topic: string, json: object) =>
  millrace().must('PUT', `/v1/topics/${topic}`, { json });
const putSchema = (topic: string, type: string) =>
  millrace().must('PUT', `/v1/topics/${topic}/schemas/${topic}`, {
    json: { schema: { type: 'object', properties: { cents: { type } } } },
  });
const write = (topic: string, ...values: (object | null)[]) =>
  produce(
    millrace().installation.kafka.brokers,
    topic,
    values.map((value) => ({ key: 'k', value: value && JSON.stringify(value) })),
  );
const report = (topic: string) =>
  millrace().must<SchemaFaultReport>('GET', `/v1/topics/${topic}/schema-faults`);
const letters = async (id: string) =>
  (await millrace().must<Page<object>>('GET', `/v1/subscriptions/${id}/dead-letters`)).data;

async function newTopic(settings: object) {
  const topic = await millrace().createTopic({ partitions: 1, ...settings });
  await putSchema(topic, 'integer');
  return topic;
}

describe("a Kafka producer's record that breaks its schema", () => {
  it.concurrent('is counted with its field, and a published one only once', async () => {
    const topic = await newTopic({ checkSchemas: true });
    await millrace().publish(topic, BAD, { type: 'other' });
    await write(topic, { cents: 1 }, BAD, null);
    await untilPasses(async () =>
      expect(await report(topic)).toMatchObject({
        health: { state: 'faulty', isSample: false, message: expect.stringContaining('0:2') },
        faults: [
          { type: topic, count: 1, offset: 2, detail: mismatch.message },
          { type: 'other', count: 1 },
        ],
      }),
    );
    await write(topic, ...Array.from({ length: 1_001 }, () => BAD));
    await untilPasses(async () => expect((await report(topic)).health.isSample).toBe(true));
  });

  it.concurrent.each([undefined, { maxEvents: 10, maxSeconds: 1 }])(
    'is a dead letter of a webhook with the batch %j, until somebody retries it',
    async (batch) => {
      const topic = await newTopic({ enforceSchemas: true });
      const receiver = await Receiver.listen();
      const id = await millrace().createWebhook(topic, {
        url: receiver.url,
        ordering: batch ? 'none' : 'key',
        batch,
      });
      const sent = () => receiver.requests.map(({ body }) => String(body)).join();
      await write(topic, { cents: 1 }, BAD, { cents: 777 });
      await untilPasses(async () => expect(sent()).toContain('"cents":777'));
      await untilPasses(async () =>
        expect(await letters(id)).toMatchObject([{ offset: 1, error: mismatch }]),
      );
      expect(sent()).not.toContain('EUR');
      await millrace().must('POST', `/v1/subscriptions/${id}/retry`, { json: { state: 'dead' } });
      await untilPasses(async () => expect(sent()).toContain('12 EUR'));
      await receiver.close();
    },
  );

  it.concurrent('is judged for a queue by the rules of its time, and a tombstone passes', async () => {
    const topic = await newTopic({});
    await write(topic, BAD);
    await put(topic, { enforceSchemas: true });
    await write(topic, { cents: 1 }, BAD, null);
    await putSchema(topic, 'string');
    await write(topic, BAD, { cents: 1 });
    const from = (queue: object) => millrace().createQueue(topic, { start: 'earliest', queue });
    const offsets = async (id: string, count: number) =>
      (await new QueueWorker(millrace(), id).lease(count)).map(({ offset }) => offset);

    const id = await from({});
    expect(await offsets(id, 4)).toEqual([0, 1, 3, 4]);
    await untilPasses(async () => {
      expect(await letters(id)).toHaveLength(2);
      expect(await letters(id)).toMatchObject([{ error: mismatch }, { error: mismatch }]);
    });
    await millrace().must('POST', `/v1/subscriptions/${id}/retry`, { json: { state: 'dead' } });
    expect((await offsets(id, 2)).toSorted()).toEqual([2, 5]);
    expect(await offsets(await from({ enforceSchemas: false }), 6)).toHaveLength(6);
  });
});
