import { eventually } from '../support/eventually.js';
import { untilPasses } from '../support/until-passes.js';
import { RealMillrace } from './support/real-millrace.js';
import { call } from './support/rest.js';

interface Page {
  readonly events: readonly { readonly event: { readonly type: string } }[];
}

interface Received {
  readonly messages: readonly { readonly receipt: string }[];
}

const TOPIC = '/v1/topics/orders';
const stream = { topic: 'orders', kind: 'stream', start: 'earliest' };
const filterOf = (type: string) => ({ filter: { exact: { type } } });

describe('a database that is restored from a backup', () => {
  const settings: Record<string, string> = {};
  let millrace: RealMillrace;
  beforeAll(async () => {
    millrace = await RealMillrace.create(undefined, settings);
  });
  afterAll(() => millrace.remove());

  const ask = <Body = unknown>(method: string, path: string, json?: unknown): Promise<Body> =>
    call<Body>(millrace, method, path, json);

  /** Types of all events in a stream, once it has `count` events. */
  const typesIn = (id: string, count: number): Promise<readonly string[]> =>
    eventually(
      async () => {
        const path = `/v1/streams/${id}/events?from=earliest&waitSeconds=0`;
        return (await ask<Page>('GET', path)).events.map(({ event }) => event.type);
      },
      ({ length }) => length === count,
    );

  it('is valid for all modules if the operator declares it, whatever changed since', async () => {
    await ask('PUT', TOPIC, { partitions: 1, maxEventBytes: 5_000 });
    for (const id of ['changed', 'deleted'])
      await ask('POST', '/v1/subscriptions', { ...stream, ...filterOf('old'), id });
    const rights = { id: 'revoked', scopes: ['publish'] };
    const { key } = await ask<{ key: string }>('POST', '/v1/keys', rights);
    await ask('POST', '/v1/keys', { ...rights, id: 'kept' });
    const hook = { topic: 'orders', kind: 'webhook', webhook: { url: 'http://127.0.0.1:9/' } };
    for (const id of ['deleted-hook', 'paused-hook', 'kept-hook'])
      await ask('PUT', `/v1/subscriptions/${id}`, hook);
    await ask('POST', '/v1/subscriptions/paused-hook/pause');
    await ask('PUT', `${TOPIC}/schemas/old`, { schema: { type: 'object' } });
    await millrace.stop();
    const restore = await millrace.backUpDatabase();

    await millrace.start();
    await ask('PUT', TOPIC, { partitions: 1, maxEventBytes: 6_000 });
    for (const type of ['new', 'newer', 'newest'])
      await ask('PATCH', '/v1/subscriptions/changed', filterOf(type));
    await ask('DELETE', '/v1/subscriptions/deleted');
    await ask('DELETE', '/v1/keys/revoked');
    for (const id of ['deleted-hook', 'paused-hook'])
      await ask('DELETE', `/v1/subscriptions/${id}`);
    await millrace.stop();
    await restore();

    settings['MILLRACE_DATABASE_RESTORED'] = 'last-night';
    await millrace.start();
    const publisher = { url: millrace.url, adminKey: key };
    const publish = (type: string) => () =>
      call(publisher, 'POST', `${TOPIC}/events?type=${type}`, {}).then(
        () => true,
        () => false,
      );
    await eventually(publish('old'), Boolean);
    await eventually(publish('last'), Boolean);
    expect(await typesIn('changed', 1)).toEqual(['old']);
    expect(await typesIn('deleted', 1)).toEqual(['old']);
    await ask('PATCH', '/v1/subscriptions/changed', filterOf('last'));
    await eventually(publish('last'), Boolean);
    expect(await typesIn('changed', 2)).toEqual(['old', 'last']);
    expect(await ask('POST', '/v1/restore/confirm')).toMatchObject({
      keys: [{ id: 'revoked' }],
      subscriptions: [{ id: 'deleted-hook' }, { id: 'paused-hook' }],
    });
    expect(await ask('GET', '/v1/subscriptions/paused-hook')).toMatchObject({
      status: 'paused',
      reason: 'requested',
    });
  });

  it('gives a verdict on a receipt from after the backup', async () => {
    await ask('PUT', '/v1/topics/jobs', { partitions: 1 });
    await ask('POST', '/v1/subscriptions', { id: 'jobs', topic: 'jobs', kind: 'queue' });
    await millrace.stop();
    const restore = await millrace.backUpDatabase();
    // Each start takes the partition with a higher epoch.
    let receipts: string[] = [];
    for (let starts = 0; starts < 2; starts += 1) {
      await millrace.start();
      await untilPasses(() => ask('POST', '/v1/topics/jobs/events?type=job', {}));
      receipts = await untilPasses(async () => {
        const { messages } = await ask<Received>('POST', '/v1/queues/jobs/receive', {});
        expect(messages).not.toEqual([]);
        return messages.map(({ receipt }) => receipt);
      });
      await millrace.stop();
    }
    await restore();

    settings['MILLRACE_DATABASE_RESTORED'] = 'with-workers';
    await millrace.start();
    const ack = () => ask('POST', '/v1/queues/jobs/ack', { receipts }).then(JSON.stringify, String);
    // 503 means that the receipt waits for an owner with its epoch.
    await eventually(ack, (response) => /"ok":true|answered 4\d\d/.test(response));
  });

  const failovers = async () =>
    (await ask<{ data: unknown[] }>('GET', '/v1/activity/audit?action=database.failed-over')).data
      .length;

  /** Takes a snapshot, does the work, ends Millrace, and starts it on the snapshot. */
  async function goBackOver(work: () => Promise<unknown>, signal: NodeJS.Signals): Promise<void> {
    const before = await failovers();
    await millrace.stop();
    const restore = await millrace.backUpDatabase();
    await millrace.start();
    await work();
    await (signal === 'SIGKILL' ? millrace.kill('everything') : millrace.stop(signal));
    await restore();
    await millrace.start();
    await eventually(failovers, (count) => count === before + 1);
  }

  it('counts as a failover otherwise, also if only a state topic shows it', async () => {
    const { key } = await ask<{ key: string }>('POST', '/v1/keys', {
      id: 'leaked',
      scopes: ['manage'],
    });
    await goBackOver(() => ask('DELETE', '/v1/keys/leaked'), 'SIGKILL');
    await expect(ask('GET', '/v1/keys/leaked')).rejects.toThrow('404');
    await expect(call({ url: millrace.url, adminKey: key }, 'GET', '/v1/topics')).rejects.toThrow(
      '401',
    );
  });

  it('counts as a failover if only Postgres had the lost data, and its declaration is an old one', async () => {
    await ask('PUT', '/v1/topics/reminders', { partitions: 1 });
    const path = '/v1/topics/reminders/scheduled-events?type=reminder&delaySeconds=3600';
    await goBackOver(() => ask('POST', path, {}), 'SIGTERM');
    expect(await ask('GET', '/v1/topics/reminders/scheduled-events')).toMatchObject({ data: [] });
  });
});
