import type { JobOutcome } from '@millrace/client';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';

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

  it.concurrent('apply again after a retry of the dead job', async () => {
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

  it('are refused beyond their limits, or in another form', async () => {
    const topic = await millrace().createTopic({ partitions: 1, retentionSeconds: 3_600 });
    const client = millrace().library();
    for (const wrong of [
      { maxattempts: 0 },
      { maxattempts: 1_001 },
      { backoffseconds: '1,,2' },
      { backoffseconds: '1,7200' },
      { backoffseconds: Array(33).fill(1).join() },
    ])
      await expect(client.publish(topic, { extensions: wrong as never })).rejects.toThrow(
        /`(maxAttempts|backoffSeconds)`/,
      );
  });

  it.concurrent.each([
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

describe('a worker on the outcomes', () => {
  it.concurrent.each([false, true])(
    'gets each dead job with its data (moved: %s)',
    async (isMoved) => {
      const outcomeTopic = await millrace().createTopic({ partitions: 1, openToTenants: false });
      const deadLetterTopic = isMoved ? await millrace().createTopic({ partitions: 1 }) : null;
      const retry = { maxAttempts: 1, maxLostLeases: 2, backoffSeconds: [] };
      const { id, client, queue, worker } = await setUp({ outcomeTopic, deadLetterTopic, retry });
      const ends = [
        ['QUEUES.RETURNED', 'nack', {}],
        ['QUEUES.REJECTED', 'reject', {}],
        ['QUEUES.NO_HANDLER', 'release', { unhandledSeconds: 0 }],
        ['QUEUES.DELAY_INVALID', 'release', { delaySeconds: 30 * 86_400 }],
        ['QUEUES.LEASE_EXPIRED', 'extend', { leaseSeconds: 1 }],
      ] as const;
      const dead: unknown[] = [];
      const stop = new AbortController();
      const filter = { exact: { type: 'millrace.message.dead' } };
      const working = client
        .queue(`${id}-dead`, { topic: outcomeTopic, filter })
        .work(async ({ data }) => void dead.push(await queue.get(data as JobOutcome)), {
          signal: stop.signal,
          concurrency: 1,
        });
      try {
        for (const [code, verb, more] of ends) {
          await queue.add('import', { code });
          await worker.settle(verb, await worker.lease(1), more);
        }
        expect(await worker.lease(1, { leaseSeconds: 1 })).toMatchObject([
          { deliveryCount: 1, alone: true },
        ]);
        await eventually(
          async () => dead.length,
          (count) => count >= ends.length,
        );
        expect(dead).toMatchObject(
          ends.map(([code]) => ({ state: 'dead', data: { code }, error: { code } })),
        );
      } finally {
        stop.abort();
        await working;
      }
    },
  );
});
