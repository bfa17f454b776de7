import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();

describe('a unique job', () => {
  const publish = (topic: string, data: string, more = {}) =>
    millrace().call('POST', `/v1/topics/${topic}/events`, {
      headers: { 'content-type': 'application/cloudevents+json' },
      json: { specversion: '1.0', id: data, source: '/', type: 't', uniquekey: 'u', data, ...more },
    });

  it('refuses another key', async () => {
    const topic = await millrace().createTopic();
    const keys = [{ partitionkey: 'k' }, { partitionkeybase64: 'AA==' }, { uniquekey: '' }];
    for (const more of keys)
      expect(await publish(topic, 'a', more)).toMatchObject({
        status: 400,
        body: { detail: expect.stringContaining('uniquekey') },
      });
  });

  it('runs at the time of the first job, with the data of the last', async () => {
    const queue = millrace()
      .library()
      .queue<{ save: string }>(await millrace().createTopic());
    const first = await queue.add('save', 'old', { uniqueKey: 'u', delaySeconds: 2 });
    const last = await queue.add('save', 'new', { uniqueKey: 'u', delaySeconds: 3_600 });
    const worker = queue.work({ save: ({ data }) => data });
    try {
      expect(await queue.result(first.id)).toBe('new');
      expect(await queue.get(first.id)).toMatchObject({ state: 'skipped', reason: 'superseded' });
      expect(await queue.get(last.id)).toMatchObject({ state: 'completed' });
    } finally {
      await worker.close();
    }
  });

  it('shows as one delayed job with a duplicate that has no delay, until a retry', async () => {
    const queue = millrace()
      .library()
      .queue<{ save: string }>(await millrace().createTopic());
    await queue.add('save', 'old', { uniqueKey: 'u', delaySeconds: 3_600 });
    const { id } = await queue.add('save', 'new', { uniqueKey: 'u' });
    expect(await queue.counts()).toMatchObject({ delayed: 1, waiting: 0 });
    await eventually(
      () => queue.get(id),
      (job) => job?.state === 'delayed',
    );
    expect((await queue.list({ state: 'delayed' })).data).toMatchObject([{ id }]);
    await eventually(
      () => queue.retry(id),
      ({ total }) => total === 1,
    );
    await eventually(
      () => queue.get(id),
      (job) => job?.state === 'waiting',
    );
  });

  it('is not superseded after a redrive, and does not run beside its duplicate', async () => {
    const topic = await millrace().createTopic({ partitions: 3 });
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    await publish(topic, 'dead');
    await worker.settle('reject', await worker.lease(1));
    await millrace().library().subscriptions.retry(worker.id, { state: 'dead' });
    await eventually(
      () =>
        millrace().must<{ waiting: number; waitingInOrder: number }>(
          'GET',
          `/v1/queues/${worker.id}/stats`,
        ),
      ({ waiting, waitingInOrder }) => waiting - waitingInOrder === 1,
    );
    await publish(topic, 'new');
    for (const data of ['dead', 'new']) {
      const leased = await worker.lease(1);
      expect(leased).toMatchObject([{ key: 'u', event: { data } }]);
      expect((await worker.receive()).messages).toEqual([]);
      await worker.settle('ack', leased);
    }
  });

  it('is an ordinary event in a dead-letter topic', async () => {
    const [topic, target] = [await millrace().createTopic(), await millrace().createTopic()];
    const queue = { deadLetterTopic: target };
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic, { queue }));
    const next = new QueueWorker(millrace(), await millrace().createQueue(target));
    await publish(topic, 'a');
    await worker.settle('reject', await worker.lease(1));
    expect((await next.lease(1))[0]!.event).not.toHaveProperty('uniquekey');
  });
});
