import { Millrace, RejectMessage, RetryMessage, type WorkHandler } from '@millrace/client';
import {
  expressWebhook,
  fastifyWebhook,
  type WebhookHandler,
  type WebhookMessage,
} from '@millrace/client/webhooks';
import express from 'express';
import Fastify from 'fastify';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import type { DeadLetterSummary } from '#model/deliveries/delivery-shapes.js';
import { eventually } from '../../support/eventually.js';
import { useMillrace } from '../../support/use-millrace.js';
import { backgroundLoops } from '../support/background.js';
import { publishLabels } from '../support/webhooks.js';

const millrace = useMillrace();

const setUp = async (ids = '') => {
  const topic = await millrace().createTopic({ partitions: 1 });
  const id = await millrace().createStream(topic);
  const client = millrace().library();
  await Promise.all([...ids].map((each) => client.publish(topic, { id: each })));
  return { client, topic, id };
};

// Publishing and reading with `@millrace/client`.
describe('the client', () => {
  it("gives a job's progress, and its result or last error, only to a key that may consume", async () => {
    const { client, topic } = await setUp();
    const id = `${topic}-jobs`;
    const queue = { resultSeconds: 600, deadLetterTopic: await millrace().createTopic() };
    await client.queue(id, { topic, ...queue }).ensure();
    const [publisher, manager, writer] = await Promise.all(
      [['publish', 'consume'], ['publish', 'manage'], ['publish']].map(async (scopes) =>
        millrace().library({ apiKey: await millrace().createKey({ scopes }) }),
      ),
    );
    const [good, bad] = await Promise.all(
      ['good', 'bad'].map((data) => publisher!.publish(topic, { data })),
    );
    const only = { subscriptions: [id] };
    const stop = new AbortController();
    const handler: WorkHandler = async ({ event }, { progress }) => {
      if (event.data === 'bad') throw new RejectMessage('It is bad.');
      void progress(50);
      const look = () =>
        publisher!.waitFor(good!, { ...only, timeoutSeconds: 0 }).catch((error) => error.problem);
      await eventually(look, ({ outcomes }) => outcomes[0].progress === 50);
      return { url: '/7.pdf' };
    };
    const working = client.work(id, handler, { signal: stop.signal, onError() {} });
    const waiting = Promise.all([good!, bad!].map((job) => publisher!.waitFor(job, only)));
    expect(await waiting.finally(() => stop.abort())).toMatchObject([
      { handled: true, result: { url: '/7.pdf' }, outcomes: [{ attempts: [] }] },
      { handled: false, error: { message: 'It is bad.' } },
    ]);
    const moved = await eventually(
      () => publisher!.waitFor(bad!, only),
      ({ outcomes }) => outcomes[0]!.reason === 'removed',
    );
    expect(moved.error).toMatchObject({ message: 'It is bad.' });
    const hidden = { result: undefined, error: { message: expect.stringContaining('consume') } };
    for (const other of [manager!, writer!])
      expect(await other.waitFor(good!, only)).toMatchObject({ handled: true, ...hidden });
    expect(await writer!.waitFor(bad!, only)).toMatchObject({ handled: false, ...hidden });
    const guess = (messageId?: string) => publisher!.waitFor({ ...good!, messageId }, only);
    await expect(guess(bad!.messageId)).rejects.toMatchObject({ status: 404 });
    await expect(guess()).rejects.toMatchObject({ code: 'AUTH.SCOPE_MISSING' });
    await working;
  });

  it('fails only the invalid events of a batch', async () => {
    const { client, topic } = await setUp();
    const events = [{}, { time: 'noon' }, {}, { data: 'x'.repeat(1_100_000) }, {}];
    const calls = events.map((event) => client.publish(topic, event).catch((error) => error));
    expect(await Promise.all(calls)).toMatchObject([
      { offset: 0 },
      { code: 'EVENTS.ATTRIBUTE_INVALID', mayBeStored: false },
      { offset: 1 },
      { code: 'INGEST.EVENT_TOO_LARGE', mayBeStored: false },
      { offset: 2 },
    ]);
  });

  it.each(['publish', 'schedule'] as const)(
    'gathers keyed calls of %s, which fail alone',
    async (method) => {
      const { topic } = await setUp();
      let requests = 0;
      const client = millrace().library({
        fetch: (url, init) => {
          requests += 1;
          return fetch(url, init);
        },
      });
      const send = (idempotencyKey: string, data: number) =>
        (method === 'publish'
          ? client.publish(topic, { data }, { idempotencyKey })
          : client.schedule(topic, { data }, { idempotencyKey, delaySeconds: 86_400 + data })
        ).then(
          ({ duplicate }) => (duplicate ? 'repeat' : 'new'),
          ({ code }) => code,
        );
      await send('a', 1);
      requests = 0;
      const calls = [
        send('a', 1),
        send('b', 2),
        send('b', 3),
        send('c'.repeat(256), 4),
        send('d', 5),
      ];
      expect(await Promise.all(calls)).toEqual([
        'repeat',
        'new',
        'INGEST.IDEMPOTENCY_KEY_REUSED',
        'INGEST.IDEMPOTENCY_KEY_INVALID',
        'new',
      ]);
      expect(requests).toBe(1);
    },
  );

  it('stores and schedules an event once, although each first response is lost', async () => {
    const { topic } = await setUp();
    const { installation } = millrace();
    const seen = new Set<string>();
    const client = new Millrace({
      apiKey: installation.adminKey,
      onRetry: () => {},
      fetch: async (url, init) => {
        const { pathname, search } = new URL(url);
        const response = await fetch(installation.url('POST', pathname + search), init);
        if (!response.ok || seen.has(url)) return response;
        seen.add(url);
        await response.text();
        throw new Error('lost');
      },
    });
    // Each click has a trace of its own.
    const click = (data: number, span: number) => {
      const traceparent = `00-${'1'.repeat(32)}-${`${span}`.repeat(16)}-01`;
      return client.publish(
        topic,
        { data, extensions: { traceparent } },
        { idempotencyKey: 'pay-7' },
      );
    };
    const repeat = { offset: 0, duplicate: true };
    expect(await Promise.all([click(1, 1), click(1, 2)])).toMatchObject([repeat, repeat]);
    await expect(click(2, 3)).rejects.toMatchObject({
      code: 'INGEST.IDEMPOTENCY_KEY_REUSED',
      mayBeStored: false,
    });

    const later = await client.schedule(topic, { data: 1 }, { delaySeconds: 86_400 });
    expect(later).toMatchObject({ status: 'waiting', duplicate: true });
    const path = `/v1/topics/${topic}/scheduled-events`;
    expect(await millrace().must('GET', path)).toMatchObject({ data: [{ id: later.id }] });
  });

  it('delivers the event in hand again after break, but not after an abort', async () => {
    const { client, id } = await setUp('abcd');
    const read = async (last: string, leave: 'break' | 'abort') => {
      const stop = new AbortController();
      let ids = '';
      for await (const { event } of client.subscribe(id, { signal: stop.signal })) {
        ids += event.id;
        if (event.id !== last) continue;
        if (leave === 'break') break;
        stop.abort();
      }
      return ids;
    };
    expect(await read('b', 'break')).toBe('ab');
    expect(await read('c', 'abort')).toBe('bc');
    expect(await read('d', 'break')).toBe('d');
  });

  it('follows a seek without working off its buffer', async () => {
    const { client, id } = await setUp(`a${'b'.repeat(2_000)}`);
    const loop = client.subscribe(id);
    await loop.next();
    await client.request('POST', '/v1/subscriptions/{id}/seek', {
      params: { id },
      body: { to: 'earliest' },
    });
    const offsets: number[] = [];
    await eventually(
      async () => offsets.push((await loop.next()).value!.offset),
      () => offsets.includes(0),
    );
    await loop.return();
    expect(offsets).not.toContain(2_000);
  });

  it('shows an event with all its attributes to each watcher', async () => {
    const { client, topic, id } = await setUp();
    const same = { id: '1', type: 'a', source: '/b', subject: 'c', tenant: 'd' };
    const time = new Date(0);
    await client.publish(topic, {
      ...same,
      time,
      key: 'k',
      data: Uint8Array.of(255),
      extensions: { e: 'f' },
    });
    const token = async () =>
      (await client.request('POST', '/v1/streams/{id}/tokens', { params: { id }, body: {} })).token;
    const tabs = [1, 2].map(() => client.watch(id, { token, from: 'earliest' }));
    const event = {
      ...same,
      time: time.toISOString(),
      partitionkey: 'k',
      data_base64: '/w==',
      e: 'f',
    };
    for (const tab of tabs) expect((await tab.next()).value).toMatchObject({ event });
    for (const tab of tabs) await tab.return();
  });
});

// `work` of the Node client. Its timing is tested beside its source.
describe("the client's worker", () => {
  const run = backgroundLoops();

  it('acknowledges, returns and rejects messages', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const queue = await millrace().createQueue(topic, {
      queue: { retry: { backoffSeconds: [0] } },
    });
    await publishLabels(millrace(), topic, 'good', 'flaky', 'bad');
    const [seen, errors]: [string[], unknown[]] = [[], []];
    const handle: WorkHandler = ({ event: { data }, attempts }) => {
      seen.push(`${data} ${attempts}`);
      if (data === 'bad') throw new RejectMessage('No total.'.repeat(200));
      if (data === 'flaky' && attempts === 1) throw new Error('Not now.');
    };
    const options = {
      concurrency: 3,
      leaseSeconds: 600,
      onError: (error: unknown) => errors.push(error),
    };
    const stop = run((signal) =>
      millrace()
        .library()
        .work(queue, handle, { ...options, signal }),
    );
    await eventually(
      () => seen,
      ({ length }) => length === 4,
    );
    await stop();

    expect(seen.sort()).toEqual(['bad 1', 'flaky 1', 'flaky 2', 'good 1']);
    expect(errors).toHaveLength(2);
    expect(await millrace().must('GET', `/v1/queues/${queue}/stats`)).toMatchObject({
      backlog: 0,
    });
    expect(await millrace().must('GET', `/v1/subscriptions/${queue}/dead-letters`)).toMatchObject({
      data: [{ eventId: 'bad', error: { message: expect.stringContaining('No total.') } }],
    });
  });

  it('keeps the order of a partition when it returns prefetched messages', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const queue = await millrace().createQueue(topic);
    const labels = Array.from({ length: 100 }, (_, index) => `k${index}`);
    await publishLabels(millrace(), topic, ...labels);
    const seen: unknown[] = [];
    const handle: WorkHandler = ({ event: { data } }) => {
      if (seen.push(data) === 50)
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_500);
    };
    const stop = run((signal) => millrace().library().work(queue, handle, { signal }));
    await eventually(
      () => seen,
      ({ length }) => length === labels.length,
    );
    await stop();
    expect(seen).toEqual(labels);
  });
});

describe("the client's worker with a failing handler", () => {
  const run = backgroundLoops();
  const workOn = async (labels: string[], settings: object, handle: WorkHandler) => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const queue = await millrace().createQueue(topic, {
      queue: { leaseSeconds: 600, ...settings },
    });
    await publishLabels(millrace(), topic, ...labels);
    const options = { concurrency: 8, timeoutSeconds: 0.1, onError() {} };
    run((signal) =>
      millrace()
        .library()
        .work(queue, handle, { ...options, signal }),
    );
    return queue;
  };

  it('gets its messages back after a pause by default', async () => {
    const [failedAt, waitedMs] = [new Map<string, number>(), [] as number[]];
    await workOn(['a', 'b'], {}, ({ messageId, attempts }) => {
      if (attempts > 1) return waitedMs.push(Date.now() - failedAt.get(messageId)!);
      failedAt.set(messageId, Date.now());
      throw new Error('No database.');
    });
    await eventually(
      () => waitedMs,
      ({ length }) => length >= 2,
    );
    expect(Math.min(...waitedMs)).toBeGreaterThanOrEqual(1_000);
  });

  it('says in the dead letters why they failed', async () => {
    const settings = { retry: { maxAttempts: 2, backoffSeconds: [0] } };
    const queue = await workOn(['throws', 'hangs', 'asks'], settings, ({ event, leaseSeconds }) => {
      if (event.data === 'throws') throw new Error(`No database within ${leaseSeconds} s.`);
      if (event.data === 'asks') throw new RetryMessage(1, 'Too many requests.');
      return new Promise(() => {});
    });
    const path = `/v1/subscriptions/${queue}/dead-letters`;
    const { data } = await eventually(
      () => millrace().must<{ data: DeadLetterSummary[] }>('GET', path),
      (page) => page.data.length === 3,
    );
    expect(data.toSorted((one, other) => one.offset - other.offset)).toMatchObject([
      { error: { code: 'QUEUES.RETURNED', message: 'No database within 600 s.' } },
      { error: { message: expect.stringContaining('did not finish within 0.1 s') } },
      { error: { message: 'Too many requests.' } },
    ]);
  });
});

const secret = `whsec_${Buffer.alloc(32, 5).toString('base64')}`;
const receiving = { allowBinary: true, maxBytes: 300_000, onError() {} };
const LARGE = 'ö'.repeat(100_000);

async function withExpress(handler: WebhookHandler): Promise<Server> {
  const app = express();
  app.use((_request, _response, next) => void setImmediate(() => next()), express.json());
  app.use('/hook', expressWebhook(secret, handler, receiving));
  app.post('/echo', (request, response) => void response.json(request.body));
  return createServer(app);
}

async function withFastify(handler: WebhookHandler): Promise<Server> {
  const app = Fastify({ bodyLimit: 100_000 });
  app.register(fastifyWebhook(secret, handler, receiving), { prefix: '/hook' });
  app.post('/echo', (request, reply) => void reply.send(request.body));
  await app.ready();
  return app.server;
}

/** Content type and body of an event, and its payload in a handler. */
const PAYLOADS = [
  ['application/json', '{ "total": 12.50 }', { data: { total: 12.5 } }],
  ['application/json', `["${LARGE}"]`, { data: [LARGE] }],
  ['application/json', '42', { data: 42 }],
  ['text/plain', 'Köln', { data: 'Köln' }],
  ['image/png', Buffer.of(0xff, 0), { data_base64: '/wA=' }],
  ['application/json', '', {}],
] as const;

// Receivers that use `@millrace/client/webhooks`.
describe.each([
  ['Express', withExpress],
  ['Fastify', withFastify],
])("the client's webhook in %s", (_, serve) => {
  let server: Server;
  let url: string;
  const handled: WebhookMessage[] = [];
  const subscriptions: string[] = [];

  beforeAll(async () => {
    server = await serve((message) => {
      if (message.event.data === 'bad') throw Object.assign(new Error('Gone.'), { status: 410 });
      handled.push(message);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterAll(async () => {
    for (const id of subscriptions) await millrace().must('DELETE', `/v1/subscriptions/${id}`);
    server.close().closeAllConnections();
  });

  async function subscribe(topic: string, settings: object): Promise<string> {
    handled.length = 0;
    const webhook = { url: `${url}/hook`, secret, ...settings };
    subscriptions.push(await millrace().createWebhook(topic, webhook, { start: 'earliest' }));
    return subscriptions.at(-1)!;
  }

  it('gets every payload in every form', async () => {
    const topic = await millrace().createTopic({ partitions: 1 });
    const wanted = [];
    for (const [id, [type, body, payload]] of PAYLOADS.entries()) {
      const headers = {
        'content-type': type,
        'ce-specversion': '1.0',
        'ce-id': `${id}`,
        'ce-source': '/shop',
        'ce-type': 'gr%C3%BCn',
      };
      const { messageId } = await millrace().must('POST', `/v1/topics/${topic}/events`, {
        body,
        headers,
      });
      wanted.push({ messageId, event: { type: 'grün', ...payload } });
    }
    const forms = ['standard', 'cloudevents-structured', 'cloudevents-binary'].map((payload) => ({
      payload,
    }));
    for (const form of [...forms, { batch: { maxSeconds: 0 } }]) {
      await subscribe(topic, form);
      await eventually(
        () => handled.length,
        (length) => length >= wanted.length,
      );
      expect(
        wanted.map((one) => handled.find(({ messageId }) => messageId === one.messageId)),
      ).toMatchObject(wanted);
    }
  });

  it.each([null, { maxSeconds: 0 }])(
    'fails only the bad event with the batch %j',
    async (batch) => {
      const topic = await millrace().createTopic({ partitions: 1 });
      await publishLabels(millrace(), topic, 'first', 'bad', 'last');
      const id = await subscribe(topic, { batch, retry: { maxAttempts: 1 } });
      const dead = await eventually(
        () => millrace().must<{ data: object[] }>('GET', `/v1/subscriptions/${id}/dead-letters`),
        ({ data }) => data.length > 0 && handled.length >= 2,
      );
      expect(dead.data).toMatchObject([{ eventId: 'bad' }]);
      expect(handled.map(({ event }) => event.data).sort()).toEqual(['first', 'last']);
    },
  );

  it('rejects forged and large requests, and leaves other routes alone', async () => {
    const headers = { 'content-type': 'application/json', 'webhook-signature': 'v1,x' };
    const post = (path: string, ...texts: string[]) =>
      fetch(url + path, { method: 'POST', headers, body: JSON.stringify(texts) });
    expect((await post('/hook')).status).toBe(401);
    expect(await (await post('/echo', 'a')).json()).toEqual(['a']);
    // Fastify closes the connection at once, which a sender may notice before the status.
    if (serve === withFastify) return;
    expect((await post('/hook', LARGE, LARGE)).status).toBe(413);
    expect((await post('/echo', LARGE)).status).toBe(413);
  });
});
