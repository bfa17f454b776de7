import { randomUUID } from 'node:crypto';
import type { DataSource } from 'typeorm';

import type { PartitionCheckpoint, PendingWrite } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { DelayedStore } from '#engine/persistence/delayed.store.js';
import { laneTables } from '#engine/persistence/lane-tables.js';
import { ManualRetryStore } from '#engine/persistence/manual-retry.store.js';
import { IndexMessageLists1798588800046 } from '#engine/persistence/migrations/1798588800046-index-message-lists.js';
import { RequestedRetryStore } from '#engine/persistence/requested-retries.js';
import { SeekStore } from '#engine/persistence/seeks.js';
import { WaitingStore } from '#engine/persistence/waiting.store.js';
import { KindStore } from '#kits/subscriptions/persistence/kind.store.js';
import { findOperation, type NewOperation } from '#kits/subscriptions/persistence/operations.js';
import { ListingStore } from '#modules/queues/persistence/listing.store.js';
import { DeletedTopicStore } from '#modules/webhooks/persistence/deleted-topic.store.js';
import {
  acquireOne,
  checkpoint,
  chosen,
  end,
  freshPartitions,
  lane,
  NEW,
  openDeliverySchema,
  passed,
  retry,
  summaryAt,
  TOPIC_ID,
  type DeliverySchema,
} from './delivery-schema.js';

let schema: DeliverySchema;
let store: PostgresCheckpointStore;
let manualRetries: ManualRetryStore;
let retries: RequestedRetryStore;
let waiting: WaitingStore;

beforeAll(async () => {
  schema = await openDeliverySchema();
  await schema.dataSource.transaction(({ queryRunner }) =>
    new IndexMessageLists1798588800046().up(queryRunner!),
  );
  store = new PostgresCheckpointStore(schema.dataSource);
  manualRetries = new ManualRetryStore(schema.dataSource);
  retries = new RequestedRetryStore(schema.dataSource);
  waiting = new WaitingStore(schema.dataSource);
});
afterAll(() => schema.close());

const DEAD = { state: 'dead' } as const;
const IN_LINE = { state: 'deferred', orderKey: Buffer.from('k'), keyHash: 7 } as const;
const DUE = retry('', 0).due!;

const find = (id: string) => findOperation(schema.dataSource.manager, id);
async function finish(operations: ManualRetryStore | RequestedRetryStore): Promise<void> {
  while ((await operations.step()) === 'applied');
}

/** A lane with equal rows from offset 0 on, which the floor has passed. */
async function laneWith(count: number, fields: Partial<PendingWrite>) {
  const uid = randomUUID();
  const at = { ...freshPartitions(1)[0]!, topicId: TOPIC_ID };
  const { ownerEpoch } = await acquireOne(store, at);
  const write = (more: Partial<PartitionCheckpoint>) =>
    store.write([checkpoint(at, ownerEpoch, { floor: count, lanes: [lane(uid)], ...more })]);
  const operation = (type: NewOperation['type']) => ({
    id: randomUUID(),
    subscriptionUid: uid,
    type,
  });
  const writes = Array.from({ length: count }, (_, offset) =>
    retry(uid, offset, { summary: summaryAt(offset), ...fields }),
  );
  await write({ writes: writes.toReversed(), freedKeys: [{ subscriptionUid: uid, ...IN_LINE }] });
  return {
    uid,
    at,
    write,
    operation,
    take: async (room: number) =>
      (await store.takeManualRetries([at], () => [room])).map(({ offset }) => offset),
    rows: async (condition: string) =>
      (
        await schema.dataSource.query(
          `SELECT FROM pending_records WHERE subscription_uid = $1 AND ${condition}`,
          [uid],
        )
      ).length,
    async seek(offset: number, type: 'seek' | 'purge' = 'seek') {
      await new SeekStore(schema.dataSource).ask(operation(type), {
        ...at,
        offsets: { 0: offset },
        filterRevision: 1,
      });
      const [seek] = await store.seeks([at]);
      for (let calls = 1; ; calls += 1) {
        const kept = await store.seek({ seek: seek!, ownerEpoch, row: lane(uid), passed });
        if (kept !== undefined) return { kept, calls };
      }
    },
  };
}

describe('a large manual retry', () => {
  it('goes in parts by offset, and leaves out what another one has taken', async () => {
    const { operation, rows } = await laneWith(2_500, DEAD);
    const [first, second] = [operation('retry-dead'), operation('retry-dead')];
    expect(await manualRetries.retryDeadLetters(first, null)).toMatchObject({ total: 2_500 });
    expect(await rows(`state = 'dead' AND "offset" >= 1000`)).toBe(1_500);
    await manualRetries.retryDeadLetters(second, null);
    await Promise.all([finish(manualRetries), finish(manualRetries)]);
    expect(await rows(`state = 'requested'`)).toBe(2_500);
    expect((await find(first.id))!.total + (await find(second.id))!.total).toBe(2_500);
  });

  it('is taken in portions, which a resend and a cancellation need not wait for', async () => {
    const { uid, at, operation, take } = await laneWith(9, DEAD);
    await manualRetries.retryDeadLetters(operation('retry-dead'), null);
    expect([await take(2), await take(0), await take(1)]).toEqual([[0, 1], [], [2]]);
    await manualRetries.resend(operation('resend'), [chosen(at, 20)]);
    await manualRetries.hurry(uid, [{ ...at, offset: 7 }]);
    expect(await take(0)).toEqual([7, 20]);
    expect(await laneTables.backlogs(schema.dataSource.manager, [uid])).toMatchObject([
      { waiting: 10, deferred: 5 },
    ]);
    expect(await new DelayedStore(schema.dataSource).count(uid, 0, [0])).toMatchObject({
      due: 5,
      notDue: 0,
    });
  });

  it('ends with a purge, wherever its events wait', async () => {
    const { uid, operation, take, write, seek, rows } = await laneWith(1_200, DEAD);
    const { id } = (await manualRetries.retryDeadLetters(operation('retry-dead'), null))!;
    await take(2);
    await write({ writes: [retry(uid, 0, { ...IN_LINE, operationId: id })] });
    await seek(1_200, 'purge');
    await finish(manualRetries);
    expect(await find(id)).toMatchObject({ status: 'done', total: 1_000, failed: 1_000 });
    expect([await rows('true'), await rows(`state = 'dead'`)]).toEqual([200, 200]);
  });

  it('outlasts a seek with its deferred retries, of which the new lane loads few', async () => {
    const { seek, rows, take } = await laneWith(4_000, { ...IN_LINE, operationId: 'retry-dead' });
    const { kept, calls } = await seek(2);
    expect([kept.length, calls]).toEqual([250, 1]);
    expect(kept[0]).toMatchObject({ attempts: 1, due: DUE, topicId: TOPIC_ID });
    expect(await rows(`state = 'requested' AND key_slot IS NULL AND NOT blocked`)).toBe(4_000);
    expect(await take(3)).toEqual([250, 251, 252]);
    // No row makes way for a second job of its event.
    expect(await rows(`topic_id = '${TOPIC_ID}'`)).toBe(4_000);
  });
});

describe('deferred retries', () => {
  it('count as retrying until they are due', async () => {
    const { uid, write } = await laneWith(3, { state: 'deferred' });
    const later = { state: 'deferred', due: DUE + 1 } as const;
    await write({
      writes: [retry(uid, 3, later), retry(uid, 4, { ...later, attempts: 0, error: null })],
    });
    expect(await new DelayedStore(schema.dataSource).count(uid, DUE, [0])).toMatchObject({
      due: 3,
      notDue: 2,
      retrying: 1,
    });
  });

  it.each([
    ['waiting', 'retrying', -2],
    ['retrying', 'waiting', 2],
  ] as const)(
    'list one that is %s without passing those that are %s',
    async (rare, common, shift) => {
      // Autovacuum may have seen only a few other rows. Such statistics must not change the plan.
      await laneWith(3, { state: 'deferred' });
      await schema.dataSource.query('VACUUM ANALYZE pending_records');
      const { uid, write } = await laneWith(2_500, { state: 'deferred' });
      await write({ writes: [retry(uid, 2_500, { state: 'deferred', due: DUE + shift })] });
      await schema.dataSource.transaction(async (manager) => {
        const listing = new ListingStore(manager as unknown as DataSource);
        const list = async (state: typeof rare) =>
          (
            await listing.rows(
              uid,
              { state, after: [4], count: 2 },
              { now: new Date(DUE + shift / 2), topicId: '' },
            )
          ).map(({ offset }) => offset);
        const walks = () =>
          manager.query(`SELECT pg_stat_get_xact_numscans('pending_records_listed'::regclass)`);
        const passedByState = () =>
          manager.query(
            `SELECT pg_stat_get_xact_tuples_returned('pending_records_by_state'::regclass)`,
          );
        const [before, passedBefore] = [await walks(), await passedByState()];
        expect(await list(rare)).toEqual([2_500]);
        expect(await walks()).toEqual(before);
        expect(await list(common)).toEqual([5, 6]);
        expect(await walks()).not.toEqual(before);
        expect(await passedByState()).toEqual(passedBefore);
      });
    },
  );

  it('are requested only as fast as their requests end', async () => {
    const { uid, at, operation, write } = await laneWith(5_001, { state: 'deferred' });
    const { id, total } = (await retries.ask(operation('retry'), [at.topic], null))!;
    for (const open of [5_000, 1]) {
      await finish(retries);
      const asked = await schema.dataSource.query<{ offset: number }[]>(
        `SELECT "offset"::int FROM requested_retries WHERE operation_id = $1 AND "offset" >= 0`,
        [id],
      );
      expect(asked.length).toBe(open);
      await write({ ends: asked.map(({ offset }) => end(uid, offset, true)) });
    }
    expect(await find(id)).toMatchObject({ status: 'done', total, delivered: 5_001 });
  });

  it('get the request of an event behind them, and keep their schedule', async () => {
    const { uid, at, operation, write, rows } = await laneWith(3, { ...IN_LINE, due: 9e12 });
    const ids = await waiting.rowIds(uid, new Set(['msg_2']));
    const { id } = (await retries.ask(operation('retry'), [at.topic], ids))!;
    await write({ failedRetries: [{ ...retry(uid, 0), operationId: id }] });
    expect(await find(id)).toMatchObject({ status: 'done', total: 1, failed: 1 });
    expect(await rows('due > now()')).toBe(3);
  });

  it('leave no request open behind their key', async () => {
    const { uid, at, operation, write } = await laneWith(2, { state: 'queued' });
    const { id } = (await retries.ask(operation('retry'), [at.topic], null))!;
    await write({ writes: [retry(uid, 1, IN_LINE)] });
    await retries.failBlocked();
    expect(await find(id)).toMatchObject({ total: 2, failed: 1 });
  });

  it('show their time after a pause, and hold up their key', async () => {
    const { uid, at, write } = await laneWith(2, IN_LINE);
    await write({ shifts: [{ subscriptionUid: uid, byMs: 500, ...NEW }] });
    const first = { due: DUE + 500, backoff: { since: retry(uid, 0).backoff!.since + 500 } };
    expect((await waiting.retryPlan(uid)).records[0]).toMatchObject(first);
    const deliveriesAt = (offset: number) =>
      new KindStore(schema.dataSource, laneTables).statusRows([
        { ...at, offset, subscriptionUid: uid },
      ]);
    expect(await deliveriesAt(0)).toMatchObject([{ pending: [first] }]);
    expect(await deliveriesAt(1)).toMatchObject([
      { pending: [{ state: 'queued', waitsForOffset: 0 }] },
    ]);
  });

  it('become dead letters that block no key when their topic is deleted', async () => {
    const { uid, rows } = await laneWith(1_001, IN_LINE);
    const topics = new DeletedTopicStore(schema.dataSource);
    await topics.end((await topics.usedBy([uid]))[0]!);
    expect(await rows(`state = 'dead' AND key_slot IS NULL AND NOT blocked`)).toBe(1_001);
  });
});
