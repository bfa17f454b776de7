import { uniqueName } from '../../support/client.js';
import { foreignKafka, stuckConsumer } from '../../support/kafka-groups.js';
import { produce } from '../../support/produce.js';
import { useMillrace } from '../../support/use-millrace.js';
import { useServices } from '../support/nest-clients.js';

const millrace = useMillrace();

/** Only the pass on Apache Kafka gives Millrace a user with few permissions. */
const hasAcls = process.env['KAFKA_SASL_USERNAME'] !== undefined;

describe("a start at a consumer group's offsets", () => {
  const services = useServices(millrace);
  const brokers = () => millrace().installation.kafka.brokers;

  /** An adopted topic with this many records in each partition, and a group that Millrace may describe. */
  async function setUp(partitions: number, records: number) {
    const [topic, group] = [uniqueName('adopted'), uniqueName('replaced')];
    await services().createTopicsOf(partitions, [topic]);
    await millrace().must('PUT', `/v1/topics/${topic}?adopt=true`, { json: {} });
    const add = (count: number, partition = 0) =>
      produce(
        brokers(),
        topic,
        Array.from({ length: count }, () => ({ partition, value: '{}' })),
      );
    for (let partition = 0; partition < partitions; partition += 1)
      if (records > 0) await add(records, partition);
    const join = (...offsets: number[]) =>
      stuckConsumer(foreignKafka(brokers()), group, topic, offsets);
    return { topic, group, join };
  }

  it("starts a queue or a stream at a group's offsets, and decides for each partition", async () => {
    const { topic, group, join } = await setUp(2, 5);
    const create = (kind: string, start: object, more = {}) =>
      millrace().call('POST', '/v1/subscriptions', { json: { topic, kind, start, ...more } });
    expect((await create('queue', { group })).body).toMatchObject({
      status: 400,
      detail: expect.stringContaining('has committed nothing'),
    });
    await (await join(3)).disconnect();

    const offsets = { 0: 3, 1: 0 };
    const { body: queue } = await create('queue', { group });
    expect(queue).toMatchObject({ status: 'active', start: { group }, startOffsets: offsets });
    const path = `/v1/subscriptions/${(queue as { id: string }).id}`;
    const repeat = (start: object) => millrace().call('PATCH', path, { json: { start } });
    expect((await repeat({ group })).status).toBe(200);
    expect((await repeat({ offsets })).body).toMatchObject({
      code: 'SUBSCRIPTIONS.FIELD_IMMUTABLE',
    });
    expect((await create('stream', { group, otherwise: 'latest' })).body).toMatchObject({
      startOffsets: { 0: 3, 1: 5 },
    });
    const own = `${millrace().installation.kafka.prefix}queues.delivery`;
    expect((await create('queue', { group }, { tenant: 'acme' })).status).toBe(400);
    expect((await create('queue', { group: own, otherwise: 'latest' })).status).toBe(400);
    // A group that Millrace may not see must not pass for one without commits.
    const hidden = await create('queue', { group: uniqueName('hidden'), otherwise: 'latest' });
    expect(hidden.body).toMatchObject(
      hasAcls
        ? { code: 'LOG.GROUP_FORBIDDEN', detail: expect.stringContaining('Describe on the group') }
        : { startOffsets: { 0: 5, 1: 5 } },
    );
  });
});
