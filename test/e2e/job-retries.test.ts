import { uniqueName } from '../support/client.js';
import { useMillrace } from '../support/use-millrace.js';
import { QueueWorker } from './support/queue-worker.js';

const millrace = useMillrace();

async function setUp(settings: object) {
  const topic = await millrace().createTopic({ partitions: 1 });
  const id = await millrace().createQueue(topic, { queue: settings });
  const client = millrace().library();
  return {
    topic,
    id,
    client,
    queue: client.queue(id, { topic }),
    worker: new QueueWorker(millrace(), id),
  };
}

describe('a snoozed job', () => {
  it('is delayed in its record, its list and the counts', async () => {
    const { id, queue, worker } = await setUp({});
    const job = await queue.add('poll', {});
    await worker.settle('release', await worker.lease(1), { delaySeconds: 600, progress: 7 });
    const shown = { state: 'delayed', attempts: 0, progress: 7, error: null };
    expect(await queue.get(job.id)).toMatchObject(shown);
    expect(await queue.list({ state: 'delayed' })).toMatchObject({ data: [shown] });
    expect(await millrace().must('GET', `/v1/queues/${id}/stats`)).toMatchObject({
      delayed: 1,
      retrying: 0,
    });
  });
});

describe("a job's own attempts and backoff", () => {
  const extensions = { maxattempts: 2, backoffseconds: 0 };

  it('apply again after a retry of the dead job', async () => {
    const { topic, id, client, queue, worker } = await setUp({
      retry: { backoffSeconds: [3_600] },
    });
    const { messageId } = await client.publish(topic, { extensions });
    for (let round = 0; round < 2; round += 1) {
      await worker.settle('nack', await worker.lease(1));
      await worker.settle('nack', await worker.lease(1));
      expect(await queue.get(messageId)).toMatchObject({
        state: 'dead',
        attempts: 2,
        maxAttempts: 2,
      });
      await client.subscriptions.retry(id, { state: 'dead' });
    }
  });

  it.each([
    { maxattempts: 0 },
    { maxattempts: 1_001 },
    { backoffseconds: '1,,2' },
    { backoffseconds: '1,7200' },
    { backoffseconds: Array(33).fill(1).join() },
  ])('are refused as %j', async (wrong) => {
    const topic = await millrace().createTopic({ partitions: 1, retentionSeconds: 3_600 });
    await expect(
      millrace()
        .library()
        .publish(topic, { extensions: wrong as never }),
    ).rejects.toThrow(/`(maxAttempts|backoffSeconds)`/);
  });

  it.each([
    ["a tenant's", 'acme', 1],
    ["the operator's", undefined, 2],
  ])('from %s key give a published or scheduled job its limit', async (_, tenant, maxAttempts) => {
    const { topic, queue, worker } = await setUp({ retry: { maxAttempts: 1 } });
    const key = await millrace().createKey({ scopes: ['publish', 'manage'], tenant });
    const headers = { 'content-type': 'application/cloudevents+json' };
    for (const route of ['events', 'scheduled-events?delaySeconds=0']) {
      const event = {
        specversion: '1.0',
        id: uniqueName('job'),
        source: '/',
        type: 'a',
        tenant: 'acme',
        ...extensions,
      };
      await millrace().must('POST', `/v1/topics/${topic}/${route}`, {
        key,
        headers,
        body: JSON.stringify(event),
      });
      const [message] = await worker.lease(1);
      expect(await queue.get(message!.messageId)).toMatchObject({ maxAttempts });
      expect('lastDelivery' in message!).toBe(maxAttempts === 1);
    }
    const json = { topic, everySeconds: 3_600, event: extensions };
    const { event } = await millrace().must<{ event: object }>(
      'PUT',
      `/v1/schedules/${uniqueName('runs')}?tenant=acme`,
      { key, json },
    );
    expect('millracecapped' in event).toBe(tenant !== undefined);
  });
});
