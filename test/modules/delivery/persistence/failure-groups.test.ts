import { randomUUID } from 'node:crypto';

import type { PendingWrite } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { DELETED_AT_ONCE, DeletionStore } from '#engine/persistence/deletion.store.js';
import { FailureGroupStore } from '#engine/persistence/failure-group.store.js';
import { lockFloor } from '#engine/persistence/floors.js';
import { ManualRetryStore } from '#engine/persistence/manual-retry.store.js';
import { storePending } from '#engine/persistence/pending-writes.js';
import { RequestedRetryStore } from '#engine/persistence/requested-retries.js';
import { findOperation, type NewOperation } from '#kits/subscriptions/persistence/operations.js';
import { eventually } from '../../../support/eventually.js';
import {
  acquireOne,
  checkpoint,
  dead,
  freshPartitions,
  openDeliverySchema,
  summaryAt,
  waitingSessions,
  type DeliverySchema,
} from './delivery-schema.js';

let schema: DeliverySchema;
let deletions: DeletionStore;

beforeAll(async () => {
  schema = await openDeliverySchema();
  deletions = new DeletionStore(schema.dataSource);
});

afterAll(() => schema.close());

type Row = Partial<PendingWrite>;

const failed = (message: string, more: Row = {}): Row => ({
  error: { code: 'X', message },
  ...more,
});

/** A subscription with these rows. By default, a row is dead, and its index is its offset. */
async function stored(...first: Row[]) {
  const store = new PostgresCheckpointStore(schema.dataSource);
  const uid = randomUUID();
  const partition = freshPartitions(1)[0]!;
  const { ownerEpoch } = await acquireOne(store, partition);
  const changes = (...rows: Row[]) => [
    checkpoint(partition, ownerEpoch, { writes: rows.map((row, at) => dead(uid, at, row)) }),
  ];
  const write = (...rows: Row[]) => store.write(changes(...rows));
  await write(...first);
  return {
    uid,
    partition,
    changes,
    write,
    topics: [partition.topic],
    groups: () => new FailureGroupStore(schema.dataSource).list(uid, 10),
    operation: (type: NewOperation['type']) => ({ id: randomUUID(), subscriptionUid: uid, type }),
    age: (column: string, seconds: number) =>
      schema.dataSource.query(
        `UPDATE pending_records SET ${column} = now() - make_interval(secs => $2) WHERE subscription_uid = $1`,
        [uid, seconds],
      ),
  };
}

describe('a failure group', () => {
  it.each([
    ['Order 17 is late', 'Order 4711 is late', 'Order * is late'],
    ['é\0\ud800 \\u0000 1', 'é\0\ud800 \\u0000 2', 'é \ud800 \\* *'],
  ])('has both %j and %j', async (one, other, pattern) => {
    const { groups } = await stored(failed(one), failed(other));
    expect(await groups()).toMatchObject([{ pattern, deadLetters: 2 }]);
  });

  it.each<Row>([
    failed('Failed with status code 503'),
    failed('Ended with status code 404'),
    failed('Failed with status code 404', { frame: 'at pay (orders.js)' }),
    failed('Failed with status code 404', { summary: { ...summaryAt(1), type: 'other' } }),
    { error: { code: 'Y', message: 'Failed with status code 404' } },
    { error: { code: 'X', message: 'Failed with status code 404', status: 500 } },
  ])('excludes another cause: %j', async (other) => {
    const { groups } = await stored(failed('Failed with status code 404'), other);
    expect(await groups()).toHaveLength(2);
  });

  it('counts and retries near and distant retries, but no plain delay', async () => {
    const { groups, operation, topics } = await stored(
      failed('a'),
      { state: 'deferred', error: null, attempts: 0 },
      ...['a', 'b'].flatMap((text) => [
        failed(text, { state: 'active' }),
        failed(text, { state: 'deferred' }),
      ]),
    );
    const found = await groups();
    expect(found).toMatchObject([
      { retrying: 2, deadLetters: 1 },
      { retrying: 2, deadLetters: 0 },
    ]);
    const retries = new RequestedRetryStore(schema.dataSource);
    expect(await retries.ask(operation('retry'), topics, null, true, found[0]!.id)).toMatchObject({
      total: 2,
    });
  });

  it.each(['order.placed', 'é\0'])(
    'is the same for a new and a changed row of %j',
    async (type) => {
      const row = (message: string) => failed(message, { summary: { ...summaryAt(0), type } });
      const { groups, write } = await stored(row('a'), row('b'));
      await write(row('b'));
      expect(await groups()).toMatchObject([{ pattern: 'b', deadLetters: 2 }]);
    },
  );

  it('keeps its first time until the cause changes', async () => {
    const { groups, write, age } = await stored(failed('a', { state: 'active' }));
    await age('first_failed_at', 60);
    await age('last_failed_at', 60);
    const [before] = await groups();
    await write({ state: 'deferred', summary: null, error: null });
    expect(await groups()).toEqual([before]);
    await write(failed('a', { state: 'active', attempts: 6, summary: null }));
    const [again] = await groups();
    expect(again!.firstFailedAt).toBe(before!.firstFailedAt);
    expect(again!.lastFailedAt > before!.lastFailedAt).toBe(true);
    await write(failed('b', { summary: null }));
    expect((await groups())[0]!.firstFailedAt >= again!.lastFailedAt).toBe(true);
  });
});

describe('a deletion of dead letters', () => {
  it('goes in steps, and leaves all that it has not counted or that were retried', async () => {
    const total = 2 * DELETED_AT_ONCE + 5;
    const { uid, topics, groups, write, operation } = await stored(
      failed('a', { state: 'active' }),
      failed('b'),
      ...Array<Row>(total).fill(failed('a')),
    );
    const foreign = await stored(failed('a'));
    const { id: group } = (await groups())[0]!;
    const [{ id: first }] = await schema.dataSource.query<[{ id: string }]>(
      `SELECT id FROM pending_records WHERE subscription_uid = $1 AND failure_group = $2 AND state = 'dead' LIMIT 1`,
      [uid, group],
    );
    const letters = await deletions.count(uid, topics, { group });
    await write(failed('a'));
    await new ManualRetryStore(schema.dataSource).retryDeadLetters(operation('retry-dead'), [
      first,
    ]);
    const deletion = operation('delete');
    const started = await deletions.start(deletion, letters);
    expect(started).toMatchObject({ status: 'running', total, delivered: DELETED_AT_ONCE });
    expect(await deletions.start(deletion, letters)).toEqual(started);
    while (await deletions.step());
    expect(await findOperation(schema.dataSource.manager, deletion.id)).toMatchObject({
      status: 'done',
      total: total - 1,
      delivered: total - 1,
    });
    expect(await groups()).toMatchObject([{ deadLetters: 1 }, { deadLetters: 1 }]);
    expect(await foreign.groups()).toHaveLength(1);
  });

  it('counts the letters of a running checkpoint', async () => {
    const { uid, topics, partition, changes } = await stored();
    const { counting } = await schema.dataSource.transaction(async (manager) => {
      await lockFloor(manager, partition);
      await storePending(manager, changes({}));
      const begun = deletions.count(uid, topics, {});
      await eventually(
        () => waitingSessions(schema.dataSource),
        (count) => count === 1,
      );
      return { counting: begun };
    });
    expect(await counting).toMatchObject({ total: 1 });
  });

  it('is due after the retention and its margin, and spares younger letters', async () => {
    const { uid, topics, age, write } = await stored({});
    await age('dead_at', 10_000);
    await write({ offset: 1 });
    expect(await deletions.overdue([{ uid, deadLetterRetentionSeconds: 9_900 }])).toEqual([]);
    expect(await deletions.overdue([{ uid, deadLetterRetentionSeconds: 9_000 }])).toHaveLength(1);
    expect(await deletions.count(uid, topics, {}, 9_000)).toMatchObject({ total: 1 });
  });
});
