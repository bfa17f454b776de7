import { jest } from '@jest/globals';
import { randomUUID } from 'node:crypto';

import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import {
  acquireOne,
  checkpoint,
  freshPartitions,
  openDeliverySchema,
  record,
  retry,
  type DeliverySchema,
} from './delivery-schema.js';

let schema: DeliverySchema;
beforeAll(async () => {
  schema = await openDeliverySchema();
});
afterAll(() => schema.close());

it('reads the records of concurrent retries in shared queries, and gives each its own', async () => {
  const store = new PostgresCheckpointStore(schema.dataSource);
  const uids = Array.from({ length: 50 }, () => randomUUID());
  const retries = [];
  for (const [at, partition] of freshPartitions(2).entries()) {
    // The offsets are the same, so only the sizes show whose record it is.
    const writes = uids.map((uid, nth) => retry(uid, 7, { record: record(100 * at + nth) }));
    const { ownerEpoch } = await acquireOne(store, partition);
    await store.write([checkpoint(partition, ownerEpoch, { writes })]);
    retries.push(...writes.map((row) => ({ partition, row })));
  }

  const query = jest.spyOn(schema.dataSource.manager, 'query');
  const read = await Promise.all(
    retries.map(({ partition, row }) => store.records(partition, [{ ...row, offset: 8 }, row])),
  );

  expect(read).toEqual(retries.map(({ row }) => [undefined, row.record]));
  expect(query).toHaveBeenCalledTimes(Math.ceil(200 / 32));
});

it('ends a read with the record that reaches its bytes, and counts none for a missing row', async () => {
  const store = new PostgresCheckpointStore(schema.dataSource);
  const [uid, [partition]] = [randomUUID(), freshPartitions(1)];
  const writes = [1, 2, 3, 4].map((offset) => retry(uid, offset, { record: record(1_000) }));
  const { ownerEpoch } = await acquireOne(store, partition!);
  await store.write([checkpoint(partition!, ownerEpoch, { writes })]);
  const names = [{ ...writes[0]!, offset: 9 }, ...writes];

  const kept = record(1_000);
  expect(await store.records(partition!, names, 1)).toEqual([undefined, kept]);
  expect(await store.records(partition!, names, 2_000)).toEqual([undefined, kept, kept]);
  expect(await store.records(partition!, names, 3_000)).toEqual([undefined, kept, kept, kept]);
  // The key and the headers count too.
  expect(await store.records(partition!, names, 1_010)).toEqual([undefined, kept]);
});
