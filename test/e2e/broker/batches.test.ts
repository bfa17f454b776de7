import { Kafka, logLevel } from 'kafkajs';

import {
  fileWritten,
  type BatchStats,
  type WrittenFile,
} from '#kafka/contracts/batches.contracts.js';
import type { Page } from '#lib/collections/paging.js';
import { BatchJob } from '../../support/batch-job.js';
import { uniqueName, type MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { labelsIn, rowsOf } from '../../support/file-rows.js';
import { ForeignProgram } from '../../support/foreign-program.js';
import { labels } from '../../support/labelled-receiver.js';
import { produce } from '../../support/produce.js';
import { s3Error, S3StandIn } from '../../support/s3-stand-in.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { finished } from '../support/operations.js';
import { publishLabels } from '../support/webhooks.js';

const millrace = useMillrace();

// Subscriptions of kind `batch`.
describe('a batch subscription', () => {
  let s3: S3StandIn;
  let [topic, id, path] = ['', '', ''];

  beforeEach(async () => {
    s3 = await S3StandIn.start();
    topic = await millrace().createTopic({ partitions: 2 });
    id = uniqueName('lake');
    path = `/v1/subscriptions/${id}`;
  });
  afterEach(async () => {
    await millrace().must('DELETE', path);
    await s3.stop();
  });

  const subscribe = (limits: object, more: object = {}) => {
    const files = { url: 's3://lake/events', format: 'ndjson', s3: s3.settings, ...more };
    const batch = { ...limits, files };
    return millrace().must('PUT', path, {
      json: { topic, kind: 'batch', start: 'earliest', batch },
    });
  };
  const flush = async () => finished(millrace(), await millrace().call('POST', `${path}/flush`));
  const list = (query = '') => millrace().must<Page<WrittenFile>>('GET', `${path}/files${query}`);
  const stats = () => millrace().must<BatchStats>('GET', `${path}/stats`);
  const contents = async () => (await list()).data.map(({ url }) => labelsIn(s3.objects.get(url)!));
  const health = (failing: boolean) =>
    eventually(stats, ({ failingSince }) => (failingSince !== null) === failing);

  it('writes full batches and the rest by its timer, and lists and announces them', async () => {
    const program = await ForeignProgram.start(millrace().installation, [fileWritten]);
    await publishLabels(millrace(), topic, ...labels('k', 5));
    await subscribe({ maxEvents: 2, maxSeconds: 1 });
    const announced = await program
      .event(fileWritten, (file) => file.subscriptionId === id && file.toOffset === 5)
      .finally(() => program.stop());
    expect(await contents()).toEqual([['k1', 'k2'], ['k3', 'k4'], ['k5']]);
    const { nextCursor } = await list('?limit=2');
    const [last] = (await list(`?cursor=${nextCursor}`)).data;
    expect(last).toMatchObject({
      fromOffset: 4,
      events: 1,
      sizeBytes: s3.objects.get(last!.url)!.length,
    });
    expect(announced).toMatchObject({ ...last });
    expect(await stats()).toMatchObject({
      written: { files: 3, events: 5 },
      partitions: [{ lag: 0 }, { lag: 0 }],
      conditionalWrites: true,
    });
  });

  it('shows wrong credentials as its state, and loses nothing', async () => {
    s3.condition = 'ignored';
    await subscribe({}, { s3: { ...s3.settings, accessKeyId: 'wrong' } });
    await publishLabels(millrace(), topic, 'k1', 'k2');
    expect((await health(true)).lastFailure?.error.message).toContain('InvalidAccessKeyId');
    expect(await stats()).toMatchObject({
      failingSince: expect.any(String),
      written: { files: 0 },
    });
    await subscribe({});
    expect(await flush()).toMatchObject({ type: 'flush', total: 2, delivered: 2 });
    await health(false);
    expect(await contents()).toEqual([['k1', 'k2']]);
    expect(await stats()).toMatchObject({ failingSince: null, conditionalWrites: false });
  });

  it('marks an hour after the files of all partitions, and adds nothing to it later', async () => {
    const time = new Date(Date.now() - 3 * 3_600_000).toISOString();
    const folder = `s3://lake/events/${id}/date=${time.slice(0, 10)}/hour=${time.slice(11, 13)}/`;
    const inFolder = () => [...s3.objects.keys()].filter((url) => url.startsWith(folder));
    await produceTombstones(millrace(), topic, time);
    await subscribe({ maxEvents: 1 }, { successMarker: true });
    await eventually(() => s3.objects.has(`${folder}_SUCCESS`), Boolean);
    await produceTombstones(millrace(), topic, time);
    await flush();
    expect(inFolder().slice(2)).toEqual([`${folder}_SUCCESS`]);
    const rows = (await list()).data.flatMap(({ url }) => rowsOf(s3.objects.get(url)!));
    expect(rows).toMatchObject(
      Array.from({ length: 4 }, () => ({ key: 'k', data: null, timestamp: time })),
    );
    expect((await stats()).completeBefore! > time).toBe(true);
  });

  it('writes a backlog into the folders of its days, also after a seek', async () => {
    const days = [3, 2].map((ago) => new Date(Date.now() - ago * 86_400_000).toISOString());
    for (const time of days) await produceTombstones(millrace(), topic, time);
    await subscribe({}, { partitionBy: 'day' });
    await flush();
    const json = { to: 'earliest' };
    await finished(millrace(), await millrace().call('POST', `${path}/seek`, { json }));
    await flush();
    const places = (await list()).data.flatMap(({ url }) =>
      rowsOf(s3.objects.get(url)!).map((row) => `${row.timestamp} ${/date=[^/]+/.exec(url)![0]}`),
    );
    expect(places.sort()).toEqual(
      days.flatMap((time) => Array(4).fill(`${time} date=${time.slice(0, 10)}`)),
    );
  });

  it('ends the failure and the flush of a partition that a recreated topic lacks', async () => {
    s3.script = ({ isFile }, serve) => (isFile ? s3Error(403, 'AccessDenied') : serve());
    await produceTombstones(millrace(), topic, new Date().toISOString());
    await subscribe({});
    const flushing = await millrace().call('POST', `${path}/flush`);
    await eventually(
      () => new Set(s3.uploads.map(({ url }) => url)),
      ({ size }) => size === 2,
    );
    await health(true);
    await millrace().must('POST', `${path}/pause`);
    await recreateWithOnePartition(millrace(), topic);
    s3.script = ({ url }, serve) => (url.includes('/p1-') ? s3Error(403, 'AccessDenied') : serve());
    await millrace().must('POST', `${path}/resume`);
    await finished(millrace(), flushing);
    await health(false);
    expect((await millrace().must<Page<object>>('GET', `${path}/gaps`)).data).toContainEqual(
      expect.objectContaining({ partition: 1, fromOffset: 0, toOffset: 1, reason: 'deleted' }),
    );
  });

  it('refuses a flush while it is paused', async () => {
    await subscribe({});
    await millrace().must('POST', `${path}/pause`);
    const { body } = await eventually(
      () => millrace().call('POST', `${path}/flush`),
      ({ status }) => status === 409,
    );
    expect(body).toMatchObject({ code: 'BATCHES.FLUSH_REFUSED' });
  });
});

const kafkaOf = ({ installation }: MillraceClient): Kafka =>
  new Kafka({ brokers: [...installation.kafka.brokers], logLevel: logLevel.NOTHING });

async function recreateWithOnePartition(client: MillraceClient, topic: string) {
  const admin = kafkaOf(client).admin();
  await admin.connect();
  try {
    await admin.deleteTopics({ topics: [topic] });
    await eventually(
      () => admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false }),
      Boolean,
    );
    // The controller answers before the broker knows.
    await untilMatches(() => admin.fetchTopicMetadata({ topics: [topic] }), {
      topics: [{ partitions: [{ partitionId: 0 }] }],
    });
  } finally {
    await admin.disconnect();
  }
}

/** Writes one into each partition, with a timestamp of the producer's choice. */
async function produceTombstones(client: MillraceClient, topic: string, time: string) {
  const message = { key: 'k', value: null, timestamp: String(Date.parse(time)) };
  const messages = [0, 1].map((partition) => ({ ...message, partition }));
  await produce(client.installation.kafka.brokers, topic, messages);
}

// Workers go through the past of a topic.
describe('a batch job', () => {
  it('works through the events before its creation, and retries a failed slice', async () => {
    const topic = await millrace().createTopic({ partitions: 2 });
    const ids = ['a', 'b', 'c', 'd', 'e'];
    for (const id of ids) await millrace().publish(topic, { id }, { id });
    const job = await BatchJob.create(millrace(), { topic, sliceEvents: 2 });
    await millrace().publish(topic, {}, { id: 'too-late' });
    const key = await millrace().createKey({ scopes: ['consume'], topics: [topic] });
    const worker = new BatchJob(millrace().as(key), job.id);

    const { lease } = await worker.claim();
    await worker.post('fail', { lease, error: 'The warehouse is down.' });
    await worker.work();
    expect(await job.get()).toMatchObject({ status: 'failed', slices: { failed: 1, done: 2 } });
    expect(await job.slices('&status=failed')).toMatchObject([{ error: 'The warehouse is down.' }]);
    expect(await millrace().must('GET', '/v1/batch-jobs?status=failed')).toMatchObject({
      data: [{ id: job.id }],
    });

    expect(await job.post('retry')).toMatchObject({ remainingSeconds: expect.any(Number) });
    await worker.work();
    expect(await job.get()).toMatchObject({ status: 'done', offsets: { total: 5, done: 5 } });
    expect(await job.workedIds()).toEqual(ids);
  });
});
