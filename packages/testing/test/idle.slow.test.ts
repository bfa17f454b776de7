import type { WorkHandler } from '@millrace/client';
import { outbox } from '@millrace/client/outbox';
import {
  startMillrace,
  type Definitions,
  type Receiver,
  type TestMillrace,
} from 'millrace/testing';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from 'pg';

const only = (type: string) => ({ topic: 'orders', filter: { exact: { type } } });
const definitions: Definitions = {
  topics: { orders: { partitions: 2 }, dead: { partitions: 1 } },
  subscriptions: {
    audit: { ...only('audit'), kind: 'stream' },
    dead: { topic: 'dead', kind: 'stream' },
    jobs: {
      ...only('job'),
      kind: 'queue',
      queue: { retry: { backoffSeconds: [3600], maxAttempts: 3 }, deadLetterTopic: 'dead' },
    },
    lake: {
      ...only('row'),
      kind: 'batch',
      // The kit turns this bucket into a folder.
      batch: { files: { url: 's3://lake', format: 'ndjson', s3: { machineRole: true } } },
    },
    mail: {
      ...only('mail'),
      kind: 'webhook',
      webhook: {
        url: 'http://127.0.0.1:1',
        ordering: 'key',
        perTenant: { concurrency: 1 },
        headers: { 'x-team': 'shop' },
        retry: { maxAttempts: 2, backoffSeconds: [3600] },
      },
    },
  },
};

describe('idle, makeDue and receiver', () => {
  let files: string;
  let millrace: TestMillrace;
  let mail: Receiver;
  let stopping = new AbortController();
  const running: Promise<void>[] = [];

  beforeAll(async () => {
    files = mkdtempSync(join(tmpdir(), 'millrace-files-'));
    millrace = await startMillrace({ definitions, env: { MILLRACE_FILES_DIR: files } });
    mail = await millrace.receiver('mail');
  });

  afterEach(async () => {
    stopping.abort();
    stopping = new AbortController();
    await Promise.all(running.splice(0));
  });

  afterAll(async () => {
    await millrace.stop();
    rmSync(files, { recursive: true });
  });

  const publish = (type: string, more = {}) =>
    millrace.client.publish('orders', { type, data: {}, ...more });
  const work = (handler: WorkHandler) =>
    running.push(millrace.client.work('jobs', handler, { signal: stopping.signal, onError() {} }));
  const read = (stream: string, handler: () => unknown) =>
    running.push(millrace.client.subscribe(stream, handler, { signal: stopping.signal }));
  const lookOnce = () => millrace.idle({ timeoutSeconds: 0.001 });

  it('follow a chain of handlers through the scheduler and all four kinds', async () => {
    work(() =>
      millrace.client.schedule('orders', { type: 'audit', data: {} }, { delaySeconds: 0 }),
    );
    read('audit', () => Promise.all([publish('mail', { data: 42 }), publish('row')]));

    await publish('job');
    await millrace.idle();

    expect(mail.messages).toMatchObject([{ event: { type: 'mail', data: 42 } }]);
    expect(readdirSync(files, { recursive: true }).join()).toContain('.ndjson');
  });

  it('repeat a failed webhook once for each makeDue, also after a reset', async () => {
    await millrace.reset();
    mail.failNext(2, 503);
    await publish('mail', { id: 'a' });

    await millrace.makeDue();
    expect([mail.failed.length, mail.messages.length]).toEqual([2, 0]);
    await expect(lookOnce()).rejects.toThrow(/webhook "mail": mail "a" is due in \d+ s.*503/);

    await millrace.makeDue();
    await millrace.idle();
    expect([mail.failed.length, mail.messages.length]).toEqual([2, 1]);
  });

  it('repeat a failed webhook event with a backlog that waits in the topic', async () => {
    await millrace.reset();
    mail.failNext(1, 503);
    const event = { tenant: 'ada', key: 'k' };
    await Promise.all(Array.from({ length: 60 }, () => publish('mail', event)));

    await millrace.makeDue();
    await millrace.idle();
    expect([mail.failed.length, mail.messages.length]).toEqual([1, 60]);
  });

  it.each([
    ['debounce', { debounce: { seconds: 3600 } }],
    ['rate', { maxPerSecond: 0.01 }],
    ["tenant's rate", { perTenant: { maxPerSecond: 0.01 } }],
    ["key's rate", { perKey: { maxPerSecond: 0.01 } }],
  ])('end the wait for a %s, and leave the setting', async (name, settings) => {
    const { subscriptions } = millrace.client;
    await millrace.reset();
    await subscriptions.update('mail', { webhook: settings });
    await subscriptions.update('jobs', { queue: settings });
    let jobs = 0;
    work(() => void (jobs += 1));
    for (const key of name === 'debounce' ? 'abc' : 'aaa')
      for (const type of ['mail', 'job']) await publish(type, { tenant: 'ada', key });

    await millrace.makeDue();

    expect([mail.messages.length, jobs]).toEqual([3, 3]);
    expect(await subscriptions.get('mail')).toMatchObject({ webhook: settings });
    expect(await subscriptions.get('jobs')).toMatchObject({ queue: settings });
    await millrace.reset();
  });

  it('reset while a tenant is being deleted', async () => {
    const { client } = millrace;
    const own = { tenant: 'eve', type: 'own', data: {} };
    for (let round = 0; round < 3; round += 1) {
      for (const id of ['eve-1', 'eve-2', 'eve-3'])
        await client.subscriptions.create({ id, topic: 'orders', kind: 'queue', tenant: 'eve' });
      await client.schedule('orders', own, { delaySeconds: 3600 });
      await client.request('DELETE', '/v1/tenants/{id}', { params: { id: 'eve' } });
      await millrace.reset();
    }
    expect(await client.request('GET', '/v1/tenants')).toMatchObject({ data: [] });
  });

  it('end a schedule, a delay and a backoff in turn, and follow a dead letter', async () => {
    const seen: unknown[] = [];
    read('dead', () => seen.push('dead'));
    work(({ attempts }) => {
      seen.push(attempts);
      throw new Error('No stock.');
    });
    const event = { type: 'job', tenant: 'ada', data: {}, extensions: { delayseconds: 3600 } };
    await millrace.client.schedule('orders', event, { delaySeconds: 3600 });
    await millrace.idle();

    for (const expected of [[], [1], [1, 2]]) {
      await millrace.makeDue();
      expect(seen).toEqual(expected);
    }
    await expect(lookOnce()).rejects.toThrow('No stock.');
    await millrace.makeDue();
    await millrace.idle();
    expect(seen).toEqual([1, 2, 3, 'dead']);
  });

  it('wait for a worker that still creates its queue, and for a seek', async () => {
    let count = 0;
    await publish('own');
    const options = { signal: stopping.signal };
    running.push(millrace.client.queue('own', only('own')).work(() => (count += 1), options));
    await publish('other');
    await millrace.idle({ subscriptions: ['own'] });
    expect(count).toBe(1);

    await millrace.client.request('POST', '/v1/subscriptions/{id}/seek', {
      params: { id: 'own' },
      body: { to: 'earliest' },
    });
    await millrace.idle({ subscriptions: ['own'] });
    expect(count).toBe(2);
    stopping.abort();
    await Promise.all(running);
    await millrace.reset();
  });

  it('see nothing of a handler that ran during a reset', async () => {
    let reset: Promise<void> | undefined;
    await new Promise((resolve) => {
      work(async () => {
        reset = millrace.reset();
        // The supervisor takes commands in order, so the reset has begun after this refusal.
        await millrace.idle({ timeoutSeconds: 0 }).catch(String);
        resolve(await publish('mail'));
      });
      void publish('job');
    });
    await reset;
    await millrace.idle();

    expect(mail.messages).toEqual([]);
  });

  it('keep a queue through a reset while it waits for its turn in a worker', async () => {
    const queues = ['urgent', 'bulk'].map((id) => ({ id, ...only(id) }));
    const seen: string[] = [];
    for (const type of ['bulk', 'urgent']) await publish(type);
    await new Promise((resolve) => {
      const handler: WorkHandler = async (_, { queue }) => {
        if (seen.push(queue) === 1) resolve(await millrace.reset());
      };
      running.push(
        millrace.client.work(
          queues.map(({ id, ...settings }) => millrace.client.queue(id, settings)),
          handler,
          { signal: stopping.signal, onError() {} },
        ),
      );
    });
    await publish('bulk');
    await millrace.idle();

    expect(seen).toEqual(['urgent', 'bulk']);
  });

  it('record no request with a wrong signature', async () => {
    const before = mail.messages.length;
    const headers = {
      'webhook-id': 'msg_1',
      'webhook-timestamp': `${Math.floor(Date.now() / 1000)}`,
      'webhook-signature': 'v1,AAAA',
    };

    const response = await fetch(mail.url, { method: 'POST', headers, body: '{}' });

    expect([response.status, mail.messages.length]).toEqual([401, before]);
  });

  it('refuse names that they do not know', async () => {
    await expect(millrace.receiver('jobs')).rejects.toThrow('no webhook "jobs"');
    await expect(millrace.idle({ subscriptions: ['job'] })).rejects.toThrow('no subscription');
    await expect(millrace.idle({ timeout: 1 } as object)).rejects.toThrow('not "timeout"');
  });

  it('say who is missing, unless its subscription does not count', async () => {
    await Promise.all([publish('job'), publish('audit', { id: 'b' })]);
    await millrace.idle({ subscriptions: ['mail'] });
    const database = new Client(await millrace.createDatabase());
    await database.connect();
    const box = outbox({ query: database.query.bind(database) }, millrace.client);
    await box.setup();
    await database.query('BEGIN');
    await box.add(database, 'orders', { type: 'mail', data: {} });
    await box.cancel(database, 'orders', 'reminder');
    await database.query('COMMIT').finally(() => database.end());

    const message = await lookOnce().catch(String);

    expect(message).toContain(
      'stream "audit": audit "b" is not committed. The stream has no reader.',
    );
    expect(message).toMatch(/queue "jobs": .* Does a worker run/);
    expect(message).toContain('an event for "orders" is not published. Does a relay run?');
    expect(message).toContain('millrace_outbox_reminders: ');
  });
});
