import type { Queue, RunningWorker } from '@millrace/client';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

const workers: RunningWorker[] = [];

/** The name is also that of the topic, and a Kafka with ACLs allows only this prefix. */
const setUp = () => ({
  client: millrace().library({ onRetry: () => {} }),
  name: uniqueName('topic'),
});

const work = (queue: Queue, handler: Parameters<Queue['work']>[0], concurrency = 1) =>
  workers.push(queue.work(handler, { concurrency, onError: () => {} }));
const addMany = (
  queue: Queue,
  count: number,
  type: string,
  options?: Parameters<Queue['add']>[2],
) => Promise.all(Array.from({ length: count }, (_, at) => queue.add(type, at, options)));

describe('a queue', () => {
  afterEach(() => Promise.all(workers.splice(0).map((worker) => worker.close())));

  it.concurrent.each([{}, { uniqueKey: 'u' }])(
    'with priorities warns before a waiting job expires: %j',
    async (options) => {
      const { client, name } = setUp();
      await client.topics.put(name, { retentionSeconds: 16 });
      await client.queue(name, { priorities: true }).add('t', 0, { priority: 'low', ...options });
      const { health } = await eventually(
        () => client.subscriptions.get(name),
        (queue) => queue.health.state !== 'healthy' || queue.health.lastGap !== null,
      );
      expect(health).toMatchObject({ reason: 'short-retention', losesAt: expect.any(String) });
    },
  );

  it('with priorities runs a backlog of all partitions by priority, and lists and counts them', async () => {
    const { client, name } = setUp();
    await client.topics.put(name, { partitions: 2 });
    const queue = client.queue(name, { priorities: true, resultSeconds: null });
    // A partition holds 512 jobs of a priority in memory, so some of each stay in the log.
    const [low] = await addMany(queue, 1_300, 'low', { priority: 'low' });
    await addMany(queue, 1_300, 'normal');
    await queue.add('high', 0, { priority: 'high' });
    const { waitingByPriority } = await eventually(
      () => queue.counts(),
      (counts) => counts.waitingByPriority?.high === 1 && counts.waitingByPriority.normal === 1_300,
    );
    expect(waitingByPriority).toEqual({ high: 1, normal: 1_300, low: 1_300 });
    expect((await queue.list({ state: 'waiting', priority: 'high' })).data).toMatchObject([
      { type: 'high' },
    ]);
    const last = await queue.add('low', 0, { priority: 'low' });
    expect(await queue.get(last.id)).toMatchObject({ state: 'waiting' });

    const ends = Promise.all([queue.waitFor(low!.id), queue.waitFor(last.id)]);
    const types: string[] = [];
    // On a busy machine a round trip outlasts the prefetch, and one handler would need 2,600 of them.
    work(queue, ({ type }) => void types.push(type), 100);
    expect(await ends).toMatchObject([{ state: 'completed' }, { state: 'completed' }]);
    await client.waitUntilEmpty(name);
    expect(types.filter((type, at) => type !== types[at - 1])).toEqual(['high', 'normal', 'low']);
    expect(types).toHaveLength(2_602);
  });

  it('refuses a priority that it would ignore, and the setting beside an order', async () => {
    const { client, name } = setUp();
    const high = { priority: 'high' } as const;
    await expect(client.queue(name).add('a', 1, high)).rejects.toThrow('`priorities: true`');
    await client.queue(name).ensure();
    const quiet = millrace().library({ logger: { warn() {}, error() {} } });
    const queue = quiet.queue(name, { priorities: true, update: false });
    await expect(queue.add('a', 1, high)).rejects.toThrow('`priorities: false`');
    await client.subscriptions.update(name, { queue: { priorities: true } });
    await queue.add('a', 1, high);
    await expect(queue.add('a', 1, { priority: 1 as never })).rejects.toThrow(
      '"high", "normal" or "low"',
    );
    for (const other of [{ ordering: 'key' as const }, { debounce: { seconds: 1 } }])
      await expect(client.subscriptions.update(name, { queue: other })).rejects.toMatchObject({
        code: 'SUBSCRIPTIONS.FLOW_CONTROL_INVALID',
      });
  });

  it('gives all who have joined a job its result, or its cancellation', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name);
    const join = (uniqueKey: string) => queue.add('a', 0, { uniqueKey, onDuplicate: 'join' });
    const [started, done] = [Promise.withResolvers<unknown>(), Promise.withResolvers<unknown>()];
    let runs = 0;
    await join('k');
    work(queue, () => {
      started.resolve((runs += 1));
      return done.promise;
    });
    await started.promise;
    const joined = await Promise.all([join('k'), join('k')]);
    const waiting = [await join('l'), await join('l')];
    await queue.cancel(waiting[1]!.id);
    expect(await queue.waitFor(waiting[0]!.id)).toMatchObject({ state: 'cancelled' });
    for (const { id } of joined)
      await eventually(
        () => queue.get(id),
        (job) => job?.reason === 'superseded',
      );
    done.resolve('once');
    expect(await Promise.all(joined.map(({ id }) => queue.result(id)))).toEqual(['once', 'once']);
    expect(runs).toBe(1);
  });

  it('says how a job has ended whatever its value, and keeps larger values on request', async () => {
    const { client, name } = setUp();
    const queue = client.queue<Record<string, number>>(name, { retry: { maxAttempts: 1 } });
    work(queue as Queue, ({ data }) => '"'.repeat(data as number));
    const [large, failing] = [await queue.add('a', 99_000), await queue.add('a', -1)];
    expect(await queue.waitFor(large.id)).toEqual({
      id: large.id,
      state: 'completed',
      reason: null,
      error: null,
    });
    await expect(queue.result(large.id)).rejects.toMatchObject({ code: 'CLIENT.VALUE_DROPPED' });
    expect(await queue.waitFor(failing.id)).toMatchObject({
      state: 'dead',
      error: { message: expect.stringContaining('count') },
    });
    await client.subscriptions.update(name, { queue: { maxResultBytes: 200_000 } });
    expect(await queue.result((await queue.add('a', 99_000)).id)).toHaveLength(99_000);
  });

  it.each([false, true])(
    'purges some states and types in steps; priorities: %s',
    async (priorities) => {
      const { client, name } = setUp();
      await client.topics.put(name, { partitions: 2 });
      const queue = client.queue(name, { priorities, retry: { backoffSeconds: [600] } });
      const [started, done] = [Promise.withResolvers<void>(), Promise.withResolvers<unknown>()];
      const retrying = await queue.add('fails', 0);
      work(queue, ({ type }) =>
        type === 'fails' ? Promise.reject(new Error('No.')) : (started.resolve(), done.promise),
      );
      await eventually(
        () => queue.get(retrying.id),
        (job) => job?.state === 'retrying',
      );
      const running = await queue.add('a', 0);
      await started.promise;
      const [waiting] = await addMany(queue, 1_300, 'a');
      await addMany(queue, 3, 'b');
      await addMany(queue, 2, 'a', { delaySeconds: 600 });
      const end = queue.waitFor(waiting!.id);

      const which = { states: ['waiting'], type: 'a' } as const;
      expect(await queue.purge({ ...which, dryRun: true })).toEqual({ count: 1_300 });
      expect(await queue.purge(which)).toEqual({ count: 1_300 });
      expect(await end).toMatchObject({ state: 'cancelled' });
      const left = { waiting: 3, delayed: 2, retrying: 1, running: 1 };
      await eventually(
        () => queue.counts(),
        (counts) => counts.waiting === 3,
      );
      expect(await queue.counts()).toMatchObject(left);
      expect(await queue.purge({ states: ['delayed', 'retrying'] })).toEqual({ count: 3 });
      done.resolve('kept');
      expect(await queue.result(running.id)).toBe('kept');
      await client.waitUntilEmpty(name);
      expect(
        (await queue.list({ state: 'completed' })).data.map(({ type }) => type).toSorted(),
      ).toEqual(['a', 'b', 'b', 'b']);
    },
  );

  it('runs no job that a purge is about to remove, and removes a key from its end', async () => {
    const { client, name } = setUp();
    await client.topics.put(name, { partitions: 1 });
    const queue = client.queue(name, { ordering: 'key', retry: { backoffSeconds: [600] } });
    const ran: unknown[] = [];
    const addSteps = (step: number) =>
      Promise.all(Array.from({ length: 10 }, (_, at) => queue.add('t', step, { key: `k${at}` })));
    await addSteps(0);
    const [second] = await addSteps(1);
    await Promise.all(Array.from({ length: 58 }, (_, at) => addSteps(at + 2)));
    work(queue, ({ data }) => (ran.push(data), Promise.reject(new Error('No.'))));
    await eventually(
      () => queue.counts(),
      ({ retrying }) => retrying === 10,
    );
    let count = 0;
    for (let cursor: string | null | undefined; cursor !== null;) {
      const step: { count: number; nextCursor: string | null } = await client.request(
        'POST',
        '/v1/queues/{id}/jobs/purge',
        { params: { id: name }, body: { states: ['waiting', 'delayed', 'retrying'], cursor } },
      );
      [count, cursor] = [count + step.count, step.nextCursor];
      if (count < 600) expect(await queue.get(second!.id)).toMatchObject({ state: 'waiting' });
    }
    await client.waitUntilEmpty(name);
    expect([count, ran]).toEqual([600, Array(10).fill(0)]);
  });

  it.each([{}, { key: 'k' }])(
    'retries a delayed job right after it was added: %j',
    async (more) => {
      const { client, name } = setUp();
      await client.topics.put(name, { partitions: 1 });
      const queue = client.queue(name, { ordering: 'key' });
      for (let round = 0; round < 10; round += 1) {
        const { id } = await queue.add('t', round, { delaySeconds: 600, ...more });
        const { total } = await client.subscriptions.retry(name, { ids: [id] });
        expect(total).toBeGreaterThan(0);
      }
      work(queue, () => {});
      await client.waitUntilEmpty(name);
    },
  );

  it('keeps the jobs that are added during a purge, and refuses states at the route that drops all', async () => {
    const { client, name } = setUp();
    await client.topics.put(name, { partitions: 1 });
    const queue = client.queue(name);
    await addMany(queue, 501, 'early');
    const step = (cursor?: string | null) =>
      client.request('POST', '/v1/queues/{id}/jobs/purge', {
        params: { id: name },
        body: { states: ['waiting'], cursor: cursor ?? undefined },
      });
    const first = await step();
    await addMany(queue, 600, 'late');
    expect([first.count, await step(first.nextCursor)]).toEqual([
      500,
      { count: 1, nextCursor: null },
    ]);
    await expect(step('x')).rejects.toMatchObject({ code: 'REQUEST.CURSOR_INVALID' });
    const whole = await millrace().call('POST', `/v1/queues/${name}/purge`, {
      json: { dryRun: true },
    });
    expect(whole.status).toBe(400);
    expect(await queue.purge({ states: ['waiting'], dryRun: true })).toEqual({ count: 600 });
    await client.subscriptions.delete(name);
  });
});
