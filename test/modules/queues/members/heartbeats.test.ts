import type { Heartbeat, MemberReport } from '#model/deliveries/member-shapes.js';
import type { QueueInput } from '#model/subscriptions/subscription-shapes.js';
import { hashOf } from '../../../../packages/client/src/kafka/mark.js';
import { eventually } from '../../../support/eventually.js';
import { testBed, type TestBed } from '../../../support/module-app.js';
import { untilMatches } from '../../../support/until-passes.js';
import { idsOf, QueuesApp, type Queue } from '../queues-app.js';

// members.test.ts tries the rules. These tests are about their SQL, and about who may call.
describe("the heartbeats of a consumer group's members", () => {
  let bed: TestBed;
  let app: QueuesApp;

  beforeAll(async () => {
    bed = await testBed();
    app = await QueuesApp.start(bed);
  });
  afterAll(async () => {
    await app.stop();
    await bed.database.drop();
  });

  const settings = { consumerGroup: 'billing', ordering: 'key-or-partition' } as const;
  const create = async (more: QueueInput = {}) =>
    app.createQueue((await app.createUnregisteredTopic()).name, { ...settings, ...more });
  const send = (queue: Queue, report: Omit<MemberReport, 'partition'> = {}, key?: string) =>
    app.ask<Heartbeat & { code: string }>(
      queue,
      'heartbeat',
      { partitions: [{ partition: 0, ...report }] },
      key,
    );
  const progress = async (queue: Queue) => (await send(queue)).body.partitions[0]!;
  const receive = (queue: Queue, count: number, epoch = 0) =>
    app.receive(queue, count, { partitions: { 0: epoch } });
  const hash = (key: string) => hashOf(Buffer.from(key));

  /** @returns the new epoch */
  async function move(queue: Queue, offset: number, until?: number): Promise<number> {
    const { epoch } = await progress(queue);
    expect((await send(queue, { move: { epoch, offset, until } })).body.moved).toEqual([0]);
    const isMoved = (now: { epoch: number; state: string }) =>
      now.epoch !== epoch && now.state === 'known';
    return (await eventually(() => progress(queue), isMoved)).epoch;
  }

  // A short backoff waits in memory, and a long one only in Postgres.
  it.each([20, 3_600])(
    'report a job that retries in %i s, and a move keeps it',
    async (seconds) => {
      const queue = await create({ retry: { backoffSeconds: [seconds] } });
      await app.publish(queue, 'a', { partitionkey: 'fine' });
      await app.publish(queue, 'bc', { partitionkey: 'bad' });
      await app.publish(queue, 'd', { partitionkey: 'other' });
      const [a, b, d] = await receive(queue, 3);
      await app.settle(queue, 'ack', [a!, d!]);
      await app.settle(queue, 'nack', [b!]);
      const stuck = { offset: 1, until: 4, unfinished: expect.arrayContaining([[1, hash('bad')]]) };
      await untilMatches(() => progress(queue), stuck);

      await move(queue, 1);
      await untilMatches(() => progress(queue), stuck);
      await app.counts(queue, { retrying: 1 });
      const epoch = await move(queue, 2);
      expect(idsOf(await receive(queue, 1, epoch))).toEqual(['c']);
      await untilMatches(() => progress(queue), { offset: 2, until: 4 });
    },
  );

  /** The public states of the first jobs. */
  async function statesOf(queue: Queue): Promise<string> {
    const path = `/v1/queues/${queue.id}/jobs`;
    const { data } = await app.client.must<{ data: { offset: number; state: string }[] }>(
      'GET',
      path,
    );
    return data
      .toSorted((one, other) => one.offset - other.offset)
      .map(({ state }) => state)
      .join();
  }

  it('pass what a member has handled on Kafka, only forward, in its epoch and within the log', async () => {
    const queue = await create();
    await app.publish(queue, 'abcd');
    const { topicId } = (await send(queue, { epoch: 0 })).body.partitions[0]!;
    const report = (until: number, except: number[], epoch = 0) =>
      send(queue, { follows: true, handled: { epoch, topicId, until, except } });
    await untilMatches(() => report(3, [1]).then(() => progress(queue)), {
      epoch: 0,
      offset: 1,
      until: 3,
      isTroubled: false,
    });
    await report(1, []);
    await report(4, [], 7);
    await report(9e15, []);
    expect(await statesOf(queue)).toBe('completed,waiting,completed,waiting');
    expect(idsOf(await receive(queue, 1))).toEqual(['b']);
  });

  it('move with what members have handled in an outage, which then counts as completed', async () => {
    const queue = await create({ retry: { backoffSeconds: [3_600] } });
    for (const key of 'abcde') await app.publish(queue, key, { partitionkey: key });
    const jobs = await receive(queue, 5);
    await app.settle(queue, 'nack', [jobs[0]!, jobs[3]!]);
    await app.settle(queue, 'release', [jobs[1]!, jobs[2]!, jobs[4]!]);
    await untilMatches(() => progress(queue), { isTroubled: true });
    await send(queue, {
      move: { epoch: 0, offset: 2, until: 2, handled: { from: 0, until: 5, except: [2] } },
    });
    await untilMatches(() => progress(queue), {
      state: 'known',
      offset: 2,
      until: 5,
      isTroubled: false,
    });
    expect(await statesOf(queue)).toBe('completed,completed,waiting,completed,completed');
  });

  it('move back, but not before the start, and not twice for one request', async () => {
    const before = await create();
    await app.publish(before, 'a');
    const queue = await app.createQueue(before.topic, settings);
    await app.publish(queue, 'b');
    await app.settle(queue, 'ack', await receive(queue, 1));
    await untilMatches(() => progress(queue), { offset: 2, startOffset: 1 });
    for (const offset of [0, 3])
      expect((await send(queue, { move: { epoch: 0, offset } })).status).toBe(400);

    const epoch = await move(queue, 1, 1);
    expect((await send(queue, { move: { epoch: 0, offset: 2 } })).body.moved).toEqual([]);
    expect(await app.poll(queue, { partitions: { 0: 0 } })).toEqual([]);
    expect(idsOf(await receive(queue, 1, epoch))).toEqual(['b']);
  });

  it('leave a dead letter dead, and commit past it', async () => {
    const queue = await create();
    await app.publish(queue, 'ab');
    await app.settle(queue, 'reject', await receive(queue, 1));
    await untilMatches(() => progress(queue), { offset: 1 });
    expect(idsOf(await receive(queue, 1, await move(queue, 0, 0)))).toEqual(['b']);
  });

  it('are needed for a purge, which a consumer on Kafka would not obey', async () => {
    const queue = await create();
    const purge = () => app.ask<{ code?: string }>(queue, 'jobs/purge', { states: ['waiting'] });
    expect((await purge()).body.code).toBe('SUBSCRIPTIONS.READ_FROM_KAFKA');
    await send(queue, { epoch: 0 });
    // A new queue has no facts until its first checkpoint.
    await untilMatches(purge, { status: 200 });
  });

  it('need a key that may consume this very queue, and has no tenant', async () => {
    const [queue, plain] = [await create(), await create({ consumerGroup: undefined })];
    const report = { move: { epoch: 0, offset: 0 } };
    const statusWith = async (rights: object) =>
      (await send(queue, report, app.createKey({ scopes: ['consume'], ...rights }).key)).status;
    expect(await statusWith({ subscriptions: [plain.id] })).toBe(403);
    expect(await statusWith({ tenant: 'acme' })).toBe(404);
    expect(await statusWith({ scopes: ['inspect'] })).toBe(403);
    expect(await progress(queue)).toMatchObject({ epoch: 0, state: 'new' });
    expect(await statusWith({ subscriptions: [queue.id] })).toBe(200);
    const refused = [
      await send(plain, report),
      await app.ask(queue, 'receive', { waitSeconds: 0 }),
    ];
    for (const { body } of refused) expect(body.code).toBe('QUEUES.GROUP_MISMATCH');
  });

  it('fail for a partition that nobody serves, and for another Kafka', async () => {
    const queue = await create();
    await send(queue);
    const call = (json: object) =>
      app.client.call('POST', `/v1/queues/${queue.id}/heartbeat`, { json });
    expect((await call({ partitions: [{ partition: 7 }] })).status).toBe(503);
    expect((await call({ partitions: [], clusterId: 'another' })).body['code']).toBe(
      'QUEUES.GROUP_MISMATCH',
    );
  });
});
