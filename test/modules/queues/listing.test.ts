import { jest } from '@jest/globals';

import type { Page } from '#common/collections/paging.js';
import { listStates } from '#kafka/contracts/lease-shapes.js';
import type { ListedMessage } from '#modules/queues/domain/listed-message.js';
import { PartitionWalk } from '#modules/queues/leasing/engine/partition-walk.js';
import { KindStore } from '#shared/subscriptions/persistence/kind.store.js';
import { eventually } from '../../support/eventually.js';
import { testBed, type TestBed } from '../../support/module-app.js';
import { idsOf, QueuesApp, type Queue } from './queues-app.js';

describe("the list of a queue's messages", () => {
  let bed: TestBed;
  let app: QueuesApp;
  const names = (prefix: string, length: number) => Array.from({ length }, (_, at) => prefix + at);
  const create = async (settings = {}, partitions = 1) =>
    app.createQueue((await app.createUnregisteredTopic({ partitions })).name, {
      ordering: 'none',
      ...settings,
    });
  async function page(queue: Queue, query: string) {
    const { body } = await app.ask<Page<ListedMessage>>(queue, `messages?${query}`);
    expect(body).toHaveProperty('data');
    return body;
  }
  async function all(queue: Queue, query: string) {
    const ids: string[] = [];
    for (let more: string | null = ''; more !== null;) {
      const { data, nextCursor } = await page(queue, query + more);
      ids.push(...data.map(({ id }) => id));
      more = nextCursor && `&cursor=${nextCursor}`;
    }
    return ids;
  }
  async function finish(queue: Queue, count: number) {
    for (let left = count; left > 0; left -= 1_000)
      await app.settle(queue, 'ack', await app.receive(queue, Math.min(left, 1_000)));
  }
  async function costOf(queue: Queue, state: string) {
    const steps = jest.spyOn(PartitionWalk.prototype, 'advance').mockClear();
    const statements = jest.spyOn(KindStore.prototype, 'statusRows').mockClear();
    const { data } = await page(queue, `state=${state}`);
    return {
      listed: data.length,
      steps: steps.mock.calls.length,
      statements: statements.mock.calls.length,
    };
  }
  const ONE_PAGE = { listed: 50, steps: 52, statements: 1 };

  beforeAll(async () => {
    bed = await testBed();
    app = await QueuesApp.start(bed);
  });
  afterEach(() => void jest.restoreAllMocks());
  afterAll(async () => {
    await app.stop();
    await bed.database.drop();
  });

  it.each([100, 15_000])(
    'has first pages of one cost, with %i finished and as many waiting',
    async (count) => {
      const queue = await create();
      await app.publish(queue, names('m', 2 * count));
      await finish(queue, count);
      expect(await costOf(queue, 'waiting')).toEqual(ONE_PAGE);
      expect(await costOf(queue, 'finished')).toEqual(ONE_PAGE);
      expect(await all(queue, 'limit=500')).toEqual(names('m', 2 * count).slice(count));
    },
  );

  it('finds a rare type and a cancelled message in the unread part', async () => {
    const queue = await create();
    await app.publish(queue, names('m', 15_000));
    await app.publish(queue, 'ab', { type: 'rare' });
    await app.ask(queue, 'messages/a/cancel?source=/test', {});
    expect((await app.counts(queue, {})).unread).toBeGreaterThan(2);
    expect(await all(queue, 'type=rare')).toEqual(['b']);
    expect(await all(queue, 'state=finished')).toEqual(['a']);
  });

  it('has the messages of a flood, and passes them to reach the finished ones', async () => {
    const queue = await create({ perTenant: { concurrency: 100 } });
    await app.publish(queue, names('m', 5_000), { tenant: 'big' });
    await finish(queue, 100);
    await app.receive(queue, 100);
    await app.counts(queue, { unread: 0 });
    expect(await costOf(queue, 'finished')).toEqual(ONE_PAGE);
    await app.publish(queue, 'a', { tenant: 'small' });
    await app.publish(queue, 'z', { tenant: 'big' });
    await finish(queue, 1);
    expect(await all(queue, 'limit=500')).toEqual([...names('m', 5_000).slice(200), 'z']);
    expect(await all(queue, 'state=finished')).toEqual(['a', ...names('m', 100).toReversed()]);
  });

  it('has the messages behind a retry, and those of a paused queue', async () => {
    const queue = await create({ ordering: 'key' });
    await app.publish(queue, 'ab');
    await app.settle(queue, 'nack', await app.receive(queue, 1), { delaySeconds: 600 });
    expect((await page(queue, '')).data).toMatchObject([{ id: 'b', heldBy: 'key' }]);
    app.know({ ...queue, status: 'paused' });
    await app.publish(queue, 'c', { partitionkey: 'other' });
    expect(await all(queue, 'limit=1')).toEqual(['b', 'c']);
    expect(await all(queue, 'state=retrying')).toEqual(['a']);
    expect(await all(queue, 'state=finished')).toEqual([]);
  });

  it('has each message once, as the stats count it, with two owners', async () => {
    const other = await QueuesApp.start(bed);
    try {
      const queue = other.know(await create({}, 4));
      await eventually(() => app.owns(queue) && other.owns(queue), Boolean);
      const publish = async (ids: string[], extensions = {}) => {
        await Promise.all(
          ids.map((id) => app.publish(queue, [id], { partitionkey: id, extensions })),
        );
        return ids;
      };
      const take = async (count: number, verb?: string, more = {}) => {
        const messages = await app.receive(queue, count);
        if (verb) await app.settle(queue, verb, messages, more);
        return idsOf(messages);
      };
      await publish(names('m', 1_090));
      const expected = {
        delayed: await publish(names('d', 30), { delayseconds: 600 }),
        finished: await take(30, 'ack'),
        dead: await take(30, 'reject'),
        running: await take(30),
        retrying: await take(1_000, 'nack', { delaySeconds: 600 }),
        waiting: await publish(names('w', 30)),
      };
      await app.counts(queue, { ready: 30, leased: 30, delayed: 1_030, retrying: 1_000 });
      for (const state of listStates)
        expect((await all(queue, `state=${state}&limit=13`)).sort()).toEqual(
          expected[state].sort(),
        );
    } finally {
      await other.stop();
    }
  });
});
