import { jest } from '@jest/globals';

import { ReverseScan } from '#kafka/client/reverse-scan.js';
import { KindStore } from '#kits/subscriptions/persistence/kind.store.js';
import type { Page } from '#lib/collections/paging.js';
import type { JobView } from '#modules/queues/domain/job-view.js';
import { PartitionWalk } from '#modules/queues/leasing/runtime/partition-walk.js';
import { EventData } from '#model/events/event-data.js';
import { ListingStore } from '#modules/queues/persistence/listing.store.js';
import { eventually } from '../../support/eventually.js';
import { expire } from '../../support/expire.js';
import { testBed, type TestBed } from '../../support/module-app.js';
import { idsOf, QueuesApp, type Queue } from './queues-app.js';

describe("the list of a queue's jobs", () => {
  let bed: TestBed;
  let app: QueuesApp;
  const names = (prefix: string, length: number) => Array.from({ length }, (_, at) => prefix + at);
  const create = async (settings = {}, partitions = 1) =>
    app.createQueue((await app.createUnregisteredTopic({ partitions })).name, {
      ordering: 'none',
      ...settings,
    });
  async function page(queue: Queue, query: string) {
    const { body } = await app.ask<Page<JobView>>(queue, `jobs?${query}`);
    expect(body).toHaveProperty('data');
    return body;
  }
  async function all(queue: Queue, query: string) {
    const ids: string[] = [];
    for (let more: string | null = ''; more !== null;) {
      const { data, nextCursor } = await page(queue, query + more);
      ids.push(...data.map(({ eventId }) => eventId));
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
      expect(await costOf(queue, 'completed')).toEqual(ONE_PAGE);
      expect(await all(queue, 'state=waiting&limit=500')).toEqual(
        names('m', 2 * count).slice(count),
      );
    },
  );

  it('finds a rare type and a cancelled message in the unread part', async () => {
    const queue = await create();
    await app.publish(queue, names('m', 15_000));
    await app.publish(queue, 'ab', { type: 'rare' });
    await app.ask(queue, 'jobs/a/cancel?source=/test', {});
    expect((await app.counts(queue, {})).unread).toBeGreaterThan(2);
    expect(await all(queue, 'state=waiting&type=rare')).toEqual(['b']);
    expect(await all(queue, 'state=cancelled')).toEqual(['a']);
    expect(await costOf(queue, 'cancelled')).toEqual({ listed: 1, steps: 2, statements: 1 });
  });

  it('ends a search at the first rejected message after its time', async () => {
    const queue = await create();
    await app.publish(queue, names('m', 100));
    await app.counts(queue, { waiting: 100 });
    const steps = jest.spyOn(PartitionWalk.prototype, 'advance');
    const now = performance.now.bind(performance);
    jest
      .spyOn(performance, 'now')
      .mockImplementation(() => now() + (steps.mock.calls.length > 1 ? 1_001 : 0));
    expect(await page(queue, 'state=waiting&type=rare')).toEqual({
      data: [],
      nextCursor: expect.any(String),
    });
    expect(steps).toHaveBeenCalledTimes(2);
  });

  it('returns a cursor if the time for the log ends after a step', async () => {
    const queue = await create();
    await app.publish(queue, 'abc');
    await finish(queue, 3);
    const timeUp = new AbortController();
    jest
      .spyOn(AbortSignal, 'timeout')
      .mockImplementation((ms) => (ms === 10_000 ? timeUp : new AbortController()).signal);
    jest.spyOn(ReverseScan.prototype, 'take').mockImplementation(() => {
      jest.spyOn(timeUp.signal, 'aborted', 'get').mockReturnValue(true);
      jest.spyOn(ReverseScan.prototype, 'peek').mockRejectedValue(new Error('Aborted.'));
    });
    const { nextCursor } = await page(queue, 'state=completed');
    jest.restoreAllMocks();
    expect((await page(queue, `state=completed&cursor=${nextCursor}`)).data).toMatchObject([
      { eventId: 'b' },
      { eventId: 'a' },
    ]);
  });

  it('has a dead job whose event has left the topic, and knows an expired one by its position', async () => {
    const queue = await create();
    const get = async (path: string) => (await app.ask<JobView>(queue, `jobs/${path}`)).body;
    await app.publish(queue, 'a', { tenant: 'acme' });
    await app.settle(queue, 'reject', await app.receive(queue, 1));
    const dead = await get('a?source=/test&tenant=acme');
    expect(dead).toMatchObject({ state: 'dead', attempts: 1 });
    await app.publish(queue, names('m', 15_000));
    await expire(queue.topic, 15_000);
    for (const path of [dead.id, 'a?source=/test&tenant=acme', 'a?partition=0&offset=0'])
      expect(await get(path)).toEqual(dead);
    for (const path of [`${dead.id}?tenant=rival`, 'b?partition=0&offset=0'])
      expect(await get(path)).toMatchObject({ status: 404 });
    expect(await all(queue, 'limit=1')).toEqual(['m14999', 'a']);
    await eventually(
      async () => {
        const leased = await app.poll(queue);
        if (leased.length > 0) await app.settle(queue, 'ack', leased);
        return get('m14998?partition=0&offset=14999');
      },
      ({ state }) => state === 'expired',
    );
  });

  it('loads few large dead letters at once, however many partitions have some', async () => {
    const queue = await create({}, 8);
    const data = EventData.json('x'.repeat(200_000));
    for (const id of names('m', 40)) await app.publish(queue, [id], { partitionkey: id, data });
    await app.settle(queue, 'reject', await app.receive(queue, 40));
    let reading = 0;
    const most = { reads: 0, records: 0 };
    const records = Reflect.get(ListingStore.prototype, 'records');
    jest.spyOn(ListingStore.prototype, 'records').mockImplementation(async function (
      this: ListingStore,
      ...query
    ) {
      most.reads = Math.max(most.reads, (reading += 1));
      const found = await records.apply(this, query).finally(() => (reading -= 1));
      most.records = Math.max(most.records, found.length);
      return found;
    });
    expect(await all(queue, 'state=dead')).toHaveLength(40);
    expect(most).toEqual({ reads: 1, records: 2 });
  });

  it('has the messages of an overflow, and passes them to reach the finished ones', async () => {
    const queue = await create({ perTenant: { concurrency: 100 } });
    await app.publish(queue, names('m', 5_000), { tenant: 'big' });
    await finish(queue, 100);
    await app.receive(queue, 100);
    await app.counts(queue, { unread: 0 });
    expect(await costOf(queue, 'completed')).toEqual(ONE_PAGE);
    await app.publish(queue, 'a', { tenant: 'small' });
    await app.publish(queue, 'z', { tenant: 'big' });
    await finish(queue, 1);
    expect(await all(queue, 'state=waiting&limit=500')).toEqual([
      ...names('m', 5_000).slice(200),
      'z',
    ]);
    expect(await all(queue, 'state=completed')).toEqual(['a', ...names('m', 100).toReversed()]);
  });

  it('has the messages behind a retry, and those of a paused queue', async () => {
    const queue = await create({ ordering: 'key' });
    await app.publish(queue, 'ab');
    await app.settle(queue, 'nack', await app.receive(queue, 1), { delaySeconds: 600 });
    expect((await page(queue, 'state=waiting')).data).toMatchObject([
      { eventId: 'b', reason: 'ordering' },
    ]);
    app.know({ ...queue, status: 'paused' });
    await app.publish(queue, 'c', { partitionkey: 'other' });
    expect(await all(queue, 'state=waiting&limit=1')).toEqual(['b', 'c']);
    expect(await all(queue, 'state=retrying')).toEqual(['a']);
    expect(await all(queue, 'state=completed')).toEqual([]);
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
        completed: await take(30, 'ack'),
        dead: await take(30, 'reject'),
        running: await take(30),
        retrying: await take(1_000, 'nack', { delaySeconds: 600 }),
        waiting: await publish(names('w', 30)),
      };
      await app.counts(queue, { waiting: 30, running: 30, delayed: 30, retrying: 1_000 });
      expect((await all(queue, 'limit=130')).sort()).toEqual(Object.values(expected).flat().sort());
      for (const [state, ids] of Object.entries(expected))
        expect((await all(queue, `state=${state}&limit=13`)).sort()).toEqual(ids.sort());
    } finally {
      await other.stop();
    }
  });
});
