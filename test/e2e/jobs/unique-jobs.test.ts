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
    const topic = await millrace().createTopic({ partitions: 1 });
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

  it.concurrent.each([
    ['in memory', 0],
    ['among many that have left memory', 1_100],
  ])('passes a retry and a cancellation on to the job that runs, %s', async (_where, others) => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const queue = millrace().library().queue(topic);
    const keys = ['first', 'by id', 'newest', 'cancel first', 'cancel newest'];
    const addAll = (data: string) =>
      Promise.all(
        [...keys, ...Array.from({ length: others }, (_, at) => `${at}`)].map((uniqueKey) =>
          queue.add('t', `${data} ${uniqueKey}`, { uniqueKey, delaySeconds: 3_600 }),
        ),
      );
    const delayed = (count: number) =>
      eventually(
        () => queue.counts(),
        (counts) => counts.delayed === count,
      );
    const old = await addAll('old');
    await delayed(old.length);
    const newest = await addAll('new');
    await eventually(
      () => queue.get(old.at(-1)!.id),
      (job) => job?.reason === 'superseded',
    );
    await delayed(old.length);

    for (const job of [old[3]!, newest[4]!])
      expect(await queue.cancel(job.id)).toMatchObject({ state: 'cancelled' });
    const { subscriptions } = millrace().library();
    expect(await queue.retry(old[0]!.id)).toMatchObject({ total: 1 });
    expect(await subscriptions.retry(topic, { ids: [old[1]!.id] })).toMatchObject({ total: 1 });
    expect(await queue.retry(newest[2]!.id)).toMatchObject({ total: 1 });
    const worker = queue.work(({ data }) => data);
    try {
      const results = await Promise.all(old.slice(0, 3).map(({ id }) => queue.result(id)));
      expect(results).toEqual(['new first', 'new by id', 'new newest']);
      await expect(queue.cancel(old[0]!.id)).rejects.toMatchObject({ code: 'JOBS.FINISHED' });
      await delayed(others);
    } finally {
      await worker.close();
    }
    await subscriptions.delete(topic);
  });

  it('is cancelled with duplicates that the queue has not read, and while more arrive', async () => {
    const queue = millrace()
      .library()
      .queue(await millrace().createTopic());
    const add = (uniqueKey: string) => queue.add('t', null, { uniqueKey });
    await add('quiet');
    await queue.cancel((await add('quiet')).id);
    expect(await queue.counts()).toMatchObject({ waiting: 0 });

    const { id } = await add('busy');
    const cancelled = new AbortController();
    const cancelling = queue.cancel(id).finally(() => cancelled.abort());
    while (!cancelled.signal.aborted) await add('busy');
    expect(await cancelling).toMatchObject({ state: 'cancelled' });
  });

  it.concurrent('is not superseded after a redrive, and does not run beside its duplicate', async () => {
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

  it.concurrent('is an ordinary event in a dead-letter topic', async () => {
    const [topic, target] = [
      await millrace().createTopic({ partitions: 1 }),
      await millrace().createTopic({ partitions: 1 }),
    ];
    const queue = { deadLetterTopic: target };
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic, { queue }));
    const next = new QueueWorker(millrace(), await millrace().createQueue(target));
    await publish(topic, 'a');
    await worker.settle('reject', await worker.lease(1));
    expect((await next.lease(1))[0]!.event).not.toHaveProperty('uniquekey');
  });
});
