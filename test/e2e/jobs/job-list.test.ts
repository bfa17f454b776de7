import { uniqueName } from '../../support/client.js';
import { untilMatches } from '../../support/until-passes.js';
import { useMillrace } from '../../support/use-millrace.js';
import { QueueWorker } from '../support/queue-worker.js';
import { publishLabels } from '../support/webhooks.js';

const millrace = useMillrace();

describe("the list of a queue's jobs", () => {
  it('shows progress, worker, result and error, and follows the actions', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    await publishLabels(millrace(), topic, 'older');
    const id = await millrace().createQueue(topic, { queue: { resultSeconds: 600 } });
    const [worker, client] = [new QueueWorker(millrace(), id), millrace().library()];
    const list = async (options = {}) => (await client.queue(id).list(options)).data;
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
      [{ eventId: 'd', progress: { row: 4 }, debug }],
    );
    expect(await list({ state: 'retrying' })).toMatchObject([
      { eventId: 'c', attempts: 1, error: { message: 'Later.' }, debug },
    ]);
    expect(await list({ state: 'dead' })).toMatchObject([
      { data: 'b', progress: 9, error: { message: 'Bad.' }, debug: { stack: 'at b' } },
    ]);
    await client.queue(id).cancel((await list({ state: 'waiting' }))[0]!);
    const ran = { attempts: 1, startedAt: expect.any(String) };
    const ended = { ...ran, finishedAt: expect.any(String) };
    const all = await list();
    expect(all).toMatchObject([
      { eventId: 'e', state: 'cancelled', startedAt: null, finishedAt: expect.any(String) },
      { eventId: 'd', state: 'running', ...ran, finishedAt: null },
      { eventId: 'c', state: 'retrying', ...ran, nextAttemptAt: expect.any(String) },
      { eventId: 'b', state: 'dead', ...ended },
      { eventId: 'a', state: 'completed', ...ended, result: { rows: 7 }, resultKept: true },
    ]);
    for (const job of all) {
      expect(await list({ state: job.state })).toMatchObject([job]);
      expect(await millrace().must('GET', `/v1/queues/${id}/jobs/${job.id}`)).toMatchObject(job);
    }
    const groups = await client.request('GET', '/v1/subscriptions/{id}/failure-groups', {
      params: { id },
    });
    expect(groups.data).toHaveLength(2);
    for (const { id: group, example } of groups.data) {
      expect(await list({ group })).toMatchObject([{ eventId: example.eventId }]);
      expect(await list({ group, state: 'dead' })).toHaveLength(example.eventId === 'b' ? 1 : 0);
    }
    await client.subscriptions.retry(id, { state: 'dead' });
    expect(await list({ state: 'waiting' })).toMatchObject([{ eventId: 'b' }]);
    await worker.settle('reject', await worker.lease(1), { reason: 'Worse.' });
    expect(await list({ state: 'dead' })).toMatchObject([{ error: { message: 'Worse.' } }]);
    await client.subscriptions.deleteDeadLetters(id, { all: true });
    expect(await list({ state: 'dead' })).toEqual([]);
    const { nextCursor: cursor } = await client.queue(id).list({ limit: 1 });
    await expect(list({ state: 'dead', cursor })).rejects.toMatchObject({ status: 400 });
  });

  it('has the times of a scheduled job from the attempt log, and hides what was skipped', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const worker = new QueueWorker(millrace(), await millrace().createQueue(topic));
    const get = async (path: string, key?: string) =>
      (await millrace().call('GET', `/v1/queues/${worker.id}/jobs${path}`, { key })).body;
    const { messageId } = await millrace()
      .library()
      .schedule(topic, { id: 'a', data: 1 }, { delaySeconds: 1 });
    await worker.settle('nack', await worker.lease(1), { delaySeconds: 0 });
    await worker.settle('ack', await worker.lease(1));
    const times = { startedAt: expect.any(String), finishedAt: expect.any(String) };
    const job = { id: messageId, state: 'completed', attempts: 2, resultKept: false, ...times };
    await untilMatches(() => get(`/${messageId}`), job);
    await publishLabels(millrace(), topic, 'b');
    await worker.post('purge');
    await untilMatches(() => get(''), { data: [{ state: 'skipped', data: 'b' }, job] });
    expect(await get('?state=skipped')).toMatchObject({ data: [{ eventId: 'b' }] });
    const key = await millrace().createKey({ scopes: ['consume'] });
    expect(await get('', key)).toMatchObject({ data: [job] });
    const skipped = await get('/b?partition=0&offset=1', key);
    expect(skipped).toMatchObject({ state: 'skipped', key: null });
    expect(skipped).not.toHaveProperty('data');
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
    expect((await customer.queue(own).list({ state: 'completed' })).data).toMatchObject([
      { eventId: 'a' },
    ]);
    const [running] = (await customer.queue(own).list({ state: 'running' })).data;
    expect([running!.eventId, running!.debug]).toEqual(['b', undefined]);
    await expect(customer.queue(whole).list()).rejects.toMatchObject({ status: 404 });
    await expect(customer.queue(own).list({ tenant: 'blue' })).rejects.toMatchObject({
      status: 403,
    });
    const manager = await clientOf({ scopes: ['manage'] });
    for (const only of [{ tenant: 'blue' }, { key: 'k' }]) {
      const { data } = await manager.queue(whole).list(only);
      expect(data.map((job) => [job.eventId, job.data])).toEqual([['foreign', undefined]]);
    }
  });
});
