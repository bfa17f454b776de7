import { join } from 'node:path';
import { EventSource } from 'undici';

import { Quotas } from '#lib/quota/quotas.js';
import { eventually } from '../../support/eventually.js';
import { envelopes, SseConnection, type SseMessage } from '../../support/sse.js';
import { StreamsApp, testBed, type TestBed } from './streams-app.js';

interface ReadToken {
  readonly token: string;
  readonly expiresAt: string;
}

interface Polled {
  readonly events: readonly { readonly event: { readonly id: string } }[];
  readonly cursor: string;
}

/** The code that users copy into their pages. */
const PAGE_CODE = join(import.meta.dirname, '../../../examples/browser/live.js');

type WatchStream = (options: {
  readonly getUrl: () => Promise<string>;
  readonly onEvent: (delivery: { readonly event: { readonly id: string } }) => void;
}) => () => void;

const byNumber = (one: string, other: string): number => Number(one) - Number(other);

describe('a watcher', () => {
  let bed: TestBed;
  let one: StreamsApp;
  let other: StreamsApp;

  beforeAll(async () => {
    bed = await testBed();
    one = await StreamsApp.start(bed);
    other = await StreamsApp.start(bed);
  });
  afterAll(async () => {
    await one.stop();
    await other.stop();
    await bed.database.drop();
  });

  const streamOf = async (partitions: number, more: Record<string, unknown> = {}) => {
    const { name } = await one.createTopic({ partitions });
    return { topic: name, stream: await one.client.createStream(name, more) };
  };

  const tokenFor = async (stream: string, json: object = {}, key?: string): Promise<string> =>
    (await one.client.must<ReadToken>('POST', `/v1/streams/${stream}/tokens`, { json, key })).token;

  const watch = (stream: string, token: string, query = '', app = one) =>
    SseConnection.open(app.client, stream, { key: null, query: `?access_token=${token}${query}` });

  /** Opens a watcher, and waits until it has started. */
  const watchFromNow = async (stream: string, token: string) => {
    const watcher = await watch(stream, token);
    await eventually(
      () => watcher.next(),
      (message) => message?.event === 'assigned',
    );
    return watcher;
  };

  const idsOf = (messages: readonly (SseMessage & { readonly data: string })[]) =>
    envelopes(messages).map(({ event }) => event.id);

  const lastOf = async (watcher: SseConnection): Promise<SseMessage> => {
    const messages: SseMessage[] = [];
    for (let next = await watcher.next(); next; next = await watcher.next()) messages.push(next);
    return messages.at(-1)!;
  };

  const codeOf = async (path: string, method = 'GET') =>
    (await one.client.call(method, path, { key: null, json: method === 'GET' ? undefined : {} }))
      .body['code'];

  it('gets every event from now on, like every other one, and takes none from a reader', async () => {
    const { topic, stream } = await streamOf(2);
    await one.publishNumbers(topic, 1, 1);
    const reader = await SseConnection.open(one.client, stream);
    expect(idsOf(await reader.events(1))).toEqual(['1']);
    const token = await tokenFor(stream);
    const tabs = [await watchFromNow(stream, token), await watchFromNow(stream, token)];
    await one.publishNumbers(topic, 2, 3, 0);
    await one.publishNumbers(topic, 4, 5, 1);
    for (const each of [reader, ...tabs]) {
      expect(idsOf(await each.events(4)).toSorted()).toEqual(['2', '3', '4', '5']);
      each.close();
    }
  });

  it('cannot commit its cursor', async () => {
    const { topic, stream } = await streamOf(1);
    const watcher = await watchFromNow(stream, await tokenFor(stream));
    await one.publishNumbers(topic, 1, 1);
    const [{ id: cursor } = {}] = await watcher.events(1);
    watcher.close();
    const commit = () =>
      one.client.call('POST', `/v1/streams/${stream}/commit`, { json: { cursor } });
    expect((await commit()).body['code']).toBe('STREAMS.LEASE_LOST');
    const reader = await SseConnection.open(one.client, stream);
    expect(idsOf(await reader.events(1))).toEqual(['1']);
    expect((await commit()).body['code']).toBe('STREAMS.LEASE_LOST');
    reader.close();
  });

  it('continues after its cursor with a new token, in any process', async () => {
    const { topic, stream } = await streamOf(1);
    await one.publishNumbers(topic, 1, 2);
    const first = await watch(stream, await tokenFor(stream), '&from=earliest');
    const [, { id: cursor } = {}] = await first.events(2);
    first.close();
    await one.publishNumbers(topic, 3, 4);
    const second = await watch(stream, await tokenFor(stream), `&cursor=${cursor}`, other);
    expect(idsOf(await second.events(2))).toEqual(['3', '4']);
    second.close();
  });

  it('can poll, with a cursor that others use too', async () => {
    const { topic, stream } = await streamOf(1);
    const token = await tokenFor(stream);
    const poll = (query: string) =>
      one.client.must<Polled>('GET', `/v1/streams/${stream}/events?access_token=${token}${query}`, {
        key: null,
      });
    const { cursor } = await poll('&waitSeconds=0');
    await one.publishNumbers(topic, 1, 2);
    const both = await Promise.all([1, 2].map(() => poll(`&cursor=${cursor}&waitSeconds=30`)));
    for (const { events } of both) expect(events.map(({ event }) => event.id)).toEqual(['1', '2']);
  });

  it('gets all events of partitions that are added later', async () => {
    const { topic, stream } = await streamOf(1);
    const watcher = await watchFromNow(stream, await tokenFor(stream));
    await one.log.admin.addPartitions(topic, 2);
    await one.publishNumbers(topic, 1, 1, 1);
    expect(idsOf(await watcher.events(1))).toEqual(['1']);
    watcher.close();
  });

  it('leaves room for other tokens, and a tenant leaves room for other tenants', async () => {
    const app = await StreamsApp.start(bed);
    const quota = Object.assign(app.app.get(Quotas).of('readers'), { capacity: 32 });
    const { topic, stream } = await streamOf(1, { tenant: 'acme' });
    const { stream: ofOther } = await streamOf(1, { tenant: 'globex' });
    const open: SseConnection[] = [];
    const exhaust = async (connect: () => Promise<SseConnection>): Promise<void> => {
      const all = async () => {
        for (let count = 0; count <= 32; count += 1) open.push(await connect());
      };
      await expect(all()).rejects.toThrow('STREAMS.TOO_MANY_READERS');
    };
    const closeAll = async (): Promise<void> => {
      for (const connection of open.splice(0)) connection.close();
      await eventually(
        () => quota.used,
        (used) => used === 0,
      );
    };
    const readAs = (key?: string) => SseConnection.open(app.client, stream, { key });

    const token = await tokenFor(stream);
    await exhaust(() => watch(stream, token, '', app));
    open.push(await watch(stream, await tokenFor(stream), '', app), await readAs());
    await closeAll();
    await exhaust(async () => watch(stream, await tokenFor(stream), '', app));
    open.push(await watch(ofOther, await tokenFor(ofOther), '', app));
    await closeAll();
    await exhaust(() => readAs(app.createKey({ tenant: 'acme', topics: [topic] }).key));
    expect(open).toHaveLength(24);
    open.push(await readAs());
    await closeAll();
    await app.stop();
  });

  it('has the limits of the key that created its token', async () => {
    const { topic, stream } = await streamOf(1, { tenant: 'acme' });
    const { key } = one.createKey({ tenant: 'acme', subscriptions: [stream] });
    const watcher = await watchFromNow(stream, await tokenFor(stream, {}, key));
    await one.publish(topic, [
      { id: 'theirs', tenant: 'globex' },
      { id: 'ours', tenant: 'acme' },
    ]);
    expect(idsOf(await watcher.events(1))).toEqual(['ours']);
    watcher.close();
    const foreign = one.createKey({ tenant: 'globex' });
    const tokens = `/v1/streams/${stream}/tokens`;
    const refused = await one.client.call('POST', tokens, { key: foreign.key, json: {} });
    expect(refused.body['code']).toBe('SUBSCRIPTIONS.NOT_FOUND');
  });

  it('reads its stream and nothing else', async () => {
    const { topic, stream } = await streamOf(1);
    const { stream: another } = await streamOf(1);
    const token = await tokenFor(stream);
    const query = `?access_token=${token}`;
    expect(await codeOf(`/v1/streams/${another}/events${query}`)).toBe('SUBSCRIPTIONS.NOT_FOUND');
    expect(await codeOf(`/v1/topics/${topic}/events${query}`)).toBe('AUTH.KEY_MISSING');
    expect(await codeOf(`/v1/streams/${stream}/commit${query}`, 'POST')).toBe('AUTH.KEY_MISSING');
    expect(await codeOf(`/v1/streams/${stream}/tokens${query}`, 'POST')).toBe('AUTH.KEY_MISSING');
  });

  it('ends when its token expires', async () => {
    const { stream } = await streamOf(1);
    const token = await tokenFor(stream, { expiresInSeconds: 1 });
    const watcher = await watchFromNow(stream, token);
    expect(await lastOf(watcher)).toMatchObject({ event: 'end', data: '{"reason":"expired"}' });
    const again = `/v1/streams/${stream}/events?access_token=${token}`;
    expect(await codeOf(again)).toBe('AUTH.TOKEN_INVALID');
  });

  it('ends when the key of its token is revoked', async () => {
    const { stream } = await streamOf(1);
    const { key, revoke } = one.createKey({});
    const token = await tokenFor(stream, {}, key);
    const watcher = await watchFromNow(stream, token);
    revoke();
    expect(await lastOf(watcher)).toMatchObject({ event: 'end', data: '{"reason":"revoked"}' });
    const again = `/v1/streams/${stream}/events?access_token=${token}`;
    expect(await codeOf(again)).toBe('AUTH.TOKEN_INVALID');
  });

  it('in a page shows each event once, although tokens expire and connections break', async () => {
    const { topic, stream } = await streamOf(2);
    Object.assign(globalThis, { EventSource });
    const { watchStream } = (await import(PAGE_CODE)) as { watchStream: WatchStream };
    const shown: string[] = [];
    let tokens = 0;
    const hangUp = watchStream({
      getUrl: async () => {
        tokens += 1;
        const token = await tokenFor(stream, { expiresInSeconds: 1 });
        const path = `/v1/streams/${stream}/events`;
        return `${one.client.installation.url('GET', path)}?access_token=${token}&from=earliest`;
      },
      onEvent: ({ event }) => shown.push(event.id),
    });
    const published: string[] = [];
    const publishNext = async () => {
      published.push(String(published.length + 1));
      await one.publishNumbers(topic, published.length, published.length, published.length % 2);
      return shown.length;
    };
    await eventually(publishNext, (count) => count > 0);
    one.app.getHttpServer().closeAllConnections();
    await eventually(publishNext, () => tokens >= 3);
    await eventually(
      () => shown.length,
      (count) => count >= published.length,
    );
    hangUp();
    expect(shown.toSorted(byNumber)).toEqual(published);
  });
});
