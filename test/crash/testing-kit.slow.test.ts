import { startMillrace, type Definitions, type TestMillrace } from 'millrace/testing';
import { RejectMessage, type Millrace } from '@millrace/client';

import { eventually } from '../support/eventually.js';

const definitions: Definitions = {
  topics: { orders: { deduplicationSeconds: 60, schemas: { placed: { schema: true } } } },
  subscriptions: {
    invoices: { topic: 'orders', kind: 'queue' },
    partner: { topic: 'orders', kind: 'webhook', webhook: { url: 'https://partner.example' } },
    feed: { topic: 'orders', kind: 'stream' },
  },
  sources: { shop: { topic: 'orders', provider: 'github', secrets: ['a secret of the shop'] } },
  tenants: { acme: { name: 'Acme' } },
};

describe('reset of the test kit', () => {
  let millrace: TestMillrace;
  let client: Millrace;

  const idsOf = async (kind: 'subscriptions' | 'schedules' | 'tenants' | 'sources') =>
    ((await client.request('GET', `/v1/${kind}`)).data as { id: string }[])
      .map(({ id }) => id)
      .sort();
  const deadLetters = async () =>
    (
      await client.request('GET', '/v1/subscriptions/{id}/dead-letters', {
        params: { id: 'invoices' },
      })
    ).data;
  const secret = () =>
    client.request('GET', '/v1/subscriptions/{id}/secret', { params: { id: 'partner' } });
  const post = async (path: string, body: unknown, key?: string) => {
    const response = await fetch(`${millrace.url}/v1/${path}`, {
      method: 'POST',
      headers: {
        authorization: `Bearer ${millrace.apiKey}`,
        'content-type': 'application/json',
        ...(key && { 'idempotency-key': key }),
      },
      body: JSON.stringify(body),
    });
    expect([response.ok, await response.text()]).toEqual([
      true,
      expect.not.stringContaining('duplicate'),
    ]);
  };

  beforeAll(async () => {
    millrace = await startMillrace({ definitions });
    ({ client } = millrace);
  });

  afterAll(() => millrace.stop());

  /** Each step fails if its id or key is still known. */
  async function leaveTraces(round: number): Promise<void> {
    await post('topics/orders/events?type=placed&id=1', round);
    await post('topics/orders/events?type=placed', round, 'key');
    await post('topics/orders/scheduled-events?type=placed&id=2&delaySeconds=600', round, 'key');
    await post('subscriptions', { id: 'extra', topic: 'orders', kind: 'queue' });
    await post('batch-jobs', { id: 'job', topic: 'orders' });
    await client.request('PUT', '/v1/tenants/{id}', { params: { id: 'other' }, body: {} });
    await client.request('PUT', '/v1/schedules/{id}', {
      params: { id: 'yearly' },
      body: { cron: '0 0 1 1 *', topic: 'orders', event: { type: 'placed' } },
    });
  }

  it('leaves nothing of a test, and creates the definitions again', async () => {
    const before = await secret();
    for (const round of [1, 2]) {
      await leaveTraces(round);
      const seen: unknown[] = [];
      const done = new AbortController();
      await client.work(
        'invoices',
        ({ event }) => {
          if (seen.push(event.data) === 2) done.abort();
          throw new RejectMessage('no');
        },
        { signal: done.signal, onError: () => {} },
      );
      expect(seen).toEqual([round, round]);
      await eventually(deadLetters, ({ length }) => length === 2);
      await millrace.reset();
      expect(await deadLetters()).toEqual([]);
      expect(await idsOf('subscriptions')).toEqual(['feed', 'invoices', 'partner']);
      expect(await idsOf('schedules')).toEqual([]);
      expect(await idsOf('tenants')).toEqual(['acme']);
      expect(await idsOf('sources')).toEqual(['shop']);
      expect(await secret()).toEqual(before);
    }
  });

  it('sends no event to a real endpoint of the definitions', async () => {
    await client.publish('orders', { data: 1 });
    const idle = millrace.idle({ subscriptions: ['partner'], timeoutSeconds: 0.001 });
    await expect(idle).rejects.toThrow("needs receiver('partner')");
  });

  it('frees the id of a tenant that a test has deleted', async () => {
    await client.request('DELETE', '/v1/tenants/{id}', { params: { id: 'acme' } });
    await millrace.reset();
    await post('subscriptions', { id: 'own', topic: 'orders', kind: 'queue', tenant: 'acme' });
    expect(await idsOf('subscriptions')).toContain('own');
  });

  it('lets workers and readers go on, also on queues that they have created', async () => {
    const done = new AbortController();
    const { signal } = done;
    const seen: string[] = [];
    const note =
      (name: string) =>
      ({ event }: { event: { data?: unknown } }) =>
        seen.push(`${name} ${event.data}`);
    let release = (): void => {};
    const block = (message: { event: { data?: unknown } }) => {
      note('busy')(message);
      return new Promise<void>((resolve) => (release = resolve));
    };
    const running = Promise.all([
      client.work('invoices', note('defined'), { signal }),
      client.queue('mails', { topic: 'users' }).work(note('own'), { signal }),
      client.queue('slow', { topic: 'orders' }).work(block, { signal, onError: () => {} }),
      client.subscribe('feed', note('stream'), { signal }),
    ]);
    await eventually(
      () => idsOf('subscriptions'),
      (ids) => ids.includes('mails'),
    );
    for (const data of [1, 2, 3]) {
      await Promise.all(['orders', 'users'].map((topic) => client.publish(topic, { data })));
      await Promise.race([
        running,
        eventually(
          async () => seen.length,
          (count) => count >= 4,
        ),
      ]);
      await millrace.reset();
      release();
      expect(seen.splice(0).sort()).toEqual(
        ['busy', 'defined', 'own', 'stream'].map((name) => `${name} ${data}`),
      );
    }
    done.abort();
    await running;
    await millrace.reset();
    expect(await idsOf('subscriptions')).toEqual(['feed', 'invoices', 'partner']);
  });
});

it.each([
  [{ env: { MILLRACE_LOG_LEVEL: 'loud' } }, /did not start[^]*MILLRACE_LOG_LEVEL must be/],
  [{ env: { DATABASE_URL: 'postgres://real' } }, /Remove DATABASE_URL/],
  [{ definitions: { topic: {} } }, /has no field "topic"/],
])('the test kit says why it does not start with %j', async (options, message) => {
  await expect(startMillrace(options as never)).rejects.toThrow(message);
});
