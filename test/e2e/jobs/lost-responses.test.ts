import { uniqueName } from '../../support/client.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';

const millrace = useMillrace();

describe('an add whose response is lost', () => {
  /**
   * A queue whose client never gets the first response to a publish.
   * @param declaresRepeats false: like a client that just sends its request again
   */
  function queueWithLostResponses(declaresRepeats = true, ordering?: 'key') {
    let attempts = 0;
    const lossy = async (url: string, init: RequestInit) => {
      if (!/\/events(\?|$)/.test(url)) return fetch(url, init);
      const text = init.body as string;
      const body = declaresRepeats ? text : text.replace(/"firstAttemptAgeSeconds":[^,]+,/, '');
      const response = await fetch(url, { ...init, body });
      if ((attempts += 1) % 2 === 0) return response;
      await response.text();
      throw new TypeError('The connection was reset.');
    };
    const client = millrace().library({ fetch: lossy, onRetry: () => {} });
    return client.queue(uniqueName('topic'), ordering && { ordering });
  }

  it.concurrent('makes one job for each call, also if the calls share an id', async () => {
    const queue = queueWithLostResponses();
    await queue.add('t', 'generated');
    for (const _ of [1, 2]) await queue.add('t', 'own', { id: 'report' });
    const { data: jobs } = await queue.list({ state: 'waiting' });
    expect(jobs.map(({ data }) => data).sort()).toEqual(['generated', 'own', 'own']);
  });

  it.concurrent('is cancelled with all its copies, but without other calls of its id', async () => {
    const queue = queueWithLostResponses(false);
    const generated = await queue.add('t', 'generated');
    await queue.add('t', 'earlier', { id: 'report' });
    const own = await queue.add('t', 'later', { id: 'report' });
    expect(await queue.counts()).toMatchObject({ waiting: 6 });
    for (const { id } of [generated, own])
      expect(await queue.cancel(id)).toMatchObject({ state: 'cancelled' });
    const { data: jobs } = await queue.list({ state: 'waiting' });
    expect(jobs.map(({ data }) => data)).toEqual(['earlier', 'earlier']);
    // A position names one copy.
    await queue.cancel(jobs[1]!);
    expect(await queue.counts()).toMatchObject({ waiting: 1 });
  });

  it.concurrent('is cancelled without running the copy that waits behind its retry', async () => {
    const queue = queueWithLostResponses(false, 'key');
    const { id } = await queue.add('t', 1, { key: 'k' });
    const worker = new QueueWorker(millrace(), queue.id);
    await worker.settle('nack', await worker.lease(1), { delaySeconds: 600 });
    const next = worker.lease(1);
    expect(await queue.cancel(id)).toMatchObject({ state: 'cancelled' });
    await queue.add('t', 2, { key: 'k' });
    expect(await next).toMatchObject([{ event: { data: 2 } }]);
  });

  it.concurrent('is cancelled if a copy is older than the queue, and spares other data with its id', async () => {
    const client = millrace().library();
    const topic = await millrace().createTopic();
    const { id, messageId } = await client.publish(topic, { data: 1 });
    const queue = await millrace().createQueue(topic, { start: 'latest' });
    for (const data of ['another job', 1])
      await millrace().must('POST', `/v1/topics/${topic}/events?id=${id}`, { json: data });
    const cancelled = await client.queue(queue, { topic }).cancel(messageId);
    expect(cancelled).toMatchObject({ state: 'cancelled', offset: 2 });
    const { data: jobs } = await client.queue(queue, { topic }).list({ state: 'waiting' });
    expect(jobs).toMatchObject([{ data: 'another job' }]);
  });

  it.concurrent('is not called cancelled while a copy runs, or after one has run', async () => {
    const queue = queueWithLostResponses(false);
    const worker = new QueueWorker(millrace(), queue.id);
    const finished = await queue.add('t', 1);
    await worker.settle('ack', await worker.lease(1));
    await expect(queue.cancel(finished.id)).rejects.toMatchObject({ code: 'JOBS.FINISHED' });
    const running = await queue.add('t', 2);
    expect(await worker.lease(1)).toMatchObject([{ event: { data: 2 } }]);
    expect(await queue.cancel(running.id)).toMatchObject({
      state: 'running',
      reason: 'cancelling',
    });
    expect((await worker.receive()).messages).toEqual([]);
  });
});
