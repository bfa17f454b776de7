import { SnoozeMessage, type Millrace, type Queue, type RunningWorker } from '@millrace/client';
import { setTimeout as sleep } from 'node:timers/promises';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { expire } from '../../support/expire.js';
import { useMillrace } from '../../support/use-millrace.js';

const millrace = useMillrace();

/** The name is also that of the topic, and a Kafka with ACLs allows only this prefix. */
const setUp = () => ({
  client: millrace().library({ onRetry: () => {} }),
  name: uniqueName('topic'),
});

describe("a queue's handle", () => {
  const workers: RunningWorker[] = [];
  afterAll(() => Promise.all(workers.splice(0).map((worker) => worker.close())));

  const withKey = async (rights: Parameters<Millrace['keys']['create']>[0]) =>
    millrace().library({
      apiKey: (await millrace().library().keys.create(rights)).key,
      onRetry: () => {},
    });
  const work = (queue: Queue, handler: Parameters<Queue['work']>[0]) =>
    workers.push(queue.work(handler, { onError: () => {} }));

  // It is first, because it waits longest: the event stays in a cache for a while.
  it.concurrent('waits for a retried job that has outlasted its event, for those who may read its queue', async () => {
    const { client, name } = setUp();
    await client.topics.put(name, { partitions: 1, openToTenants: true });
    const queue = client.queue(name, { tenant: 'acme', retry: { maxAttempts: 1 } });
    const other = client.queue(`${name}-other`, { topic: name, tenant: 'globex' });
    await other.ensure();
    let runs = 0;
    work(queue, () => (++runs === 1 ? Promise.reject(new Error('No.')) : 'secret'));
    const { id } = await queue.add('a', 1);
    await expect(queue.result(id)).rejects.toThrow('No.');
    await expire(name, 1);
    await eventually(
      () => millrace().must('GET', `/v1/topics/${name}/events/0/0/deliveries`),
      (delivery) => delivery['messageId'] === null,
    );
    await queue.retry(id);

    const resultFor = async (rights: Parameters<typeof withKey>[0], from = name) =>
      (await withKey(rights)).queue(from).result(id);
    expect(await resultFor({ scopes: ['consume'], tenant: 'acme' })).toBe('secret');
    expect(await resultFor({ scopes: ['consume', 'manage'], tenant: 'acme' })).toBe('secret');
    expect(await resultFor({ scopes: ['consume', 'publish'] })).toBe('secret');
    const stranger: Parameters<typeof withKey>[0] = {
      scopes: ['consume', 'manage'],
      tenant: 'globex',
    };
    await expect(resultFor(stranger)).rejects.toMatchObject({ status: 404 });
    const position = { id, partition: 0, offset: 0 };
    // A process that still has the event in its cache sees that it is another tenant's.
    await expect((await withKey(stranger)).queue(other.id).result(position)).rejects.toMatchObject({
      code: expect.stringMatching(/VALUE_DROPPED|JOB_FAILED|JOBS.NOT_FOUND/),
    });
    await expect(resultFor({ scopes: ['publish'] })).rejects.toMatchObject({ status: 403 });
  });

  it.concurrent('adds a job, runs it, and returns its result and its record', async () => {
    const { client, name } = setUp();
    const mail = client.queue<{ welcome: { to: string } }>(name);
    const { id } = await mail.add('welcome', { to: 'ada' }, { delaySeconds: 1 });
    workers.push(
      mail.work({
        welcome: async (job) => [job.data.to, job.attempts, (await mail.get(job.id))!.state],
      }),
    );

    expect(await mail.result(id)).toEqual(['ada', 1, 'running']);
    const job = (await mail.get(id))!;
    expect(job).toMatchObject({ id, type: 'welcome', data: { to: 'ada' }, attempts: 1 });
    expect(job).toMatchObject({ state: 'completed', reason: null, error: null });
    expect(Date.parse(job.startedAt!) - Date.parse(job.createdAt!)).toBeGreaterThanOrEqual(990);
    expect(job.finishedAt! >= job.startedAt!).toBe(true);
    expect((await client.subscriptions.get(name)).queue!.resultSeconds).toBe(3_600);
    expect(await mail.get('unknown')).toBeNull();
    await expect(mail.result('unknown')).rejects.toMatchObject({ status: 404 });
    const counts = await eventually(
      () => mail.counts(),
      ({ completed }) => completed > 0,
    );
    expect(counts).toMatchObject({ waiting: 0, completed: 1, approximate: ['completed'] });
  });

  it.concurrent("takes a job's options in one spelling, however it is published", async () => {
    const { client, name } = setUp();
    const queue = client.queue(name);
    const options = { maxAttempts: 2, backoffSeconds: [0, 1], uniqueKey: 'u', delaySeconds: 0.1 };
    await queue.add('add', {}, options);
    await client.publish(name, { type: 'publish', ...options });
    await client.schedule(name, { type: 'schedule', ...options }, { delaySeconds: 0 });
    const query = { ...options, type: 'query', backoffSeconds: '0,1' };
    await client.request('POST', '/v1/topics/{topic}/events', {
      params: { topic: name },
      query,
      body: {},
    } as never);
    await client.schedules.put(name, {
      topic: name,
      everySeconds: 1,
      event: { type: 'cron', ...options },
    });
    const seen: Record<string, unknown> = {};
    work(queue, ({ type, attempts, lastDelivery, key, event }) => {
      if (!lastDelivery) throw new Error('Again.');
      seen[type] = [attempts, key, event['backoffseconds'], Number(event['delayseconds'])];
    });
    await eventually(
      () => Object.keys(seen).length,
      (count) => count === 5,
    );
    await client.schedules.delete(name);
    for (const each of Object.values(seen)) expect(each).toEqual([2, 'u', '0,1', 0.1]);
  });

  it.concurrent('takes computed options: a rate, a delay that has passed, no backoff and no unique key', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name, {
      maxPerSecond: 1_000 / 60,
      retry: { backoffSeconds: [600] },
    });
    const options = { delaySeconds: -0.004, backoffSeconds: [], uniqueKey: null as never };
    const { id } = await queue.add('t', {}, options);
    work(queue, ({ attempts }) => (attempts === 1 ? Promise.reject(new Error('No.')) : attempts));
    expect(await queue.result(id)).toBe(2);
    await client.schedule(name, {}, { delaySeconds: -0.004 });
  });

  it.concurrent('runs a delayed job at once that is retried just after it was added', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name);
    work(queue, ({ data }) => data);
    for (let round = 0; round < 5; round++) {
      const { id } = await queue.add('t', round, { delaySeconds: 600 });
      expect(await queue.retry(id)).toMatchObject({ total: 1 });
      expect(await queue.result(id)).toBe(round);
    }
  });

  it.concurrent('creates its deleted queue and topic again, and keeps the order of its jobs', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name, { ordering: 'key' });
    await queue.add('t', 'old');
    await client.subscriptions.delete(name);
    await client.topics.delete(name, { data: 'delete' });
    await eventually(
      () => millrace().call('POST', `/v1/topics/${name}/events`, { json: {} }),
      ({ status }) => status === 404,
    );
    const added = await Promise.all([1, 2, 3].map((data) => queue.add('t', data, { key: 'k' })));
    const seen: unknown[] = [];
    work(queue, ({ data }) => seen.push(data));
    await queue.result(added[2]!.id);
    expect(seen).toEqual([1, 2, 3]);
  });

  it.concurrent('holds a job until `runAt`, and names the call for a time beyond the retention', async () => {
    const { client, name } = setUp();
    await client.topics.put(name, { retentionSeconds: 3_600 });
    const queue = client.queue(name);
    const runAt = new Date(Date.now() + 600_000);
    const { id } = await queue.add('t', {}, { runAt });
    work(queue, () => {});
    const job = await eventually(
      () => queue.get(id),
      (found) => found?.state === 'delayed',
    );
    expect(job!.nextAttemptAt).toBe(runAt.toJSON());
    for (const late of [{ runAt: new Date(Date.now() + 7_200_000) }, { delaySeconds: 7_200 }])
      await expect(queue.add('t', {}, late)).rejects.toThrow('call schedule()');
  });

  it.concurrent('uses no attempt for a snooze or a stop, and keeps the progress', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name, { retry: { maxAttempts: 1 } });
    const { id } = await queue.add('import', {});
    let stored: unknown;
    const first = queue.work(async (job, { progress, signal }) => {
      if (job.progress === undefined) {
        void progress('snoozed');
        throw new SnoozeMessage(1);
      }
      await progress('awaited');
      stored = (await queue.get(id))!.progress;
      void first.close({ graceSeconds: 0 });
      await sleep(600_000, undefined, { signal }).finally(() => void progress('stopped'));
    });
    await first;
    work(queue, ({ attempts, progress }) => [stored, attempts, progress]);
    expect(await queue.result(id)).toEqual(['awaited', 1, 'stopped']);
  });

  it.concurrent('keeps the last progress of a completed job, and counts its workers', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name);
    const [awaited, unsent] = [
      await queue.add('import', 'awaited'),
      await queue.add('import', 'unsent'),
    ];
    const stats = () => client.request('GET', '/v1/queues/{id}/stats', { params: { id: name } });
    expect(await stats()).toMatchObject({ workers: 0 });
    work(queue, async ({ data }, { progress }) => {
      await progress(50);
      if (data === 'unsent') void progress(100);
    });
    await Promise.all([queue.result(awaited.id), queue.result(unsent.id)]);
    expect(await queue.get(awaited.id)).toMatchObject({ state: 'completed', progress: 50 });
    expect(await queue.get(unsent.id)).toMatchObject({ state: 'completed', progress: 100 });
    await eventually(stats, (counts) => counts.workers === 1);
  });

  it.concurrent('goes on with a job whose handler has outlived the stop of its worker', async () => {
    const { client, name } = setUp();
    const retry = { maxAttempts: 1, backoffSeconds: [600] };
    const queue = client.queue(name, { leaseSeconds: 3, retry });
    const { id } = await queue.add('import', {});
    const first = queue.work(
      async (_, { progress }) => {
        await progress('half');
        void first.close({ graceSeconds: 0 });
        await new Promise(() => {});
      },
      { onError: () => {} },
    );
    await first;
    work(queue, ({ attempts, progress }) => [attempts, progress]);
    expect(await queue.result(id)).toEqual([1, 'half']);
  });

  it.concurrent('shows a failure behind many snoozes, and no time for a retry during a pause', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name, { retry: { backoffSeconds: [0, 600] } });
    const { id } = await queue.add('poll', {});
    let runs = 0;
    work(queue, () => {
      runs += 1;
      throw runs === 1 || runs > 52 ? new Error('No.') : new SnoozeMessage(0);
    });
    const failures = async () => (await queue.attempts(id)).filter(({ error }) => error);
    await eventually(failures, ({ length }) => length === 2);
    await queue.pause();
    const job = await eventually(
      () => queue.get(id),
      (found) => found?.reason === 'paused',
    );
    expect(job).toMatchObject({ state: 'retrying', nextAttemptAt: null });
    expect((await queue.list()).data).toMatchObject([{ state: 'retrying', nextAttemptAt: null }]);
  });

  it.concurrent('changes the settings that it names if it is asked to, and its key may', async () => {
    const { client, name } = setUp();
    await client.queue(name, { leaseSeconds: 9, perKey: { concurrency: 1 } }).ensure();
    const changed = { retry: { maxAttempts: 2 }, perKey: null };
    const warnings: unknown[] = [];
    const logger = { warn: (text: string) => warnings.push(text), error() {} };
    const { key: apiKey } = await client.keys.create({ scopes: ['consume'] });
    await millrace()
      .library({ logger, onRetry() {} })
      .queue(name, changed)
      .ensure();
    await millrace()
      .library({ logger, onRetry() {}, apiKey })
      .queue(name, { ...changed, update: true })
      .ensure();
    expect(warnings).toEqual(Array(2).fill(expect.stringContaining('maxAttempts 10, not 2')));
    await client.queue(name, { ...changed, update: true }).ensure();
    expect((await client.subscriptions.get(name)).queue).toMatchObject({
      ...changed,
      leaseSeconds: 9,
      resultSeconds: 3_600,
    });
  });

  it.concurrent('replaces a changed filter and transform, and then finds no difference', async () => {
    const { client, name } = setUp();
    for (const rules of [
      { filter: { exact: { type: 'a', source: '/b' } }, transform: { omit: ['card'] } },
      { filter: { exact: { type: 'a' } }, transform: { keep: ['name'] } },
      { filter: { prefix: { type: 'a' } } },
    ]) {
      await client.queue(name, { ...rules, update: true }).ensure();
      expect((await client.subscriptions.get(name)).filter).toEqual(rules.filter);
      const call = { params: { id: name }, body: { ...rules, queue: { leaseSeconds: null } } };
      const compared = client.request('POST', '/v1/subscriptions/{id}/compare', call as never);
      expect(await compared).toMatchObject({ warning: null, patch: null });
    }
  });

  it.concurrent("rejects with the job's error, and gives the new result after a retry", async () => {
    const { client, name } = setUp();
    const queue = client.queue(name, { retry: { maxAttempts: 1 } });
    let runs = 0;
    work(queue, () => (++runs === 1 ? Promise.reject(new Error('No funds.')) : 'paid'));
    const ref = { id: 'order-7', tenant: 'acme', source: '/shop' };
    await queue.add('pay', {}, ref);

    await expect(queue.result(ref)).rejects.toMatchObject({
      code: 'CLIENT.JOB_FAILED',
      message: expect.stringContaining('No funds.'),
      problem: { state: 'dead' },
    });
    expect(await queue.retry(ref)).toMatchObject({ total: 1 });
    expect(await queue.result(ref)).toBe('paid');
    const attempts = await eventually(
      () => queue.attempts(ref),
      ({ length }) => length === 2,
    );
    expect(attempts).toMatchObject([
      { error: null },
      { error: { message: expect.stringContaining('No funds.') } },
    ]);
  });

  it.concurrent('retries the newest of duplicates, unless a position names another', async () => {
    const { client, name } = setUp();
    const queue = client.queue(name, { retry: { maxAttempts: 1 } });
    let runs = 0;
    work(queue, ({ data }) => (++runs === 1 ? Promise.reject(new Error('No.')) : data));
    const old = (await queue.get(await queue.add('a', 'old', { id: 'x', key: 'k' })))!;
    await expect(queue.result(old)).rejects.toThrow('No.');
    expect(await queue.result(await queue.add('a', 'new', { id: 'x', key: 'k' }))).toBe('new');

    expect(await queue.retry('x')).toMatchObject({ total: 0 });
    expect(await queue.get(old)).toMatchObject({ state: 'dead', data: 'old' });
    await expect(queue.attempts({ ...old, offset: 9 })).rejects.toMatchObject({ status: 404 });
    expect(await queue.retry(old)).toMatchObject({ total: 1 });
    await eventually(
      () => queue.get(old),
      (job) => job!.result === 'old',
    );
  });

  it.concurrent('tells no value from a value that is not kept', async () => {
    const { client, name } = setUp();
    const keeping = client.queue(name);
    const plain = client.queue(`${name}-plain`, { topic: name, resultSeconds: null });
    work(keeping, ({ data }) => (data ? 'x'.repeat(70_000) : undefined));
    await plain.ensure();
    work(plain, () => 'value');
    const [empty, large] = [await keeping.add('a', false), await keeping.add('a', true)];

    const dropped = { code: 'CLIENT.VALUE_DROPPED' };
    // The second handle has not added the jobs, so it has to find them.
    for (const queue of [keeping, millrace().library().queue(name)]) {
      expect(await queue.result(empty.id)).toBeUndefined();
      await expect(queue.result(large.id)).rejects.toMatchObject(dropped);
    }
    await expect(plain.result(empty.id)).rejects.toMatchObject(dropped);
  });

  it.concurrent('needs the topic for a key with only publish, and loses no job before the queue exists', async () => {
    const { client, name } = setUp();
    const producer = (await withKey({ scopes: ['publish'] })).queue(name);
    await expect(producer.add('a', 1)).rejects.toMatchObject({ status: 404, mayBeStored: false });
    await client.topics.put(name, { partitions: 1 });
    const { id } = await producer.add('a', 2);
    await expect(client.subscriptions.get(name)).rejects.toMatchObject({ status: 404 });

    await (await withKey({ scopes: ['manage'] })).queue(name).ensure();
    const consumer = (await withKey({ scopes: ['consume'] })).queue(name);
    await expect(consumer.result(id, { timeoutSeconds: 0 })).rejects.toThrow('waiting');
    work(consumer, ({ data }) => data);
    expect(await consumer.result(id)).toBe(2);
  });

  it.concurrent('reads a queue on another topic, but adds no job that it would never get', async () => {
    const { client, name } = setUp();
    const id = `${name}-queue`;
    const added = await client.queue(id, { topic: name }).add('a', 1);

    expect(await client.queue(id).get(added)).toMatchObject({ data: 1 });
    await expect(client.queue(id).add('a', 2)).rejects.toMatchObject({
      code: 'CLIENT.QUEUE_CONFLICT',
    });
    await client.queue(name, { tenant: 'acme' }).add('a', 3);
    await expect(client.queue(name).add('a', 4)).rejects.toThrow('tenant "acme"');
  });

  it.concurrent('creates nothing for a read, and refuses a misspelt setting', async () => {
    const { client, name } = setUp();
    await expect(client.queue(name).counts()).rejects.toMatchObject({ status: 404 });
    await expect(client.topics.get(name)).rejects.toMatchObject({ status: 404 });
    await client.queue(name).ensure();
    await expect(client.queue(name, { attempts: 3 } as never).ensure()).rejects.toThrow('attempts');
  });
});
