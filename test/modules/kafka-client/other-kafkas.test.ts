import { startBroker } from '../../../packages/broker/src/start-broker.js';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { tryKafka } from '../../../src/platform/kafka-trial.js';
import { eventually } from '../../support/eventually.js';
import { REDPANDA, startVersionProxy } from '../../support/version-proxy.mjs';
import { freshTopic, readAll, record, testKafka, valuesOf } from './support/log-harness.js';

const [JOIN_GROUP, DELETE_TOPICS] = [11, 20];
const started: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const stop of started.splice(0).toReversed()) await stop();
});

function logAt(address: string): KafkaEventLog {
  const log = new KafkaEventLog({ brokers: [address], ssl: false });
  started.push(() => log.close());
  return log;
}

async function offering(changes: typeof REDPANDA = {}) {
  const { address, stop } = await startVersionProxy(testKafka(), { ...REDPANDA, ...changes });
  started.push(stop);
  const doctor = () => tryKafka({ KAFKA_BROKERS: address, MILLRACE_KAFKA_PREFIX: 'trial.' });
  return { log: logAt(address), doctor };
}

describe('a Kafka with other versions of its requests', () => {
  it("stores and finds records with Redpanda's", async () => {
    const { log, doctor } = await offering();
    const topic = freshTopic('versions');
    await log.admin.createTopic({ name: topic, partitions: 1 });
    expect(await log.publisher.publish(topic, [record('a')])).toMatchObject([{ offset: 0 }]);
    expect([...(await log.admin.offsets(topic, 'latest'))]).toEqual([[0, 1]]);
    expect(valuesOf(await readAll(log, { topic, partition: 0 }))).toEqual(['a']);
    expect((await doctor()).filter(({ ok }) => !ok)).toEqual([]);
  });

  it.each([
    [[0, 5], '0 to 5'],
    [[7, 9], '7 to 9'],
  ] as const)('is refused by name if JoinGroup has %j', async (versions, text) => {
    const { log, doctor } = await offering({ [JOIN_GROUP]: versions });
    const missing = `JoinGroup 6 (it has ${text})`;
    await expect(log.admin.listTopics()).rejects.toThrow(missing);
    expect(await doctor()).toEqual([
      { name: 'kafka', ok: false, detail: expect.stringContaining(missing) },
    ]);
  });

  it('loses only the feature whose request it lacks, and doctor warns of that', async () => {
    const { log, doctor } = await offering({ [DELETE_TOPICS]: [0, 4] });
    const topic = freshTopic('versions');
    await log.admin.createTopic({ name: topic, partitions: 1 });
    const detail = expect.stringContaining('DeleteTopics 6 (it has 1 to 4)');
    await expect(log.admin.deleteTopic(topic)).rejects.toMatchObject({
      code: 'LOG.REQUEST_INVALID',
      message: detail,
    });
    expect(await doctor()).toContainEqual({ name: 'versions', ok: true, detail });
  });
});

it('joins a group on a broker that wants longer sessions', async () => {
  const broker = await startBroker({ groups: { minSessionTimeoutMs: 25_000 } });
  started.push(() => broker.stop());
  const log = logAt(`127.0.0.1:${broker.port}`);
  await log.admin.createTopic({ name: 'orders', partitions: 1 });
  const assigned: unknown[] = [];
  const listener = {
    onAssigned: (partitions: readonly unknown[]) => void assigned.push(...partitions),
    onRevoked: async () => {},
    onLost: () => {},
  };
  const group = log.joinGroup({ groupId: 'billing', topics: ['orders'], listener });
  await eventually(() => assigned.length > 0 || group.error, Boolean);
  expect(assigned).toEqual([{ topic: 'orders', partition: 0 }]);
});
