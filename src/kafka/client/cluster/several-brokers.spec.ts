import { jest } from '@jest/globals';
import { deleteTopicsV6, metadataV12 } from '@platformatic/kafka/apis';

import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { REDPANDA } from '../../../../test/support/version-proxy.mjs';
import { KafkaAdmin } from '../admin/kafka-admin.js';
import { LogUnavailable } from '../log.errors.js';
import { BrokerConnection } from '../network/broker-connection.js';
import { Cluster } from './cluster.js';
import { TopicDirectory } from './topic-directory.js';

const LONG_MS = 60_000;
const brokers = [1, 2, 3].map((nodeId) => ({ nodeId, host: 'kafka', port: nodeId }));

/** The topic `orders` with this many partitions. */
const orders = (length: number) => ({
  name: 'orders',
  topicId: 'id',
  errorCode: ErrorCode.NONE,
  partitions: Array.from({ length }, (_, partitionIndex) => ({ partitionIndex, leaderId: 1 })),
});

describe('a client of several brokers', () => {
  let cluster: Cluster;
  let metadataAt: (broker: number) => object;
  let creationAt: (broker: number) => object;
  let newestByKey: Record<number, number>;
  const describeOrders = async () => (await cluster.topics(['orders'], LONG_MS)).get('orders');

  beforeEach(() => {
    cluster = new Cluster({ brokers: ['kafka:1'], ssl: false });
    metadataAt = () => ({});
    creationAt = () => ({ errorCode: ErrorCode.NONE });
    newestByKey = {};
    jest.spyOn(BrokerConnection.prototype, 'send').mockImplementation(async () => {
      const apis = Object.entries(REDPANDA).map(([key, [oldest, newest]]) => ({
        key: Number(key),
        oldest,
        newest: newestByKey[Number(key)] ?? newest,
      }));
      return { errorCode: ErrorCode.NONE, apis } as never;
    });
    jest.spyOn(BrokerConnection.prototype, 'call').mockImplementation(async function (
      this: BrokerConnection,
      api: unknown,
    ) {
      const { port } = this.address;
      if (api === deleteTopicsV6.api) return { responses: [{ errorCode: 73 }] } as never;
      if (api !== metadataV12.api) return { topics: [creationAt(port)] } as never;
      return { brokers, controllerId: 1, topics: [orders(2)], ...metadataAt(port) } as never;
    });
  });
  afterEach(() => jest.restoreAllMocks());

  it('follows the controller past a dead one, an election and a former one', async () => {
    const named = [2, -1, 1, 3];
    metadataAt = () => ({ controllerId: named.shift() });
    creationAt = (broker) => {
      if (broker === 2) throw new LogUnavailable('It is dead.');
      return { errorCode: broker === 3 ? ErrorCode.NONE : ErrorCode.NOT_CONTROLLER };
    };
    expect(await cluster.tryToCreate('orders', LONG_MS)).toEqual({ errorCode: ErrorCode.NONE });
  });

  it('gives up if no broker is the controller', async () => {
    creationAt = () => ({ errorCode: ErrorCode.NOT_CONTROLLER });
    await expect(cluster.tryToCreate('orders', 1)).rejects.toThrow('no active controller');
  });

  it('finishes a creation when each running broker knows the topic', async () => {
    const lagging = [[], [], [orders(2)]];
    metadataAt = (broker) => {
      if (broker === 2) throw new LogUnavailable('It is dead.');
      return broker === 3 ? { topics: lagging.shift() } : {};
    };
    await new KafkaAdmin(cluster, new TopicDirectory(cluster)).createTopic({ name: 'orders' });
    expect(lagging).toEqual([]);
  });

  it('creates a topic again once ZooKeeper has released its name', async () => {
    const taken = {
      errorCode: ErrorCode.TOPIC_ALREADY_EXISTS,
      errorMessage: 'marked for deletion',
    };
    const answers = [taken, taken, { errorCode: ErrorCode.NONE }];
    creationAt = () => answers.shift()!;
    await new KafkaAdmin(cluster, new TopicDirectory(cluster)).createTopic({ name: 'orders' });
    expect(answers).toEqual([]);
  });

  it('refuses a Kafka with old requests until its upgrade', async () => {
    newestByKey = { 3: 11, 9: 7 };
    await expect(describeOrders()).rejects.toThrow(
      'lacks Metadata 12 (it has 0 to 11), OffsetFetch 8 (it has 1 to 7).',
    );
    newestByKey = {};
    expect(await describeOrders()).toBeDefined();
  });

  it('does not take TOPIC_DELETION_DISABLED for an outage', async () => {
    const admin = new KafkaAdmin(cluster, new TopicDirectory(cluster));
    await expect(admin.deleteTopic('orders')).rejects.toMatchObject({
      code: 'LOG.REQUEST_INVALID',
      message: expect.stringContaining('TOPIC_DELETION_DISABLED'),
    });
  });

  it('doubts even the first answer if the broker denies the witness', async () => {
    cluster = new Cluster({ brokers: ['kafka:1'], ssl: false, witness: 'installation' });
    metadataAt = () => ({ topics: [] });
    creationAt = () => ({ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS });
    await expect(describeOrders()).rejects.toThrow('has not loaded');
  });

  describe('that has seen a topic', () => {
    beforeEach(describeOrders);

    it('passes over a broker without metadata', async () => {
      metadataAt = (broker) => (broker === 1 ? { brokers: [], topics: [] } : {});
      expect(await describeOrders()).toBeDefined();
    });

    it('believes that another one is unknown only if the broker knows the first', async () => {
      creationAt = () => ({ errorCode: ErrorCode.TOPIC_ALREADY_EXISTS });
      const answers = [[], [], [], [orders(2)]];
      metadataAt = () => ({ topics: answers.shift() });
      await expect(cluster.topics(['other'], LONG_MS)).rejects.toThrow('has not loaded');
      expect(await cluster.topics(['other'], LONG_MS)).toEqual(new Map());
    });

    it('doubts that it has lost a partition', async () => {
      metadataAt = () => ({ topics: [orders(1)] });
      await expect(describeOrders()).rejects.toThrow('has not loaded');
    });

    it.each(['TOPIC_ALREADY_EXISTS', 'TOPIC_AUTHORIZATION_FAILED', 'REQUEST_TIMED_OUT'] as const)(
      'doubts a broker without topics if the controller answers %s',
      async (name) => {
        metadataAt = () => ({ topics: [] });
        creationAt = () => ({ errorCode: ErrorCode[name] });
        await expect(describeOrders()).rejects.toThrow('has not loaded');
      },
    );

    it.each([
      ['NONE', null],
      ['POLICY_VIOLATION', null],
      ['TOPIC_AUTHORIZATION_FAILED', null],
      ['TOPIC_ALREADY_EXISTS', "Topic 'orders' is marked for deletion."],
    ] as const)(
      'believes its deletion if the controller answers %s (%s)',
      async (name, errorMessage) => {
        metadataAt = () => ({ topics: [{ ...orders(1), name: 'other' }] });
        creationAt = () => ({ errorCode: ErrorCode[name], errorMessage });
        expect(await describeOrders()).toBeUndefined();
      },
    );
  });
});
