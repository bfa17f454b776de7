import { Kafka, logLevel } from 'kafkajs';
import { startBroker, type RunningBroker } from 'millrace-broker';

import { FRESH_MS } from '#kafka/client/read/chunk-cache.js';
import { withSession } from '#lib/database/session.js';
import { subscriptionKinds } from '#model/subscriptions/subscription-state.js';
import { readMarks } from '#platform/database/stored-marks.js';
import { MillraceClient, uniqueName } from '../support/client.js';
import { createKafkaTopic } from '../support/create-kafka-topic.js';
import { reachesDeliveries } from '../support/event-deliveries.js';
import { eventually } from '../support/eventually.js';
import { labelsIn } from '../support/file-rows.js';
import { startInstallation, type StartedInstallation } from '../support/installation.js';
import { produce } from '../support/produce.js';
import { startRestorableKafka, type RestorableKafka } from '../support/restorable-kafka.js';
import { S3StandIn } from '../support/s3-stand-in.js';
import { envelopes, SseConnection, type Envelope } from '../support/sse.js';
import { untilMatches, untilPasses } from '../support/until-passes.js';
import { consumers, type Consumer } from './support/consumers.js';
import { finished } from './support/operations.js';
import { publishLabels } from './support/webhooks.js';

const KEPT = 4;
const LOST = 4;
/** The restored log grows beyond the old positions, up to them, or not that far. */
const GROWTHS = [6, 4, 2];
const GAP = { partition: 0, reason: 'truncated', fromOffset: KEPT, toOffset: KEPT + LOST };

const labels = (letter: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${letter}${index}`);

describe('a log that is restored from an older copy', () => {
  let kafka: RestorableKafka;
  let installation: StartedInstallation;
  let millrace: MillraceClient;
  const topics = new Map<number, string>();
  /** By growth and name: the id of a stream, and the query of its reader after the restore. */
  const streams = new Map<string, { readonly id: string; readonly query?: string }>();
  const paused = new Map<string, { readonly id: string; readonly consumer: Consumer }>();
  const topicCursors = new Map<number, string>();

  const publish = async (letter: string, countOf: (growth: number) => number) => {
    for (const [growth, topic] of topics) {
      await untilPasses(() => millrace.must('GET', `/v1/topics/${topic}/events`));
      for (const label of labels(letter, countOf(growth)))
        await millrace.library().publish(topic, { data: label });
    }
  };
  const lastCursor = async (id: string, of?: 'topics') => {
    const connection = await SseConnection.open(millrace, id, { of });
    const { id: cursor } = (await connection.events(KEPT + LOST)).at(-1)!;
    return { cursor: cursor!, close: () => connection.close() };
  };
  const takeAll = (consumer: Consumer, last: string) =>
    eventually(
      async () => consumer.taken.includes(last) || void (await consumer.step?.()),
      (isDone) => isDone === true,
    );
  const expectGap = (id: string) =>
    untilMatches(() => millrace.must('GET', `/v1/subscriptions/${id}/gaps`), { data: [GAP] });

  const prepareStreams = async (growth: number, topic: string) => {
    const [committed, resumed, sought] = await Promise.all(
      [0, 1, 2].map(() => millrace.createStream(topic)),
    );
    const read = await lastCursor(committed!);
    await millrace.must('POST', `/v1/streams/${committed}/commit`, {
      json: { cursor: read.cursor },
    });
    const [unfinished, ofTopic] = [await lastCursor(resumed!), await lastCursor(topic, 'topics')];
    for (const { close } of [read, unfinished, ofTopic]) close();
    await millrace.must('POST', `/v1/subscriptions/${sought}/seek`, { json: { to: 'latest' } });
    streams.set(`${growth} commit`, { id: committed! });
    streams.set(`${growth} cursor`, { id: resumed!, query: `?cursor=${unfinished.cursor}` });
    streams.set(`${growth} seek`, { id: sought! });
    streams.set(`${growth} start`, { id: await millrace.createStream(topic, { start: 'latest' }) });
    topicCursors.set(growth, ofTopic.cursor);
  };
  const preparePaused = async (growth: number, topic: string, kind: keyof typeof consumers) => {
    const id = uniqueName(kind);
    const consumer = await consumers[kind](millrace, (settings) =>
      millrace.must<{ id: string }>('POST', '/v1/subscriptions', {
        json: { id, topic, kind, start: 'earliest', ...settings },
      }),
    );
    paused.set(`${growth} ${kind}`, { id, consumer });
    await takeAll(consumer, `b${LOST - 1}`);
    const stats = () => millrace.must('GET', `/v1/subscriptions/${id}/stats`);
    // A queue stores an ack before it answers.
    if (kind !== 'queue')
      await untilMatches(stats, { partitions: [{ committedOffset: KEPT + LOST }] });
    await millrace.must('POST', `/v1/subscriptions/${id}/pause`);
  };
  const markOffset = () =>
    withSession(
      installation.databaseUrlOf('queues'),
      async (session) => (await readMarks(session, ['queues']))[0]!.offset,
    );
  /** The logs grow before Millrace can see that they were shorter. */
  const restoreUnseen = async () => {
    await kafka.restore();
    const headers = { 'content-type': 'application/json' };
    for (const [growth, topic] of topics) {
      const records = labels('c', growth).map((label) => ({ value: `"${label}"`, headers }));
      await produce([kafka.address], topic, records);
    }
  };
  const pushedKinds = subscriptionKinds.filter((kind) => kind !== 'stream');

  beforeAll(async () => {
    kafka = await startRestorableKafka();
    installation = await startInstallation('together', { kafka: kafka.address });
    millrace = new MillraceClient(installation);
    for (const growth of GROWTHS) topics.set(growth, await millrace.createTopic({ partitions: 1 }));
    await publish('a', () => KEPT);
    const copied = await markOffset();
    await kafka.copy();
    await publish('b', () => LOST);
    await Promise.all(
      [...topics].flatMap(([growth, topic]) => [
        prepareStreams(growth, topic),
        ...pushedKinds.map((kind) => preparePaused(growth, topic, kind)),
      ]),
    );
    if (kafka.repeatsEpochs) {
      await eventually(markOffset, (offset) => offset > copied);
      await installation.restart(restoreUnseen);
    } else {
      await kafka.restore();
      await publish('c', (growth) => growth);
    }
    for (const { id } of paused.values())
      await untilPasses(() => millrace.must('POST', `/v1/subscriptions/${id}/resume`));
  }, 400_000);
  afterAll(async () => {
    for (const { id, consumer } of paused.values()) {
      await millrace.call('DELETE', `/v1/subscriptions/${id}`);
      await consumer.close();
    }
    await installation.stop();
    await kafka.stop();
  });

  describe.each(GROWTHS)('and gets %d new events for 4 lost ones', (growth) => {
    const expectNewEvents = async (
      id: string,
      options: Parameters<typeof SseConnection.open>[2],
    ) => {
      const connection = await untilPasses(() => SseConnection.open(millrace, id, options));
      let message = await connection.next();
      while (message?.event !== 'gap') {
        expect(message).toEqual(
          expect.not.objectContaining({ data: expect.stringContaining('messageId') }),
        );
        message = await connection.next();
      }
      expect(JSON.parse(message.data!)).toEqual(GAP);
      const events = envelopes(await connection.events(growth));
      connection.close();
      expect(events.map(({ event }) => event['data'])).toEqual(labels('c', growth));
    };

    it.each(['commit', 'cursor', 'seek', 'start'])(
      'gives a stream a gap and all of them after its %s',
      async (name) => {
        const { id, query } = streams.get(`${growth} ${name}`)!;
        await expectNewEvents(id, { query });
        await expectGap(id);
      },
    );

    it('gives the reader of a topic a gap and all of them after its cursor', () =>
      expectNewEvents(topics.get(growth)!, {
        of: 'topics',
        lastEventId: topicCursors.get(growth),
      }));

    it.each(pushedKinds)('gives a paused %s a gap and all of them', async (kind) => {
      const { id, consumer } = paused.get(`${growth} ${kind}`)!;
      await expectGap(id);
      for (const label of labels('c', growth)) await takeAll(consumer, label);
    });
  });
});

// Always on an embedded broker of its own, because the shared Kafka cleans too rarely.
describe('a log that is compacted', () => {
  let broker: RunningBroker;
  let millrace: MillraceClient;
  let s3: S3StandIn;

  beforeAll(async () => {
    [broker, s3] = await Promise.all([startBroker({ cleanIntervalMs: 200 }), S3StandIn.start()]);
    const kafka = `127.0.0.1:${broker.port}`;
    millrace = new MillraceClient(await startInstallation('together', { kafka }));
  });
  afterAll(async () => {
    await millrace.installation.stop();
    await Promise.all([broker.stop(), s3.stop()]);
  });

  async function createCompactedTopic(): Promise<string> {
    const topic = uniqueName('compacted');
    const brokers = [...millrace.installation.kafka.brokers];
    const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
    const configEntries = [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'max.compaction.lag.ms', value: '1' },
    ];
    await admin.connect();
    await createKafkaTopic(admin, { topic, numPartitions: 1, configEntries });
    await admin.disconnect();
    return millrace.createTopic({}, topic);
  }

  it('shows an erased event neither to a reader that had it nor in a new file', async () => {
    const topic = await createCompactedTopic();
    const id = uniqueName('lake');
    const files = { url: 's3://lake', format: 'ndjson', partitionBy: 'none', s3: s3.settings };
    await millrace.must('PUT', `/v1/subscriptions/${id}`, {
      json: { topic, kind: 'batch', start: 'earliest', batch: { maxSeconds: 3_600, files } },
    });
    const read = async () => {
      const { data } = await millrace.must<{ data: Envelope[] }>(
        'GET',
        `/v1/topics/${topic}/events?from=earliest`,
      );
      return data.map(({ event }) => event.id).join();
    };
    await publishLabels(millrace, topic, 'k1');
    await reachesDeliveries(millrace, { topic, partition: 0, offset: 0 }, id, {
      next: { step: 'file', at: expect.any(String) },
    });
    const freshUntil = Date.now() + FRESH_MS;
    await eventually(read, (ids) => ids === 'k1');

    await publishLabels(millrace, topic, 'k2');
    await eventually(read, (ids) => ids === 'k2' && Date.now() > freshUntil, 120);
    await finished(millrace, await millrace.call('POST', `/v1/subscriptions/${id}/flush`));
    const { data } = await millrace.must<{ data: { url: string }[] }>(
      'GET',
      `/v1/subscriptions/${id}/files`,
    );
    expect(data.flatMap(({ url }) => labelsIn(s3.objects.get(url)!))).toEqual(['k2']);
  });
});
