/** A consumer for each kind of subscription, behind one interface. Events have labels as data. */
import type { SubscriptionKind } from '#model/subscriptions/subscription-state.js';
import type { MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { labelsIn } from '../../support/file-rows.js';
import { LabelledReceiver } from '../../support/labelled-receiver.js';
import { S3StandIn } from '../../support/s3-stand-in.js';
import { envelopes, SseConnection } from '../../support/sse.js';
import { labelsOf, QueueWorker } from './queue-worker.js';
import type { WebhookStats } from './webhooks.js';

/** Takes the events of a subscription, each key in order, and confirms them. */
export interface Consumer {
  /** Of the subscription. */
  readonly id: string;
  /** Labels of the confirmed events. */
  readonly taken: readonly string[];
  /** Takes the next events, if the kind needs a request for that. */
  step?(): Promise<unknown>;
  /** Whether the module that delivers knows of a pause. May take events. */
  isPaused(): Promise<boolean>;
  /** Call it after the deletion. Waits until the id no longer leads to the deleted subscription. */
  close(): Promise<unknown>;
}

/** @param create creates the subscription, with the settings of its kind */
type OpenConsumer = (
  millrace: MillraceClient,
  create: (settings: object) => Promise<{ readonly id: string }>,
) => Promise<Consumer>;

const stream: OpenConsumer = async (millrace, create) => {
  const { id } = await create({});
  const connection = await SseConnection.open(millrace, id);
  const taken: string[] = [];
  let paused = false;
  const step = async (): Promise<boolean> => {
    const { event, data, id: cursor } = (await connection.next())!;
    if (event === 'paused' || event === 'resumed') paused = event === 'paused';
    if (event !== undefined || data === undefined) return paused;
    if (paused) throw new Error(`A paused stream delivered ${data}`);
    const { status } = await millrace.call('POST', `/v1/streams/${id}/commit`, {
      json: { cursor },
    });
    // 409: the event was read at the place from before a seek.
    expect([200, 409]).toContain(status);
    if (status === 200) taken.push(String(envelopes([{ data }])[0]!.event['data']));
    return paused;
  };
  const close = () =>
    eventually(
      () => connection.next(),
      (message) => message === undefined,
    );
  return { id, taken, step, isPaused: async () => paused || step(), close };
};

const queue: OpenConsumer = async (millrace, create) => {
  const { id } = await create({ queue: { ordering: 'key' } });
  const worker = new QueueWorker(millrace, id);
  const taken: string[] = [];
  const step = async (): Promise<boolean> => {
    const { messages, status } = await worker.receive();
    if (messages.length > 0) await worker.settle('ack', messages);
    taken.push(...labelsOf(messages));
    return status === 'paused';
  };
  const close = () =>
    eventually(
      () => worker.post('ack', { receipts: ['none'] }),
      ({ status }) => status === 404,
    );
  return { id, taken, step, isPaused: step, close };
};

const webhook: OpenConsumer = async (millrace, create) => {
  const endpoint = await LabelledReceiver.listen();
  const { id } = await create({ webhook: { url: endpoint.receiver.url, ordering: 'key' } });
  const isPaused = async (): Promise<boolean> => {
    // A tenant's key gets no partitions.
    const admin = millrace.as(millrace.installation.adminKey);
    const stats = await admin.must<WebhookStats>('GET', `/v1/subscriptions/${id}/stats`);
    return stats.partitions.every(({ behind }) => behind?.reason === 'halted');
  };
  return { id, taken: endpoint.taken, isPaused, close: () => endpoint.close() };
};

const batch: OpenConsumer = async (millrace, create) => {
  const s3 = await S3StandIn.start();
  const taken: string[] = [];
  s3.script = ({ method, isFile, url, body }, serve) => {
    if (method === 'PUT' && isFile && !s3.objects.has(url)) taken.push(...labelsIn(body));
    return serve();
  };
  const { id } = await create({
    batch: { maxEvents: 1, files: { url: 's3://lake', format: 'ndjson', s3: s3.settings } },
  });
  const isPaused = async (): Promise<boolean> =>
    (await millrace.call('POST', `/v1/subscriptions/${id}/flush`)).status === 409;
  return { id, taken, isPaused, close: () => s3.stop() };
};

/** The compiler requires a consumer for a new kind. */
export const consumers: Readonly<Record<SubscriptionKind, OpenConsumer>> = {
  stream,
  queue,
  webhook,
  batch,
};
