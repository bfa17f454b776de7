import { QueueWorker } from '../../e2e/support/queue-worker.js';
import { uniqueName, type MillraceClient } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';

/** Is in every payload, progress, result and worker's error of the shop. */
export const PRIVATE = 'ada@example.com';

const order = (id: string) => ({
  id,
  type: 'order.placed',
  tenant: 'acme',
  data: { to: PRIVATE },
  extensions: { correlationid: 'saga' },
});

/** Leaves the first four jobs completed, dead, retrying and running. */
async function work(millrace: MillraceClient, queue: string): Promise<void> {
  const worker = new QueueWorker(millrace, queue);
  const [done, dead, failed, running] = await worker.lease(4);
  await worker.settle('ack', [done!], { result: { sentTo: PRIVATE } });
  await worker.settle('reject', [dead!], { reason: `Unknown: ${PRIVATE}` });
  await worker.settle('nack', [failed!], { reason: `Busy: ${PRIVATE}`, delaySeconds: 3600 });
  const json = { receipts: [running!.receipt], progress: { at: PRIVATE }, leaseSeconds: 3600 };
  await millrace.must('POST', `/v1/queues/${queue}/extend`, { json });
}

async function failBatchJob(millrace: MillraceClient, topic: string): Promise<string> {
  const { id } = await millrace.must<{ id: string }>('POST', '/v1/batch-jobs', { json: { topic } });
  const { lease } = await millrace.must('POST', `/v1/batch-jobs/${id}/claim`);
  await millrace.must('POST', `/v1/batch-jobs/${id}/fail`, { json: { lease, error: PRIVATE } });
  return id;
}

/** One event waits. The other one fails, because the topic has become too small for it. */
async function scheduleEvents(millrace: MillraceClient, topic: string): Promise<void> {
  const client = millrace.library();
  const path = `/v1/topics/${topic}/scheduled-events`;
  await client.schedule(topic, order('later'), { delaySeconds: 3600 });
  const large = { id: 'large', type: 'order.due', source: '/shop', data: PRIVATE.repeat(500) };
  await client.schedule(topic, large, { delaySeconds: 3600 });
  await millrace.must('PUT', `/v1/topics/${topic}`, { json: { maxEventBytes: 4096 } });
  await millrace.must('PATCH', `${path}/large?source=/shop`, { json: { delaySeconds: 0 } });
  await eventually(
    () => millrace.must<{ data: object[] }>('GET', `${path}?status=failed`),
    ({ data }) => data.length === 1,
  );
}

/** A topic with something for each page of the console. Its schedule and source have its name. */
export async function troubledShop(millrace: MillraceClient, s3: object) {
  const topic = await millrace.createTopic({ partitions: 1 }, uniqueName('orders'));
  const put = (path: string, json: object) => millrace.must('PUT', `/v1/${path}`, { json });
  await put('tenants/acme', { name: 'Acme' });
  await put(`topics/${topic}/schemas/order.placed`, { schema: { type: 'object' } });
  const queue = await millrace.createQueue(topic, { queue: { resultSeconds: 3600 } });
  await millrace.createQueue(topic, { filter: { exact: { type: 'order.paid' } } });
  const stream = await millrace.createStream(topic);
  const batch = uniqueName('batch');
  const files = { url: 's3://lake/orders', s3 };
  await put(`subscriptions/${batch}`, { topic, kind: 'batch', batch: { files } });
  const endpoint = { url: 'http://127.0.0.1:1/hook', retry: { maxAttempts: 1 } };
  const webhook = await millrace.createWebhook(topic, endpoint, { tenant: 'acme' });
  for (const at of [0, 1, 2, 3, 4]) await millrace.library().publish(topic, order(`order-${at}`));
  await work(millrace, queue);
  await millrace.must('POST', `/v1/subscriptions/${batch}/flush`);
  const event = { type: 'report.due', data: { to: PRIVATE } };
  await put(`schedules/${topic}`, { topic, cron: '0 9 29 2 *', timezone: 'UTC', event });
  await put(`sources/${topic}`, { topic, provider: 'stripe', secrets: ['whsec_example'] });
  await millrace.call('POST', `/in/${topic}`, { json: {} });
  await scheduleEvents(millrace, topic);
  await eventually(
    () =>
      millrace.must<{ data: object[] }>(
        'GET',
        `/v1/subscriptions/${webhook}/attempts?partition=0&offset=0`,
      ),
    ({ data }) => data.length > 0,
  );
  return { topic, queue, stream, webhook, batch, batchJob: await failBatchJob(millrace, topic) };
}

/** The ids of a `troubledShop`. */
export type Shop = Awaited<ReturnType<typeof troubledShop>>;
