import { randomUUID } from 'node:crypto';

import type { PendingWrite } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { NewDeadLetters } from '#engine/persistence/new-dead-letters.js';
import {
  checkpoint,
  acquireOne,
  dead,
  freshPartitions,
  openDeliverySchema,
  retry,
  type DeliverySchema,
} from './delivery-schema.js';

describe('new dead letters', () => {
  let schema: DeliverySchema;
  let letters: NewDeadLetters;
  let uid: string;
  let write: (...writes: PendingWrite[]) => Promise<unknown>;

  beforeAll(async () => {
    schema = await openDeliverySchema();
    letters = new NewDeadLetters(schema.dataSource);
  });
  beforeEach(async () => {
    const store = new PostgresCheckpointStore(schema.dataSource);
    const partition = freshPartitions(1)[0]!;
    const { ownerEpoch } = await acquireOne(store, partition);
    uid = randomUUID();
    write = (...writes) => store.write([checkpoint(partition, ownerEpoch, { writes })]);
  });
  afterAll(() => schema.close());

  const take = async () =>
    (await schema.dataSource.transaction((manager) => letters.take(manager))).map(
      ({ count }) => count,
    );

  it('count once, also if a checkpoint is repeated or two processes take them', async () => {
    await write(dead(uid, 1), dead(uid, 2), retry(uid, 3), retry(uid, 4));
    await schema.dataSource.query(`UPDATE pending_records SET dead_at = dead_at - interval '1 ms'`);
    await write(dead(uid, 2), dead(uid, 3));
    expect((await Promise.all([take(), take()])).flat()).toEqual([3]);
  });

  it('are collected for a minute after an announcement', async () => {
    await write(dead(uid, 1));
    expect(await take()).toEqual([1]);
    await write(dead(uid, 2));
    await write(dead(uid, 3));
    expect([await letters.areDue(), await take()]).toEqual([false, []]);
    await schema.dataSource.query(
      `UPDATE dead_letter_announcements SET at = at - interval '1 minute'`,
    );
    expect([await letters.areDue(), await take()]).toEqual([true, [2]]);
    // The clock was ahead at the last announcement.
    await schema.dataSource.query(
      `UPDATE dead_letter_announcements SET at = at + interval '1 day'`,
    );
    await write(dead(uid, 4));
    expect(await take()).toEqual([1]);
  });

  it('outlast a crash during their announcement', async () => {
    await write(dead(uid, 1));
    const crashing = schema.dataSource.transaction(async (manager) => {
      await letters.take(manager);
      throw new Error('crash');
    });
    await expect(crashing).rejects.toThrow('crash');
    expect(await take()).toEqual([1]);
  });
});
