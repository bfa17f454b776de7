import { randomUUID } from 'node:crypto';

import type { StoredSeek } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { ManualRetryStore } from '#engine/persistence/manual-retry.store.js';
import { RequestedRetryStore } from '#engine/persistence/requested-retries.js';
import { RowSweep } from '#engine/persistence/row-sweep.js';
import { SeekStore } from '#engine/persistence/seeks.js';
import { OperationStore } from '#kits/subscriptions/persistence/operations.js';
import {
  checkpoint,
  acquireOne,
  dead,
  type DeliverySchema,
  freshPartitions,
  lane,
  openDeliverySchema,
  passed,
  retry,
  TOPIC_ID,
} from './delivery-schema.js';

describe('requested seeks', () => {
  let schema: DeliverySchema;
  let store: PostgresCheckpointStore;
  let seeks: SeekStore;

  beforeAll(async () => {
    schema = await openDeliverySchema();
    store = new PostgresCheckpointStore(schema.dataSource);
    seeks = new SeekStore(schema.dataSource);
  });

  afterAll(() => schema.close());

  const find = (id: string) => new OperationStore(schema.dataSource).find(id);

  /** A partition with rows of a new subscription, and a requested seek to an offset. */
  async function sought(offset: number) {
    const uid = randomUUID();
    const [partition] = freshPartitions(1);
    const { ownerEpoch } = await acquireOne(store, partition!);
    const onRequest = retry(uid, 2, { operationId: 'retry-dead' });
    const writes = [retry(uid, 1), onRequest, dead(uid, 3), dead(uid, 4), retry(randomUUID(), 5)];
    await store.write([checkpoint(partition!, ownerEpoch, { writes, lanes: [lane(uid)] })]);
    const operationIds: string[] = [];
    const ask = async (to: number, type: 'seek' | 'purge' = 'seek'): Promise<StoredSeek> => {
      const position = { topic: partition!.topic, topicId: TOPIC_ID, offsets: { 0: to } };
      const id = randomUUID();
      operationIds.push(id);
      await seeks.ask({ id, subscriptionUid: uid, type }, { ...position, filterRevision: 1 });
      const found = await store.seeks([partition!]);
      expect(found).toMatchObject([{ ...partition, subscriptionUid: uid, offset: to }]);
      return found[0]!;
    };
    const row = lane(uid, { fromOffset: offset, reason: 'seek' });
    return {
      uid,
      partition: partition!,
      ownerEpoch,
      ask,
      row,
      operationIds,
      seek: await ask(offset),
    };
  }

  it('end waiting events and their requested retries, but nothing that is sent on request', async () => {
    const { uid, partition, ownerEpoch, row, seek } = await sought(4);
    const operation = { id: randomUUID(), subscriptionUid: uid, type: 'retry' } as const;
    await new RequestedRetryStore(schema.dataSource).ask(operation, [partition.topic], null);
    expect(await store.seek({ seek, ownerEpoch, row, passed })).toMatchObject([
      { offset: 2 },
      { offset: 3, state: 'dead' },
    ]);
    expect(await store.seeks([partition])).toEqual([]);
    expect(await find(operation.id)).toMatchObject({
      total: 2,
      failed: 1,
    });
    const acquired = await acquireOne(store, partition);
    expect(acquired.lanes).toEqual([row]);
    // The dead letter at the new position no longer stands for the event that is read again.
    const own = acquired.pending.filter(({ subscriptionUid }) => subscriptionUid === uid);
    expect(own.map(({ offset }) => offset)).toEqual([2, 3]);
  });

  it('finish their operation, and those of the seeks that they replaced, once', async () => {
    const { uid, partition, ownerEpoch, ask, row, operationIds } = await sought(4);
    const seek = await ask(0);
    const running = { status: 'running', total: 1, delivered: 0 };
    expect(await Promise.all(operationIds.map(find))).toMatchObject([running, running]);
    await store.seek({ seek, ownerEpoch, row, passed });
    const done = { status: 'done', total: 1, delivered: 1, failed: 0 };
    expect(await Promise.all(operationIds.map(find))).toMatchObject([done, done]);
    const repeated = { id: operationIds[0]!, subscriptionUid: uid, type: 'seek' } as const;
    expect(await seeks.ask(repeated, { ...seek, offsets: { 0: 4 } })).toMatchObject(done);
    expect(await store.seeks([partition])).toEqual([]);
  });

  it('end what was retried before a purge, even if a seek has replaced the purge', async () => {
    const { uid, ownerEpoch, ask, row } = await sought(4);
    const retryDead = async (wanted: number): Promise<string> => {
      const operation = { id: randomUUID(), subscriptionUid: uid, type: 'retry-dead' } as const;
      await new ManualRetryStore(schema.dataSource).retryDeadLetters(
        operation,
        (_, { offset }) => offset === wanted,
      );
      return operation.id;
    };
    const before = await retryDead(3);
    await ask(9, 'purge');
    const after = await retryDead(4);
    const kept = await store.seek({ seek: await ask(8), ownerEpoch, row, passed });
    expect(await find(before)).toMatchObject({ status: 'done', total: 1, failed: 1 });
    expect(await find(after)).toMatchObject({ status: 'running', total: 1, failed: 0 });
    expect(kept!.map(({ offset }) => offset).sort()).toEqual([2, 4]);
  });

  it('fail if their topic was created again', async () => {
    const { uid, operationIds } = await sought(4);
    await schema.dataSource.query(
      `UPDATE seeks SET topic_id = 'former', requested_at = '2020-01-01' WHERE subscription_uid = $1`,
      [uid],
    );
    await new RowSweep(schema.dataSource).sweepSeeks();
    expect(await find(operationIds[0]!)).toMatchObject({ status: 'done', delivered: 0, failed: 1 });
  });

  it('are left to a newer seek, and to a newer owner', async () => {
    const { partition, ownerEpoch, ask, row, seek } = await sought(4);
    const newer = await ask(0);
    expect(await store.seek({ seek, ownerEpoch, row, passed })).toBeUndefined();
    await acquireOne(store, partition);
    expect(await store.seek({ seek: newer, ownerEpoch, row, passed })).toBeUndefined();
    expect(await store.seeks([partition])).toEqual([newer]);
  });
});
