import { uniqueName } from '../support/client.js';
import { untilMatches } from '../support/until-passes.js';
import { useMillrace } from '../support/use-millrace.js';
import { QueueWorker } from './support/queue-worker.js';
import { publishLabels } from './support/webhooks.js';

const millrace = useMillrace();

describe("the list of a queue's jobs", () => {
  it('shows progress, worker, result and error, and follows the actions', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await publishLabels(millrace(), topic, 'older');
    const id = await millrace().createQueue(topic, { queue: { resultSeconds: 600 } });
    const [worker, client] = [new QueueWorker(millrace(), id), millrace().library()];
    const list = async (options = {}) => (await client.jobPage(id, options)).data;
    await publishLabels(millrace(), topic, 'a', 'b', 'c', 'd', 'e');
    const [a, b, c, d] = await worker.lease(4, { worker: 'w1' });
    // These leases have no rows yet.
    expect(await list({ state: 'running' })).toHaveLength(4);
    await worker.settle('ack', [a!], { result: { rows: 7 } });
    await worker.settle('reject', [b!], { reason: 'Bad.', stack: 'at b', progress: 9 });
    await worker.settle('nack', [c!], { reason: 'Later.', delaySeconds: 600 });
    await worker.settle('extend', [d!], { progress: { row: 4 }, leaseSeconds: 600 });
    const debug = { worker: 'w1' };
    await untilMatches(
      () => list({ state: 'running' }),
      [{ id: 'd', progress: { row: 4 }, debug }],
    );
    expect(await list({ state: 'retrying' })).toMatchObject([
      { id: 'c', attempts: 1, error: { message: 'Later.' }, debug },
    ]);
    expect(await list({ state: 'dead' })).toMatchObject([
      { event: { data: 'b' }, progress: 9, error: { message: 'Bad.' }, debug: { stack: 'at b' } },
    ]);
    await client.cancelJob(id, (await list())[0]!);
    expect(await list({ state: 'finished' })).toMatchObject([
      { id: 'e', outcome: 'cancelled' },
      { id: 'a', outcome: 'delivered', result: { rows: 7 } },
    ]);
    await client.subscriptions.retry(id, { state: 'dead' });
    expect(await list()).toMatchObject([{ id: 'b' }]);
    await worker.settle('reject', await worker.lease(1), { reason: 'Worse.' });
    expect(await list({ state: 'dead' })).toMatchObject([{ error: { message: 'Worse.' } }]);
    await client.subscriptions.deleteDeadLetters(id, { all: true });
    expect(await list({ state: 'dead' })).toEqual([]);
    const { nextCursor: cursor } = await client.jobPage(id, { state: 'finished', limit: 1 });
    await expect(list({ cursor })).rejects.toMatchObject({ status: 400 });
  });

  it('has both dead letters of a replayed job', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    await publishLabels(millrace(), topic, 'a');
    await worker.settle('reject', await worker.lease(1));
    await millrace().must('POST', `/v1/subscriptions/${worker.id}/seek`, {
      json: { to: 'earliest' },
    });
    await worker.settle('reject', await worker.lease(1));
    const { data } = await millrace().library().jobPage(worker.id, { state: 'dead', limit: 1 });
    expect(new Set(data.map(({ deadLetterId }) => deadLetterId)).size).toBe(2);
  });

  it('shows each key only what it may see', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const tenant = uniqueName('red');
    const whole = await millrace().createQueue(topic);
    const own = await millrace().createQueue(topic, {
      tenant,
      filter: { exact: { type: 'mail' } },
    });
    await millrace().publish(topic, 1, { id: 'foreign', type: 'mail', tenant: 'blue', key: 'k' });
    await millrace().publish(topic, 2, { id: 'filtered', type: 'sms', tenant });
    for (const id of 'ab') await millrace().publish(topic, 3, { id, type: 'mail', tenant });
    const worker = new QueueWorker(millrace(), own);
    await worker.settle('ack', (await worker.lease(2, { worker: 'w1' })).slice(0, 1));
    const clientOf = async (rights: Record<string, unknown>) =>
      millrace().library({ apiKey: await millrace().createKey(rights) });
    const customer = await clientOf({ scopes: ['consume'], tenant, topics: [topic] });
    expect((await customer.jobPage(own, { state: 'finished' })).data).toMatchObject([{ id: 'a' }]);
    const [running] = (await customer.jobPage(own, { state: 'running' })).data;
    expect([running!.id, running!.debug]).toEqual(['b', undefined]);
    const listed: string[] = [];
    for await (const job of millrace().library().listJobs([own, own], { state: 'finished' }))
      listed.push(`${job.queue} ${job.id}`);
    expect(listed).toEqual([`${own} a`, `${own} a`]);
    await expect(customer.jobPage(whole)).rejects.toMatchObject({ status: 404 });
    await expect(customer.jobPage(own, { tenant: 'blue' })).rejects.toMatchObject({ status: 403 });
    const manager = await clientOf({ scopes: ['manage'] });
    for (const only of [{ tenant: 'blue' }, { key: 'k' }]) {
      const { data } = await manager.jobPage(whole, only);
      expect(data.map(({ id, event }) => [id, event])).toEqual([['foreign', undefined]]);
    }
  });
});
