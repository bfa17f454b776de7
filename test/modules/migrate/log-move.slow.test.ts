/** The target is the tests' Kafka: the embedded broker, or Apache Kafka in `npm run test:kafka`. */
import { randomBytes, randomUUID } from 'node:crypto';
import { jest } from '@jest/globals';
import kafkajs, { type Admin, type Kafka, type Producer } from 'kafkajs';
import { startBroker, type RunningBroker } from 'millrace-broker';

import { KafkaAdmin } from '#kafka/client/admin/kafka-admin.js';
import { decodeFetched } from '#kafka/client/read/fetched.js';
import { BrokerConnection } from '#kafka/client/network/broker-connection.js';
import { LogRequestInvalid, LogUnavailable } from '#kafka/client/log.errors.js';
import { Fetcher } from '#kafka/client/read/fetcher.js';
import { commit } from '#platform/migrate/log/group-offsets.js';
import { KafkaSide } from '#platform/migrate/log/kafka-side.js';
import { LogMove, type LogNotes } from '#platform/migrate/log/log-move.js';
import { planTopic } from '#platform/migrate/log/plan-topic.js';

const HOUR_MS = 3_600_000;
const T0 = Date.now() - 48 * HOUR_MS;
const PRODUCE = 0;

interface Server {
  readonly options: { brokers: string[]; ssl: false };
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly producer: Producer;
  readonly side: KafkaSide;
}

async function connect(address: string): Promise<Server> {
  const options = { brokers: [address], ssl: false as const };
  const kafka = new kafkajs.Kafka({ ...options, logLevel: kafkajs.logLevel.NOTHING });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await Promise.all([admin.connect(), producer.connect()]);
  const side = new KafkaSide(options, new AbortController().signal);
  return { options, kafka, admin, producer, side };
}

let broker: RunningBroker;
let source: Server;
let target: Server;
let topic: string;
let notes: LogNotes;
let sent: number;

beforeEach(async () => {
  broker = await startBroker({ cleanIntervalMs: HOUR_MS });
  source = await connect(`${broker.host}:${broker.port}`);
  target = await connect(process.env['MILLRACE_TEST_KAFKA']!);
  [topic, notes, sent] = [`moved-${randomUUID()}`, {}, 0];
});

afterEach(async () => {
  jest.restoreAllMocks();
  if (await target.side.admin.hasTopic(topic)) await target.side.admin.deleteTopic(topic);
  for (const { admin, producer, side } of [source, target]) {
    await Promise.all([admin.disconnect(), producer.disconnect()]);
    side.cluster.close();
  }
  await broker.stop();
});

const create = (configs = {}, partitions = 1) =>
  source.side.admin.createTopic({ name: topic, partitions, configs });

/** A batch with a record for each letter, which is its key. Each is a second later. */
const batch = (keys: string, bytes = 10, partition = 0) => ({
  topic,
  messages: [...keys].map((key) => ({
    key,
    partition,
    value: randomBytes(bytes),
    headers: { twice: ['a', 'b'] },
    timestamp: String(T0 + 1000 * sent++),
  })),
});

async function transact(...endings: ('commit' | 'abort' | 'open')[]): Promise<void> {
  const producer = source.kafka.producer({ transactionalId: topic });
  await producer.connect();
  for (const ending of endings) {
    const transaction = await producer.transaction();
    await transaction.send(batch('tu'));
    if (ending !== 'open') await transaction[ending]();
  }
  await producer.disconnect();
}

async function expire(offset: number): Promise<void> {
  await source.admin.fetchTopicOffsets(topic);
  await source.admin.deleteTopicRecords({
    topic,
    partitions: [{ partition: 0, offset: String(offset) }],
  });
}

async function withMove<T>(use: (move: LogMove) => Promise<T>, beforeSave = () => {}): Promise<T> {
  const save = async (next: LogNotes) => {
    beforeSave();
    notes = next;
  };
  const servers = { source: source.options, target: target.options };
  const move = new LogMove({ ...servers, prefix: `${topic}.`, notes, save });
  return use(move).finally(() => move.close());
}

const check = () => withMove((move) => move.check());
const run = () => withMove((move) => move.check().then(() => move.copy()));

/** Reads with the decoder of Millrace's readers, which the copy does not use. */
async function contentOf({ side }: Server, { uncommitted = false } = {}) {
  const { id, partitions } = (await side.admin.describeTopic(topic))!;
  const content: unknown[] = [];
  for (const { partition } of partitions) {
    const address = { topic, topicId: id, partition };
    const end = await side.offset(address, 'highWatermark');
    let offset = await side.offset(address, 'earliest');
    content.push({ partition, start: offset });
    while (offset < end) {
      const leader = await side.fetcher.locate(address);
      const result = await side.fetcher.fetchOne(address, leader, {
        offset,
        maxBytes: 1e6,
        by: 'ask',
      });
      const aborted = uncommitted ? null : result.aborted;
      for (const chunk of decodeFetched({ ...result, aborted }, address, offset).chunks) {
        for (const one of chunk.records)
          content.push([
            one.offset,
            one.timestamp,
            one.key,
            one.value?.toString('hex'),
            one.headers,
          ]);
        offset = chunk.next;
      }
    }
  }
  return content;
}

const expectSameContent = async () =>
  expect(await contentOf(target)).toEqual(await contentOf(source));
const endOf = async ({ side }: Server) => (await side.admin.offsets(topic, 'latest')).get(0)!;

/** Runs each request to the target through `around`. */
function intercept(
  around: (send: () => Promise<unknown>, apiKey: number, request: unknown) => Promise<unknown>,
) {
  type Api = { key: number };
  type Method = (this: BrokerConnection, api: Api | [Api], ...rest: unknown[]) => Promise<unknown>;
  const methods = BrokerConnection.prototype as unknown as Record<'send' | 'call', Method>;
  for (const name of ['send', 'call'] as const) {
    const original = methods[name];
    jest.spyOn(methods, name).mockImplementation(function (this: BrokerConnection, api, ...rest) {
      const send = () => original.call(this, api, ...rest);
      return this.address.port === broker.port
        ? send()
        : around(send, [api].flat()[0]!.key, rest[0]);
    });
  }
}

describe('the copy of the log', () => {
  it('keeps small, large and compressed batches, and a start within a batch', async () => {
    await create({ 'max.message.bytes': '3000000' }, 2);
    for (const compression of [kafkajs.CompressionTypes.None, kafkajs.CompressionTypes.GZIP])
      for (const bytes of [50_000, 0, 10, 700_000])
        await source.producer.send({ ...batch('abc', bytes), compression });
    await source.producer.send({
      topic,
      messages: [{ partition: 0, value: null, timestamp: '5' }],
    });
    await expire(1);
    await source.side.admin.setTopicConfigs(topic, { 'max.message.bytes': '1000' });
    expect(await check()).toMatchObject({ problems: [], topics: 1, records: 24 });
    expect(await target.side.admin.hasTopic(topic)).toBe(false);
    await run();
    await expectSameContent();
    expect(await target.side.admin.ownTopicConfigs(topic)).toMatchObject({
      'max.message.bytes': '1000',
      'retention.ms': '604800000',
    });
  });

  it("keeps the broker's times, and times in the future", async () => {
    await create({ 'message.timestamp.after.max.ms': String(99 * HOUR_MS) });
    await source.producer.send({
      topic,
      messages: [{ value: '', timestamp: String(T0 + 99 * HOUR_MS) }],
    });
    const configs = {
      'message.timestamp.type': 'LogAppendTime',
      'message.timestamp.after.max.ms': '1',
    };
    await source.side.admin.setTopicConfigs(topic, configs);
    await source.producer.send(batch('abc', 50_000));
    await run();
    await expectSameContent();
    expect(await target.side.admin.topicConfigs(topic)).toMatchObject(configs);
  });

  it("keeps a group's offset, and the end of a partition that has expired", async () => {
    await create();
    const messages = Array.from({ length: 1000 }, () => ({ value: null }));
    for (let count = 0; count < 40; count++) await source.producer.send({ topic, messages });
    await expire(40_000);
    const partitions = [
      {
        partitionIndex: 0,
        committedOffset: 40_000n,
        committedLeaderEpoch: 0,
        committedMetadata: 'mine',
      },
    ];
    await commit(source.side, { groupId: topic, topics: [{ name: topic, partitions }] });
    await run();
    expect(await target.admin.fetchTopicOffsets(topic)).toMatchObject([
      { low: '40000', high: '40000' },
    ]);
    expect(await target.admin.fetchOffsets({ groupId: topic })).toEqual([
      { topic, partitions: [{ partition: 0, offset: '40000', metadata: 'mine' }] },
    ]);
  });

  it('keeps the offsets of a compacted topic, and our readers see no filler', async () => {
    await create({ 'cleanup.policy': 'compact', 'segment.bytes': '1048576' });
    for (const keys of ['aabaca', 'dddddd', 'ededed', 'fghijk'])
      await source.producer.send(batch(keys, 100_000));
    await broker.clean();
    expect(await check()).toMatchObject({
      records: 11,
      warnings: expect.arrayContaining([expect.stringContaining('read_committed')]),
    });
    await run();
    await expectSameContent();
    expect(await contentOf(target, { uncommitted: true })).toEqual(await contentOf(source));
    expect(await endOf(target)).toBe(25);
    expect(await target.side.admin.topicConfigs(topic)).toMatchObject({
      'cleanup.policy': 'compact',
    });
  });

  it('keeps only committed transactions, and a search by time finds their records', async () => {
    await create();
    await transact('commit', 'abort', 'commit', 'commit');
    await run();
    await expectSameContent();
    expect(await endOf(target)).toBe(12);
    expect([...(await target.side.admin.offsets(topic, { timestamp: T0 + 6000 }))]).toEqual([
      [0, 9],
    ]);
  });

  it('is finished by a second run, wherever the first one ends', async () => {
    await create({}, 2);
    await source.producer.send(batch('abc'));
    await expire(2);
    await transact('commit', 'abort');
    for (const partition of [0, 1, 1]) await source.producer.send(batch('ab', 70_000, partition));
    // Produce, CreateTopics, DeleteRecords, InitProducerId, AddPartitionsToTxn, and a change of configs.
    const changes = [PRODUCE, 19, 21, 22, 24, 44];
    let steps = 0;
    for (let left = -1; left < 0; steps += 1) {
      left = steps;
      const step = () => {
        if (--left < 0) throw new Error('killed');
      };
      const requests: Promise<unknown>[] = [];
      const firstRun = async (move: LogMove) => {
        await move.check();
        intercept(async (send, apiKey) => {
          // Kafka executes what a process has sent before its end.
          if (changes.includes(apiKey)) step();
          requests.push(send());
          return requests.at(-1);
        });
        return move.copy().then(
          () => 'done',
          (error: Error) => error.message,
        );
      };
      expect(await withMove(firstRun, step)).toBe(left < 0 ? 'killed' : 'done');
      await Promise.allSettled(requests);
      jest.restoreAllMocks();
      await run();
      await expectSameContent();
      await target.side.admin.deleteTopic(topic);
      notes = {};
    }
    expect(steps).toBeGreaterThan(14);
  });

  it('goes on after a lost response, and repeats no record', async () => {
    await create();
    await source.producer.send(batch('abc'));
    let batches = 0;
    intercept(async (send, apiKey) => {
      const answer = await send();
      if (apiKey === PRODUCE && batches++ === 0) throw new LogUnavailable('lost');
      return answer;
    });
    await run();
    await expectSameContent();
    expect(batches).toBe(1);
  });

  it('waits only for the leader amid holes, and begins again if that loses a batch', async () => {
    await create();
    await transact('commit', 'commit');
    const acks: number[] = [];
    const lost = { responses: [{ partitionResponses: [{ errorCode: 0, baseOffset: 3 }] }] };
    intercept(async (send, apiKey, request) =>
      apiKey === PRODUCE && acks.push((request as { acks: number }).acks) === 3 ? lost : send(),
    );
    await run();
    await expectSameContent();
    expect(acks).toEqual([-1, 1, 1, -1, 1, 1]);
  });

  it.each([10, 70_000])('detects foreign records of %d bytes, and keeps them', async (bytes) => {
    await create();
    await source.producer.send(batch('ab', bytes));
    intercept((send, apiKey) =>
      apiKey === PRODUCE ? Promise.reject(new Error('killed')) : send(),
    );
    await expect(run()).rejects.toThrow('killed');
    jest.restoreAllMocks();
    sent = 0;
    await target.producer.send(batch('ab', bytes));
    const foreign = await contentOf(target);
    await expect(run()).rejects.toThrow('has records that the original lacks');
    expect(await contentOf(target)).toEqual(foreign);
  });

  it('copies a topic again if the source has run meanwhile', async () => {
    await create();
    for (const keys of ['ab', 'c']) {
      await source.producer.send(batch(keys));
      await run();
    }
    await expectSameContent();
    expect(await endOf(target)).toBe(3);
  });

  it('keeps the retention, also if the target lists no configs', async () => {
    const plan = await planTopic(source.side, await create(), {}, () => {});
    expect(plan.whileCopying['retention.ms']).toBe('-1');
    expect(plan.afterwards['retention.ms']).toBe('604800000');
  });

  it('copies no record if a policy forbids the final configs', async () => {
    await create({ 'cleanup.policy': 'compact' });
    await source.producer.send(batch('ab'));
    jest
      .spyOn(KafkaAdmin.prototype, 'setTopicConfigs')
      .mockRejectedValue(new LogRequestInvalid('POLICY_VIOLATION.'));
    await expect(run()).rejects.toThrow(/POLICY_VIOLATION.*cleanup.policy/);
    expect(await endOf(target)).toBe(0);
  });

  it('refuses a name that is taken', async () => {
    await create();
    await target.side.admin.createTopic({ name: topic, partitions: 1 });
    expect((await check()).problems).toEqual([expect.stringContaining('already has a topic')]);
  });

  it('refuses a damaged batch', async () => {
    await create();
    await source.producer.send(batch('ab'));
    const fetchOne = source.side.fetcher.fetchOne.bind(source.side.fetcher);
    jest.spyOn(Fetcher.prototype, 'fetchOne').mockImplementation(async (...request) => {
      const result = await fetchOne(...request);
      result.records[result.records.length - 1]! ^= 1;
      return result;
    });
    expect((await check()).problems).toEqual([
      `${topic}/0 has damaged records: the checksum does not match. Delete them, or let them expire.`,
    ]);
  });

  it('refuses a group that has consumers in the target', async () => {
    await create();
    const committed = { committedOffset: 0n, committedLeaderEpoch: 0, committedMetadata: '' };
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, ...committed }] }];
    await commit(source.side, { groupId: topic, topics });
    await run();
    const consumer = target.kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
    await consumer.subscribe({ topic });
    const joined = new Promise((resolve) => consumer.on(consumer.events.GROUP_JOIN, resolve));
    await Promise.all([consumer.run({ eachMessage: async () => {} }), joined]);
    const { problems } = await check().finally(() => consumer.disconnect());
    expect(problems).toEqual([expect.stringContaining('has consumers in the new Kafka')]);
  });

  it('refuses an open transaction', async () => {
    await create();
    await transact('open');
    expect((await check()).problems).toEqual([expect.stringContaining('left a transaction open')]);
  });
});
