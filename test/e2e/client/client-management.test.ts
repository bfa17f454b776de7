import { jest } from '@jest/globals';
import type { Millrace, QueueSettings } from '@millrace/client';

import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';
import { backgroundLoops } from '../support/background.js';

const millrace = useMillrace();

describe("the client's management", () => {
  const inBackground = backgroundLoops();
  let client: Millrace;
  let topic: string;
  let id: string;

  beforeAll(async () => {
    client = millrace().library();
    topic = (await client.topics.put(uniqueName('topic'), { partitions: 1 })).name;
    await client.publish(topic, { id: 'early' });
  });
  // Some tests also name a topic so, and a Kafka with ACLs allows only this prefix.
  beforeEach(() => void (id = uniqueName('topic')));
  afterEach(() => void jest.restoreAllMocks());

  const withKey = async (rights: Parameters<Millrace['keys']['create']>[0]) =>
    millrace().library({ apiKey: (await client.keys.create(rights)).key });
  const work = (by: Millrace, options: QueueSettings = {}) =>
    by.queue(id, { topic, ...options }).work(() => {});

  it('lets racing workers create one topic and one queue', async () => {
    const handled: string[] = [];
    const options = { topic: uniqueName('topic') };
    const racer = millrace().library({ onRetry: () => {} });
    for (let count = 0; count < 8; count += 1)
      inBackground((signal) =>
        racer.queue(id, options).work(({ event }) => handled.push(event.id), { signal }),
      );
    await racer.queue(id, options).ensure();
    await client.publish(options.topic, { id: 'one' });
    await eventually(() => handled.length, Boolean);
    expect(handled).toEqual(['one']);
  });

  it('starts a new queue at the earliest event, and does not bring it back after its deletion', async () => {
    const working = client
      .queue(id, { topic })
      .work(() => client.subscriptions.delete(id), { onError: () => {} });
    await expect(working).rejects.toMatchObject({ code: 'SUBSCRIPTIONS.NOT_FOUND' });
    await expect(client.subscriptions.get(id)).rejects.toMatchObject({ status: 404 });
  });

  it('never changes a queue, and warns if it differs', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    const first = {
      topic,
      filter: { exact: { subject: 'b', type: 'a' } },
    };
    const queue = { retry: { maxAttempts: 2 } };
    await client.queue(id, { ...first, ...queue, start: 'latest' }).ensure();
    await client.queue(id, { ...first, retry: { maxAttempts: 3 } }).ensure();
    expect(await client.subscriptions.get(id)).toMatchObject({ ...first, queue, start: 'latest' });
    expect(warn.mock.calls.flat().filter((text) => text.includes('keeps'))).toEqual([
      expect.stringContaining('keeps retry.maxAttempts 2, not 3.'),
    ]);
  });

  it('gives a new queue its transform, and warns of another one', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    const stop = new AbortController();
    const transform = { omit: ['pin'] };
    await client.queue(id, { topic, transform }).work(() => stop.abort(), { signal: stop.signal });
    await client.queue(id, { topic, transform: { omit: ['card'] } }).ensure();
    expect(warn).toHaveBeenCalledWith(
      expect.stringContaining('keeps transform {"omit":["pin"]}, not {"omit":["card"]}.'),
    );
  });

  it('warns of a limit that a queue lacks, also with only the scope consume', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    const queue = { perTenant: { concurrency: 2 }, debounce: { seconds: 5 } };
    const other = { perTenant: { concurrency: 3 }, perKey: { concurrency: 1 } };
    for (const each of [client, await withKey({ scopes: ['consume'] })]) {
      warn.mockClear();
      await each.queue(id, { topic, ...queue }).ensure();
      await each.queue(id, { topic, ...other }).ensure();
      expect(warn.mock.calls.flat().filter((text) => text.includes('keeps'))).toEqual([
        expect.stringContaining('keeps perTenant.concurrency 2, not 3, and perKey null, not'),
      ]);
    }
  });

  it('compares topic and filter, also with only the scope consume', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    for (const each of [client, await withKey({ scopes: ['consume'] })]) {
      warn.mockClear();
      for (const filter of [{ exact: { type: 'a' } }, { exact: { type: 'b' } }, undefined])
        await each.queue(id, { topic, filter }).ensure();
      expect(warn.mock.calls.flat().filter((text) => text.includes('keeps filter'))).toEqual([
        expect.stringContaining('not {"exact":{"type":"b"}}'),
      ]);
      await expect(each.queue(id, { topic: 'other' }).ensure()).rejects.toMatchObject({
        code: 'CLIENT.QUEUE_CONFLICT',
      });
    }
  });

  it('counts a job without a handler among the retrying ones', async () => {
    const stop = new AbortController();
    jest.spyOn(console, 'warn').mockImplementation((text) => {
      if (text.includes('no handler')) stop.abort();
    });
    await client.queue(id, { topic }).work({ a: () => {} }, { signal: stop.signal });
    expect((await client.subscriptions.retry(id, { state: 'retrying' })).total).toBeGreaterThan(0);
  });

  it('compares a filter that a peek does not show, in any order of fields', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    await client
      .queue(id, {
        topic,
        filter: { exact: { type: 'secret', subject: 'ü' } },
      })
      .ensure();
    const worker = await withKey({ scopes: ['consume'] });
    await worker
      .queue(id, {
        topic,
        filter: { exact: { subject: 'ü', type: 'secret' } },
      })
      .ensure();
    expect(warn.mock.calls.join()).not.toContain('keeps');
    const peeked = await worker.request('GET', '/v1/queues/{id}/peek', { params: { id } });
    expect(JSON.stringify(peeked)).not.toContain('secret');
  });

  it('makes a type without a handler a dead letter that says why', async () => {
    jest.spyOn(console, 'warn').mockImplementation(() => {});
    const stop = new AbortController();
    await client.queue(id, { topic: id }).ensure();
    const job = await client.publish(id, { type: 'b' });
    const working = client.work(id, { a: () => {} }, { unhandledSeconds: 1, signal: stop.signal });
    const { error } = await client.waitFor(job).finally(() => stop.abort());
    await working;
    expect(error).toMatchObject({
      code: 'QUEUES.NO_HANDLER',
      message: expect.stringContaining('"b"'),
    });
  });

  it.each([undefined, 'acme'])(
    'waits for new, delayed and retried jobs of the tenant %s',
    async (tenant) => {
      await client
        .queue(id, {
          topic: id,
          tenant,
          retry: { backoffSeconds: [1] },
        })
        .ensure();
      const [empty, filter] = [`${id}-empty`, { exact: { type: 'none' } }];
      await client.queue(empty, { topic: id, tenant, filter }).ensure();
      const waiter = await withKey({ scopes: ['consume'], topics: [id], tenant });
      const stop = new AbortController();
      let isDone = false;
      const working = client.work(
        id,
        {
          first: () =>
            client.publish(id, { type: 'second', tenant, extensions: { delayseconds: 0.5 } }),
          second: ({ attempts }) => {
            if (attempts === 1) throw new Error('Not yet.');
            isDone = true;
          },
        },
        { signal: stop.signal, onError: () => {} },
      );
      await waiter.waitUntilEmpty(id);
      await client.publish(id, { type: 'first', tenant });
      await waiter.waitUntilEmpty([empty, id]).finally(() => stop.abort());
      expect(isDone).toBe(true);
      await working;
      await expect(waiter.waitUntilEmpty(id, { signal: stop.signal })).rejects.toBe(
        stop.signal.reason,
      );
    },
  );

  it('warns of events that lack the tenant or the key for a limit', async () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
    const stop = new AbortController();
    const queue = { perTenant: { concurrency: 2 }, perKey: { concurrency: 1 } };
    await client.queue(id, { topic, ...queue }).work(() => stop.abort(), { signal: stop.signal });
    expect(warn.mock.calls.flat().filter((text) => text.includes('cannot apply'))).toEqual([
      expect.stringContaining('perTenant to events without a tenant'),
      expect.stringContaining('perKey to events without a key'),
    ]);
  });

  it('refuses an id of another kind, topic or tenant, and creates nothing', async () => {
    const conflict = { code: 'CLIENT.QUEUE_CONFLICT' };
    const other = uniqueName('topic');
    id = await millrace().createStream(topic);
    await expect(work(client)).rejects.toThrow('kind "stream", not "queue"');
    id = await millrace().createQueue(topic);
    await expect(work(client, { topic: other })).rejects.toMatchObject(conflict);
    await expect(work(client, { tenant: 'acme' })).rejects.toMatchObject(conflict);
    const limited = await withKey({
      scopes: ['consume', 'manage'],
      topics: [topic],
      subscriptions: [id],
      tenant: 'acme',
    });
    await expect(work(limited)).rejects.toMatchObject({ code: 'SUBSCRIPTIONS.ID_TAKEN' });
    await expect(client.topics.get(other)).rejects.toMatchObject({ status: 404 });
  });

  it('needs the right to create a queue only if it is missing', async () => {
    const consumer = await withKey({ scopes: ['consume'] });
    const tenant = await withKey({
      scopes: ['consume', 'manage'],
      topics: [topic],
      tenant: 'acme',
    });
    await expect(work(consumer)).rejects.toThrow(/^Cannot create the queue .*manage/);
    await expect(work(tenant)).rejects.toMatchObject({ code: 'AUTH.ID_FORBIDDEN' });
    await client.queue(id, { topic, tenant: 'acme' }).ensure();
    await consumer.queue(id, { topic }).ensure();
    await tenant.queue(id, { topic }).ensure();
  });

  it('manages a webhook, a schedule and a reminder', async () => {
    const { subscriptions, schedules, scheduledEvents } = client;
    await subscriptions.put(id, {
      topic,
      kind: 'webhook',
      allTenants: true,
      webhook: { url: 'http://127.0.0.1:1/' },
    });
    expect(await client.webhook(id).secret()).toMatch(/^whsec_/);
    await subscriptions.pause(id);
    expect(await subscriptions.update(id, { name: 'Mail' })).toMatchObject({
      name: 'Mail',
      status: 'paused',
    });

    await schedules.put(id, { topic, cron: '0 0 29 2 *', event: { type: 'leap' } });
    expect((await schedules.list({ topic }).next()).value).toMatchObject({ id });
    await schedules.delete(id);

    const publishAt = new Date(Date.now() + 86_400_000);
    await client.schedule(topic, { id: 'cart/7' }, { delaySeconds: 3600 });
    expect(await scheduledEvents.move(topic, 'cart/7', { publishAt })).toMatchObject({
      publishAt: publishAt.toJSON(),
    });
    await scheduledEvents.cancel(topic, 'cart/7');
    expect(await scheduledEvents.list(topic).next()).toMatchObject({ done: true });
  });
});
