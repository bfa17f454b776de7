import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { jest } from '@jest/globals';
import { startBroker } from 'millrace-broker';
import { KafkaEventLog } from '#kafka/client/kafka-event-log.js';
import { LogRecordTooLarge, LogUnavailable } from '#kafka/client/log.errors.js';
import type { BrokerAddress } from '#kafka/client/network/broker-connection.js';
import type { ClusterOptions } from '#kafka/client/network/connection-options.js';
import { partitionFor } from '#kafka/client/publish/batcher.js';
import { OutboxProducer } from '#kafka/transport/outbox/outbox-producer.js';
import type { OutgoingMessage } from '#kafka/transport/outbox/outgoing-messages.js';
import { createKafkaTopic } from '../../support/create-kafka-topic.js';
import { eventually } from '../../support/eventually.js';
import { untilPasses } from '../../support/until-passes.js';
import { PlainKafka } from './support/plain-kafka.js';

const KAFKA = process.env['MILLRACE_TEST_KAFKA']!;
const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
);

const message = (topic: string, key: string, value: string | null = '1'): OutgoingMessage => ({
  topic,
  key,
  value,
  headers: {},
});

/** Stands before Kafka, knows the open connections, and can withhold Kafka's responses. */
async function startProxy(host: string) {
  const [kafkaHost = '', kafkaPort] = KAFKA.split(':');
  const state = { open: new Set<Socket>(), isFrozen: false, onWithheld: (): void => undefined };
  const server = createServer((client) => {
    const kafka = connect(Number(kafkaPort), kafkaHost);
    state.open.add(client);
    client.pipe(kafka);
    kafka.on('data', (chunk) => (state.isFrozen ? state.onWithheld() : client.write(chunk)));
    kafka.on('error', () => client.destroy());
    client.on('error', () => kafka.destroy()).on('close', () => state.open.delete(client));
  });
  await once(server.listen(0, host), 'listening');
  const address: BrokerAddress = { host, port: (server.address() as AddressInfo).port };
  return Object.assign(state, { address, server });
}

describe("the outbox's producer", () => {
  let plain: PlainKafka;
  const cleanUps: (() => unknown)[] = [];

  beforeAll(async () => void (plain = await new PlainKafka().connect()));
  afterAll(() => plain.close());
  afterEach(async () => {
    jest.restoreAllMocks();
    for (const cleanUp of cleanUps.splice(0).toReversed()) await cleanUp();
  });

  const producerOf = (seed: () => BrokerAddress, options: Partial<ClusterOptions> = {}) => {
    const producer = new OutboxProducer({ brokers: [], ssl: false, ...options }, seed);
    cleanUps.push(() => producer.close());
    return producer;
  };

  async function behindProxy(host = '127.0.0.1') {
    const proxy = await startProxy(host);
    cleanUps.push(() => proxy.server.close());
    const producer = producerOf(() => proxy.address, { reachedAt: () => proxy.address });
    const isClosed = () =>
      eventually(
        () => proxy.open.size,
        (size) => size === 0,
      );
    return { proxy, producer, isClosed };
  }

  async function newTopic(numPartitions = 1, maxBytes = 1_000_000): Promise<string> {
    const topic = `producer-${randomUUID()}`;
    const configEntries = [{ name: 'max.message.bytes', value: String(maxBytes) }];
    await createKafkaTopic(plain.admin, { topic, numPartitions, configEntries });
    return topic;
  }

  /** Repeats a send, as the relay does: a new topic's leader may not be ready. */
  const send = (producer: OutboxProducer, messages: readonly OutgoingMessage[]) =>
    untilPasses(() => producer.send(messages));

  /** The first copy of each key, in the order of the log. */
  async function stored(topic: string) {
    const records = await plain.read(topic, await plain.count(topic));
    return records.filter(({ key }, at) => records.findIndex((one) => one.key === key) === at);
  }

  it("writes exact bytes and tombstones, to the partitions of the log's client", async () => {
    const topic = await newTopic(3);
    const values = ['{ "key": 1,  "value": 2.0 }', '"text"', 'null', '', 'é😀', null];
    const messages = values.map((value, index) => ({
      ...message(topic, ['', '{"a":1}', '007', 'ü😀', 'tenant/topic', 'k'][index]!, value),
      headers: { 'millrace-version': '01', json: '{ "a": 1 }', empty: '' },
    }));
    await send((await behindProxy()).producer, messages);
    const expected = messages.map(({ key, value, headers }) => ({
      key,
      value: value ?? undefined,
      headers,
      partition: partitionFor(Buffer.from(key), 3),
    }));
    expect(await stored(topic)).toEqual(expect.arrayContaining(expected));
    expect(new Set(expected.map(({ partition }) => partition)).size).toBe(3);
  });

  it('splits a batch that is too large for its topic, and keeps the order', async () => {
    const topic = await newTopic(1, 2_000);
    const keys = [...'abcdefg'];
    const messages = keys.map((key) => message(topic, key, 'x'.repeat(800)));
    await send((await behindProxy()).producer, messages);
    expect((await stored(topic)).map(({ key }) => key)).toEqual(keys);
  });

  it('stops a topic at a record that is too large, names it, and writes the others', async () => {
    const [narrow, other] = await Promise.all([newTopic(1, 2_000), newTopic()]);
    const { producer, isClosed } = await behindProxy();
    await send(producer, [message(narrow, 'first'), message(other, 'first')]);
    const large = message(narrow, 'large', 'x'.repeat(3_000));
    const batch = [message(narrow, 'a'), large, message(narrow, 'b'), message(other, 'c')];
    await untilPasses(async () => {
      const failing = producer.send(batch);
      await expect(failing).rejects.toThrow(LogRecordTooLarge);
      await expect(failing).rejects.toThrow(narrow);
    });
    await isClosed();
    const keys = await Promise.all([narrow, other].map(stored));
    expect(keys.map((records) => records.map(({ key }) => key))).toEqual([
      ['first', 'a'],
      ['first', 'c'],
    ]);
  });

  it('creates no topic, and a deleted one does not spoil the others (kafkajs#1622)', async () => {
    const [deleted, other] = await Promise.all([newTopic(), newTopic()]);
    const { producer } = await behindProxy();
    await send(producer, [message(deleted, 'a')]);
    await plain.admin.deleteTopics({ topics: [deleted] });
    // Twice: only the second send asks for the topic's metadata on a new connection.
    for (let count = 0; count < 2; count += 1) {
      await untilPasses(() =>
        expect(producer.send([message(deleted, 'b')])).rejects.toThrow(LogUnavailable),
      );
    }
    await send(producer, [message(other, 'c')]);
    expect(await plain.admin.listTopics()).not.toContain(deleted);
  });

  it('disconnects when it is idle, and connects again', async () => {
    const topic = await newTopic();
    const { producer, isClosed } = await behindProxy();
    await send(producer, [message(topic, 'a')]);
    await isClosed();
    await send(producer, [message(topic, 'b')]);
    expect((await stored(topic)).map(({ key }) => key)).toEqual(['a', 'b']);
  });

  it('gives up on a frozen Kafka, and leaves no connection', async () => {
    const topic = await newTopic();
    const { proxy, producer, isClosed } = await behindProxy();
    await send(producer, [message(topic, 'a')]);
    proxy.isFrozen = true;
    const timers = jest.spyOn(globalThis, 'setTimeout');
    const failing = producer.send([message(topic, 'b')]);
    // The deadline passes as soon as Kafka has responded in vain.
    const [expire, , ...args] = timers.mock.calls.find(([, ms]) => ms === 6_000)!;
    proxy.onWithheld = () => expire(...args);
    await expect(failing).rejects.toThrow(/did not acknowledge/);
    await isClosed();
    proxy.isFrozen = false;
    await send(producer, [message(topic, 'b')]);
    proxy.isFrozen = true;
    await producer.close();
    await isClosed();
  });

  it("begins at a broker that the log's client reaches, if the first one is down", async () => {
    const topic = await newTopic();
    const log = new KafkaEventLog({ brokers: ['127.0.0.1:1', KAFKA], ssl: false });
    cleanUps.push(() => log.close());
    const producer = producerOf(() => log.respondingBroker());
    await expect(producer.send([message(topic, 'a')])).rejects.toThrow(/Kafka did not acknowledge/);
    await untilPasses(() => log.admin.listTopics());
    await send(producer, [message(topic, 'a')]);
  });

  it('reaches a broker at an IPv6 address, where the machine has one', async () => {
    const topic = await newTopic();
    await send((await behindProxy(hasIpv6 ? '::1' : '127.0.0.1')).producer, [message(topic, 'a')]);
    expect(await plain.count(topic)).toBeGreaterThan(0);
  });

  it.each(['plain', 'scram-sha-256', 'scram-sha-512'] as const)(
    "logs in with %s, by the settings of the log's client",
    async (mechanism) => {
      const sasl = { mechanism, username: 'mill=race', password: 'a pässword, = :' };
      const broker = await startBroker({ sasl: { users: { [sasl.username]: sasl.password } } });
      cleanUps.push(() => broker.stop());
      const cluster = { brokers: [`127.0.0.1:${broker.port}`], ssl: false, sasl };
      const log = new KafkaEventLog(cluster);
      cleanUps.push(() => log.close());
      await untilPasses(async () => {
        if ((await log.admin.describeTopic('t')) === undefined)
          await log.admin.createTopic({ name: 't', partitions: 1 });
      });
      const seed = () => log.respondingBroker();
      await send(producerOf(seed, cluster), [message('t', 'a')]);
      const stranger = producerOf(seed, { sasl: { ...sasl, password: 'wrong' } });
      await untilPasses(() =>
        expect(stranger.send([message('t', 'a')])).rejects.toThrow(/authentication failed/i),
      );
    },
  );
});
