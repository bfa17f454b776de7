import { eventually } from '../support/eventually.js';
import { useMillrace } from '../support/use-millrace.js';
import { QueueWorker } from './support/queue-worker.js';

const millrace = useMillrace();

describe('a unique job', () => {
  const publish = (topic: string, data: string, more = {}) =>
    millrace().call('POST', `/v1/topics/${topic}/events`, {
      headers: { 'content-type': 'application/cloudevents+json' },
      json: { specversion: '1.0', id: data, source: '/', type: 't', uniquekey: 'u', data, ...more },
    });

  it('refuses another key and a delay', async () => {
    const topic = await millrace().createTopic();
    const keys = [{ partitionkey: 'k' }, { partitionkeybase64: 'AA==' }, { uniquekey: '' }];
    for (const more of [...keys, { delayseconds: 1 }])
      expect(await publish(topic, 'a', more)).toMatchObject({
        status: 400,
        body: { detail: expect.stringContaining('uniquekey') },
      });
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
