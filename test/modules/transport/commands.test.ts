import { randomUUID } from 'node:crypto';
import kafkajs, { type IHeaders } from 'kafkajs';

import { MetricsRegistry } from '#lib/metrics/metrics-registry.js';
import { eventually } from '../../support/eventually.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';
import { PlainKafka } from './support/plain-kafka.js';
import { ToyApp } from './support/toy-app.js';
import { change, tell } from './support/toy-contracts.js';

describe('commands of other programs', () => {
  let database: TestDatabase;
  let prefix: string;
  let toy: ToyApp;
  let plain: PlainKafka;
  let executed: string[];

  const start = async () => {
    toy = await ToyApp.start({ databaseUrl: database.url, prefix });
    toy.script.onTell = async ({ text }) => {
      executed.push(text);
      return { text };
    };
  };

  beforeAll(async () => {
    database = await freshDatabase();
    prefix = `${database.name}.`;
    await start();
    plain = await new PlainKafka().connect();
  });
  beforeEach(() => void (executed = []));
  afterAll(async () => {
    await plain.close();
    await toy.stop();
    await database.drop();
  });

  const send = (headers: IHeaders, text: unknown = 'x', contract = tell) =>
    plain.send(prefix + contract.name, {
      value: JSON.stringify({ text }),
      headers: { 'millrace-deadline': String(Date.now() + 300_000), ...headers },
    });
  const to = (topic: string) => ({ kafka_replyTopic: topic, kafka_correlationId: 'c' });

  async function makeTopic(
    topic = `${prefix}reply.${randomUUID()}`,
    configs: Record<string, string> = {},
  ): Promise<string> {
    const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }));
    await plain.admin.createTopics({ topics: [{ topic, numPartitions: 1, configEntries }] });
    return topic;
  }

  async function unanswered(reason: string): Promise<number> {
    const registry = toy.app.get(MetricsRegistry, { strict: false });
    const { values } = await registry.getSingleMetric('millrace_commands_unanswered_total')!.get();
    return values.reduce(
      (sum, { labels, value }) => sum + (labels['reason'] === reason ? value : 0),
      0,
    );
  }

  /** Waits until the command that `act` sends is counted. */
  async function counted(reason: string, act: () => Promise<void>): Promise<void> {
    const before = await unanswered(reason);
    await act();
    await eventually(
      () => unanswered(reason),
      (count) => count > before,
    );
  }

  it("get no reply in somebody else's topic or in one of Millrace, and are not executed", async () => {
    const others = [
      await makeTopic(`orders-${randomUUID()}`),
      await makeTopic(`o-${randomUUID()}.reply`),
    ];
    await toy.client.request(tell, { text: 'of a module' });
    const topics = [...others, `${prefix}beta.replies`, prefix + change.name];
    const counts = () => Promise.all(topics.map((topic) => plain.count(topic)));
    const before = await counts();
    for (const topic of topics) {
      await counted('address-invalid', () => send({ ...to(topic), 'millrace-signature': 'AAAA' }));
    }
    expect(await counts()).toEqual(before);
    expect(executed).toEqual(['of a module']);
  });

  it('are not executed if the reply topic or partition is missing, until it is there', async () => {
    const topic = `${prefix}reply.${randomUUID()}`;
    const second = { ...to(topic), kafka_replyPartition: '1' };
    await counted('address-invalid', () => send(to(topic), 'no topic'));
    expect(await plain.admin.listTopics()).not.toContain(topic);
    await makeTopic(topic);
    await counted('address-invalid', () => send(second, 'no partition'));
    await plain.admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
    await send(second, 'both');
    expect(await plain.read(topic, 1)).toMatchObject([{ partition: 1, value: '{"text":"both"}' }]);
    expect(executed).toEqual(['both']);
  });

  it('are counted if their reply topic is deleted while they run', async () => {
    const topic = await makeTopic();
    const { onTell } = toy.script;
    toy.script.onTell = async ({ text }) => {
      await plain.admin.deleteTopics({ topics: [topic] });
      return { text };
    };
    await counted('not-sent', () => send(to(topic)));
    toy.script.onTell = onTell;
    await counted('address-invalid', () => send(to(topic)));
    expect(executed).toEqual([]);
  });

  it('are not executed with half an address, and the reply names the missing header', async () => {
    const topic = await makeTopic();
    await counted('address-invalid', () => send({ kafka_correlationId: 'c' }));
    await counted('address-invalid', () => send({ kafka_replyTopic: topic }));
    const [reply] = await plain.read(topic, 1);
    expect(JSON.parse(reply!.headers['kafka_nest-err']!)).toMatchObject({
      code: 'TRANSPORT.REPLY_ADDRESS_INVALID',
      message: expect.stringContaining('kafka_correlationId'),
    });
    expect(executed).toEqual([]);
  });

  it('are executed without an address, unless they need a reply, and failures are counted', async () => {
    await counted('address-invalid', () => send({}, 'needs a reply', change));
    await counted('failed', () => send({}, 42));
    await send({}, 'emitted');
    await eventually(
      () => executed,
      (texts) => texts.length > 0,
    );
    expect(executed).toEqual(['emitted']);
  });

  it('get their correlation id back byte for byte, also if it is no text', async () => {
    const topic = await makeTopic();
    const id = Buffer.from('ff00c328a0a1', 'hex');
    await send({ ...to(topic), kafka_correlationId: id });
    const [reply] = await plain.readMessages(topic, 1);
    expect(reply!.message.headers!['kafka_correlationId']).toEqual(id);
  });

  it('get an error instead of a reply that is too large', async () => {
    const topic = await makeTopic(undefined, { 'max.message.bytes': '2000' });
    await send(to(topic), Array.from({ length: 500 }, () => randomUUID()).join(''));
    const [reply] = await plain.read(topic, 1);
    expect(reply!.headers['kafka_nest-err']).toContain('TRANSPORT.REPLY_TOO_LARGE');
  });

  it('stay only an hour in their reply topic, unless it has its own retention', async () => {
    const own = await makeTopic(undefined, { 'retention.ms': '7200000' });
    const usual = await makeTopic();
    const retentionOf = async (name: string) => {
      const resource = {
        type: kafkajs.ConfigResourceTypes.TOPIC,
        name,
        configNames: ['retention.ms'],
      };
      const found = await plain.admin.describeConfigs({
        includeSynonyms: false,
        resources: [resource],
      });
      return found.resources[0]!.configEntries[0]!.configValue;
    };
    for (const topic of [own, usual]) {
      await send(to(topic));
      await plain.read(topic, 1);
    }
    await eventually(
      () => retentionOf(usual),
      (ms) => ms === '3600000',
    );
    expect(await retentionOf(own)).toBe('7200000');
  });

  it('are executed once if they change something, although Kafka returns them after a crash', async () => {
    const replies = await makeTopic();
    await send(to(replies), 'delete', change);
    await plain.read(replies, 1);
    await toy.stop();
    // A crash loses the commit.
    const [groupId, topic] = [`${prefix}alpha`, prefix + change.name];
    const partitions = (await plain.admin.fetchTopicOffsets(topic)).map(({ partition, high }) => ({
      partition,
      offset: String(Math.max(0, Number(high) - 1)),
    }));
    await plain.admin.setOffsets({ groupId, topic, partitions });
    await start();
    const [, second] = await plain.read(replies, 2);
    expect(second!.headers['kafka_nest-err']).toContain('TRANSPORT.COMMAND_REPEATED');
    expect(executed).toEqual(['delete']);
    await send(to(replies), 'delete', change);
    await plain.read(replies, 3);
    expect(executed).toEqual(['delete', 'delete']);
  });
});
