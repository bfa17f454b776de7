import { randomBytes, randomUUID } from 'node:crypto';

import type { PendingWrite } from '#engine/core/checkpoint.js';
import { keyHashOf, storedOrderKey, uniqueOrderKey } from '#engine/core/order-key.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { DelayedStore } from '#engine/persistence/delayed.store.js';
import { laneTables } from '#engine/persistence/lane-tables.js';
import { StoreLaneOrder1798588800250 } from '#engine/persistence/migrations/1798588800250-store-lane-order.js';
import { RequestedRetryStore } from '#engine/persistence/requested-retries.js';
import { SeekStore } from '#engine/persistence/seeks.js';
import { forget } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { GapList } from '#kits/subscriptions/persistence/gaps.js';
import {
  checkpoint,
  acquireOne,
  freshPartitions,
  lane,
  openDeliverySchema,
  passed,
  retry,
  TOPIC_ID,
  type DeliverySchema,
} from './delivery-schema.js';

const DUE = 1_800_000_000_000;

let schema: DeliverySchema;
let store: PostgresCheckpointStore;
let delayed: DelayedStore;

beforeAll(async () => {
  schema = await openDeliverySchema();
  store = new PostgresCheckpointStore(schema.dataSource);
  delayed = new DelayedStore(schema.dataSource);
});
afterAll(() => schema.close());

/** A lane with `deferred` rows from offset 0 on. The highest offset is due first. */
async function laneWith(count: number, floor = count) {
  const uid = randomUUID();
  const partition = freshPartitions(1)[0]!;
  const { ownerEpoch } = await acquireOne(store, partition);
  const untried = {
    state: 'deferred',
    attempts: 0,
    backoff: null,
    record: null,
    error: null,
  } as const;
  const writes = Array.from({ length: count }, (_, offset): PendingWrite =>
    retry(uid, offset, { ...untried, due: DUE - offset }),
  );
  await store.write([checkpoint(partition, ownerEpoch, { floor, lanes: [lane(uid)], writes })]);
  const left = async (): Promise<number> => (await delayed.count(uid, DUE, [0])).due;
  return { uid, partition, ownerEpoch, left };
}

describe('delayed rows', () => {
  it('are found and counted by their priority', async () => {
    const { uid, partition, ownerEpoch } = await laneWith(3);
    const writes = (['high', 'low', 'low'] as const).map((priority, at) =>
      retry(uid, 3 + at, { state: 'deferred', record: null, due: DUE + at, priority }),
    );
    await store.write([checkpoint(partition, ownerEpoch, { floor: 6, writes })]);

    const partitions = [{ ...partition, topicId: TOPIC_ID }];
    const search = { partitions, until: DUE + 1, limit: 9, priority: 'low' } as const;
    expect((await delayed.dueUntil(uid, search)).records).toMatchObject([
      { offset: 4, priority: 'low' },
    ]);
    expect(await delayed.count(uid, DUE + 2, [0], true)).toMatchObject({ due: 6, high: 1, low: 2 });
  });

  it('are loaded by a new owner only if it reads their events again', async () => {
    const { uid, partition } = await laneWith(5, 3);
    const { pending } = await acquireOne(store, partition);
    expect(pending.map(({ offset }) => offset)).toEqual([3, 4]);
    const [backlog] = await laneTables.backlogs(schema.dataSource.manager, [uid]);
    expect(backlog).toMatchObject({ waiting: null, firstDue: new Date(DUE - 4) });
    expect(backlog!.delayed).toEqual({ [partition.partition]: [expect.any(String), 0, DUE] });
    expect(
      await laneTables.pending!(schema.dataSource.manager, [{ uid, ...partition }]),
    ).toMatchObject([
      {
        rows: { events: 5, isExact: true },
        lanes: { [partition.partition]: { offset: 3, rows: expect.arrayContaining([3, 4]) } },
      },
    ]);
  });

  it('are left out of a search by their tenant or key', async () => {
    const { uid, partition, ownerEpoch } = await laneWith(0);
    const owners = [{ tenant: 'ä' }, { orderKey: Buffer.from([255, 0]) }, { tenant: 'ö' }, {}];
    const writes = owners.map((more, at) =>
      retry(uid, at, { state: 'deferred', due: DUE, orderKey: null, ...more }),
    );
    await store.write([checkpoint(partition, ownerEpoch, { writes })]);
    const { records } = await delayed.dueUntil(uid, {
      partitions: [partition],
      until: DUE,
      limit: 9,
      skipped: { tenants: ['ä'], keys: ['\xff\0'] },
    });
    expect(records).toMatchObject([{ offset: 2, tenant: 'ö' }, { offset: 3 }]);
  });

  it('are left out of a search for untried ones if they have failed', async () => {
    const { uid, partition, ownerEpoch } = await laneWith(0);
    const writes = [1, 0].map((attempts, at) =>
      retry(uid, at, { state: 'deferred', due: DUE, orderKey: null, backoff: null, attempts }),
    );
    await store.write([checkpoint(partition, ownerEpoch, { writes })]);
    const search = { partitions: [partition], until: DUE, limit: 9, onlyUntried: true };
    expect((await delayed.dueUntil(uid, search)).records).toMatchObject([{ offset: 1 }]);
  });

  it('are found if their wait began before the clock went back', async () => {
    const { uid, partition, ownerEpoch } = await laneWith(0);
    const writes = [DUE, DUE + 1, undefined].map((timedAt, at) =>
      retry(uid, at, { state: 'deferred', due: DUE + 9, orderKey: null, timedAt }),
    );
    await store.write([checkpoint(partition, ownerEpoch, { writes })]);
    const search = { partitions: [partition], until: DUE, limit: 9 };
    expect((await delayed.dueUntil(uid, search)).records).toMatchObject([
      { offset: 1, timedAt: DUE + 1 },
    ]);
  });

  it('are found and counted by their due time', async () => {
    const { uid, partition } = await laneWith(5);
    expect(
      await delayed.dueUntil(uid, { partitions: [partition], until: DUE - 2, limit: 2 }),
    ).toMatchObject({
      records: [{ offset: 4, due: DUE - 4 }, { offset: 3 }],
      nextDue: DUE - 1,
    });
    expect(
      await delayed.dueUntil(uid, { partitions: [partition], until: DUE - 9, limit: 2 }),
    ).toEqual({ records: [], nextDue: DUE - 4 });
    expect(
      await delayed.dueUntil(uid, { partitions: freshPartitions(1), until: DUE, limit: 2 }),
    ).toEqual({ records: [], nextDue: null });
    expect(await delayed.count(uid, DUE - 2, [0])).toEqual({
      due: 3,
      notDue: 2,
      retrying: 0,
      blocked: 0,
    });
  });

  describe('of retries', () => {
    const HOUR = 3_600_000;
    const failed = {
      state: 'deferred',
      attempts: 2,
      due: DUE + HOUR,
      backoff: { since: DUE, notBefore: null },
    } as const;

    it.each([
      [[0, HOUR], 0, DUE + HOUR],
      [[0, 60_000], 0, DUE + 60_000],
      [[0, 1_000], 1, DUE + HOUR],
      [[HOUR], 1, DUE + HOUR],
    ])('are found under the present schedule %j', async (backoffsMs, count, next) => {
      const { uid, partition, ownerEpoch } = await laneWith(0);
      await store.write([checkpoint(partition, ownerEpoch, { writes: [retry(uid, 0, failed)] })]);
      const search = { partitions: [partition], until: DUE + 1_000, limit: 9 };
      const { records, nextDue } = await delayed.dueUntil(uid, {
        ...search,
        schedule: { backoffsMs, jitter: 0 },
      });
      expect([records.length, nextDue]).toEqual([count, next]);
    });

    it('are postponed only by the pauses that end after their failure', async () => {
      const { uid, partition, ownerEpoch } = await laneWith(1);
      for (const sequence of [1e6, 2e6]) {
        const shifts = [{ subscriptionUid: uid, byMs: 7, since: sequence }];
        const writes = [retry(uid, sequence, failed)];
        await store.write([checkpoint(partition, ownerEpoch, { sequence, shifts, writes })]);
      }
      const { records } = await delayed.dueUntil(uid, {
        partitions: [partition],
        until: DUE + HOUR,
        limit: 9,
      });
      expect(records.map(({ due }) => due! - DUE)).toEqual([0, HOUR + 7, HOUR]);
    });

    it('are postponed although their lane got its first row with them', async () => {
      const { partition, ownerEpoch } = await laneWith(0);
      const uid = randomUUID();
      const first = { lanes: [lane(uid)], writes: [retry(uid, 1, failed)] };
      await store.write([checkpoint(partition, ownerEpoch, first)]);
      const shifts = [{ subscriptionUid: uid, byMs: 7, since: 1e6 }];
      await store.write([checkpoint(partition, ownerEpoch, { sequence: 1e6, shifts })]);
      const search = { partitions: [partition], until: DUE + HOUR, limit: 9 };
      expect((await delayed.dueUntil(uid, search)).records).toMatchObject([
        { due: DUE + HOUR + 7 },
      ]);
    });

    it('go on without room for failures, unlike delayed messages', async () => {
      const { uid, partition, ownerEpoch } = await laneWith(1);
      await store.write([checkpoint(partition, ownerEpoch, { writes: [retry(uid, 1, failed)] })]);
      const failureShare = { level: 'full', tenants: new Set<string>() } as const;
      const search = { partitions: [partition], until: DUE + HOUR, limit: 9, failureShare };
      expect((await delayed.dueUntil(uid, search)).records).toMatchObject([{ offset: 1 }]);
    });

    it('do not keep an untried event waiting, however overdue they are', async () => {
      const { uid, partition, ownerEpoch } = await laneWith(1);
      const writes = [1, 2, 3].map((offset) => retry(uid, offset, { ...failed, due: offset }));
      await store.write([checkpoint(partition, ownerEpoch, { writes })]);
      const { records } = await delayed.dueUntil(uid, {
        partitions: [partition],
        until: DUE,
        limit: 3,
      });
      expect(records.map(({ offset }) => offset)).toEqual([1, 0, 2]);
    });
  });

  /** A lane with a `deferred` row for each key, all of them due. */
  async function laneOfKeys(keys: readonly (string | null)[], keyHash?: number) {
    const { uid, partition, ownerEpoch } = await laneWith(0, keys.length);
    const writes = keys.map((key, offset) =>
      retry(uid, offset, {
        state: 'deferred',
        record: null,
        orderKey: storedOrderKey(key),
        keyHash,
        due: DUE,
      }),
    );
    await store.write([checkpoint(partition, ownerEpoch, { floor: keys.length, writes })]);
    return { uid, partition, ownerEpoch };
  }

  it('join the lines of their keys, but only for the owner', async () => {
    const keys = ['a', null, 'b', ...Array<string>(5_000).fill('a'), 'c'];
    const { uid, partition, ownerEpoch } = await laneOfKeys(keys);
    expect(await delayed.lineUp(uid, partition, ownerEpoch - 1)).toBeUndefined();
    for (const _ of ['at first', 'if it is repeated']) {
      const hashes = await delayed.lineUp(uid, partition, ownerEpoch);
      expect(['a', 'b', 'c'].map((key) => hashes!.get(keyHashOf(key)))).toEqual([5_001, 1, 1]);
      const search = { partitions: [partition], until: DUE, limit: 9 };
      const { records } = await delayed.dueUntil(uid, search);
      expect(records.map(({ offset }) => offset)).toEqual([0, 1, 2, 5_003]);
    }
  });

  it("get today's key hashes from a migration, and keep their lane's order", async () => {
    const { uid, partition, ownerEpoch } = await laneOfKeys(['k', 'k'], 55_014);
    await schema.dataSource.transaction(async ({ queryRunner }) => {
      await queryRunner!.query('ALTER TABLE lanes DROP is_ordered, DROP key_rule');
      await new StoreLaneOrder1798588800250().up(queryRunner!);
    });
    const order = { isOn: true, keyRule: 'partition' };
    const lanes = [lane(uid, { order })];
    await store.write([checkpoint(partition, ownerEpoch, { floor: 2, lanes })]);
    const [row] = (await acquireOne(store, partition)).lanes;
    expect([row!.keyHashes!.get(keyHashOf('k')), row!.order]).toEqual([2, order]);
  });

  it('of one key are found one at a time, by offset, once the key is freed', async () => {
    const { uid, partition, ownerEpoch } = await laneWith(0, 9);
    // The key is too long for an index.
    const orderKey = randomBytes(9_000);
    const freedKeys = [{ subscriptionUid: uid, orderKey }];
    const rowAt = (offset: number) =>
      retry(uid, offset, {
        state: 'deferred',
        record: null,
        orderKey,
        keyHash: 7,
        due: DUE - offset,
      });
    const foundAfter = async (changes: Parameters<typeof checkpoint>[2]) => {
      await store.write([checkpoint(partition, ownerEpoch, { floor: 9, ...changes })]);
      return (
        await delayed.dueUntil(uid, { partitions: [partition], until: DUE, limit: 9 })
      ).records.map(({ offset }) => offset);
    };
    expect(await foundAfter({ writes: [2, 3, 4].map(rowAt) })).toEqual([]);
    expect(await foundAfter({ freedKeys })).toEqual([2]);
    expect(await foundAfter({ freedKeys })).toEqual([2]);
    expect(await foundAfter({ writes: [rowAt(1)] })).toEqual([1]);
    expect(await delayed.count(uid, DUE, [0])).toEqual({
      due: 1,
      notDue: 0,
      retrying: 0,
      blocked: 3,
    });
    const position = { ...partition, topicId: TOPIC_ID, offset: 3 };
    expect(await delayed.find(uid, [{ ...position, offset: 999 }, position])).toMatchObject([
      undefined,
      { offset: 3, keyHash: 7 },
    ]);
    expect(await foundAfter({ writes: [retry(uid, 1, { orderKey })] })).toEqual([]);
    expect(await foundAfter({ freedKeys })).toEqual([2]);
    await delayed.expire({ ...partition, topicId: TOPIC_ID }, 3);
    expect(await foundAfter({})).toEqual([3]);
    expect((await acquireOne(store, partition)).lanes[0]!.keyHashes!.get(7)).toBe(2);
  });

  it.each([
    ['a unique key', uniqueOrderKey('k', 't'), [0]],
    ['another key', 'k', []],
  ])('follow a retry of their last row only for a unique key: %s', async (_, orderKey, due) => {
    const { uid, partition, ownerEpoch } = await laneWith(0);
    const key = { subscriptionUid: uid, orderKey: storedOrderKey(orderKey)! };
    const untried = {
      state: 'deferred',
      attempts: 0,
      backoff: null,
      error: null,
      record: null,
    } as const;
    const until = Date.now() + 60_000;
    const writes = [0, 1, 2].map((offset) =>
      retry(uid, offset, { ...untried, ...key, keyHash: 7, due: until + 1 }),
    );
    const changes = { floor: 3, lanes: [lane(uid)], writes, freedKeys: [key] };
    await store.write([checkpoint(partition, ownerEpoch, changes)]);
    expect(await delayed.linesOf(uid, [{ ...partition, orderKey }], 2)).toMatchObject([
      [
        { offset: 0, blocked: false },
        { offset: 1, blocked: true },
      ],
    ]);
    const [{ id }] = await schema.dataSource.query<[{ id: number }]>(
      'SELECT id::int FROM pending_records WHERE subscription_uid = $1 AND "offset" = 2',
      [uid],
    );
    const operation = { id: randomUUID(), subscriptionUid: uid, type: 'retry' } as const;
    await new RequestedRetryStore(schema.dataSource).ask(operation, [partition.topic], [id], true);
    const { records } = await delayed.dueUntil(uid, { partitions: [partition], until, limit: 9 });
    expect(records.map(({ offset }) => offset)).toEqual(due);

    // The owner merges the job before it knows of the request.
    const merged = { subscriptionUid: uid, topicId: TOPIC_ID, offset: 2 };
    const successor = retry(uid, 4, { ...untried, ...key, state: 'active' });
    const earlyEnds = [2, 3].map((offset) => ({ ...merged, offset, cause: offset + 1 }));
    const merge = {
      floor: 3,
      ends: [{ ...merged, covered: true }],
      writes: [successor],
      earlyEnds,
    };
    await store.write([checkpoint(partition, ownerEpoch, merge)]);
    const requests = await store.requestedRetries([operation.id], [partition]);
    const offsets = requests.map(({ offset }) => offset).filter((offset) => offset >= 0);
    expect(offsets).toEqual(due.length > 0 ? [4] : []);
  });

  it('become a gap when the log no longer has their events', async () => {
    const { uid, partition, left } = await laneWith(5);
    const found = (await delayed.partitions()).find(({ topic }) => topic === partition.topic);
    await delayed.expire(found!, 3);
    expect(await left()).toBe(2);
    const request = { subscriptionUid: uid, limit: 9, after: null };
    expect((await new GapList(schema.dataSource).page(request)).gaps).toMatchObject([
      { reason: 'expired', fromOffset: 0, toOffset: 3 },
    ]);
  });

  it('become one gap if many are lost, although others lie between them', async () => {
    const { uid, partition, ownerEpoch } = await laneWith(0);
    const writes = Array.from({ length: 200 }, (_, at) =>
      retry(uid, 2 * at, { state: 'deferred', record: null }),
    );
    await store.write([checkpoint(partition, ownerEpoch, { floor: 400, writes })]);
    await delayed.expire({ ...partition, topicId: TOPIC_ID }, 400);
    const request = { subscriptionUid: uid, limit: 9, after: null };
    expect((await new GapList(schema.dataSource).page(request)).gaps).toMatchObject([
      { fromOffset: 0, toOffset: 399 },
    ]);
  });

  it('end with a seek, in parts, and only while it is requested', async () => {
    const { uid, partition, ownerEpoch, left } = await laneWith(10_001);
    const operation = { id: randomUUID(), subscriptionUid: uid, type: 'purge' } as const;
    const wanted = { ...partition, topicId: TOPIC_ID, filterRevision: 1 };
    const row = lane(uid, { fromOffset: 20_000, reason: 'seek' });
    const unrequested = { ...wanted, subscriptionUid: uid, offset: 20_000, number: 0 };
    expect(await store.seek({ seek: unrequested, ownerEpoch, row, passed })).toBeUndefined();
    expect(await left()).toBe(10_001);
    await new SeekStore(schema.dataSource).ask(operation, { ...wanted, offsets: { 0: 20_000 } });
    const move = { seek: (await store.seeks([partition]))[0]!, ownerEpoch, row, passed };
    expect([await store.seek(move), await left()]).toEqual([undefined, 5_001]);
    await store.seek(move);
    expect([await store.seek(move), await left()]).toEqual([[], 0]);
  });

  it('go with their subscription, most of them after its transaction', async () => {
    const { uid, left } = await laneWith(5_001);
    await schema.dataSource.transaction((manager) => forget(manager, laneTables, uid));
    expect(await left()).toBe(1);
    await delayed.sweepDeleted();
    expect(await left()).toBe(0);

    const age = `UPDATE deleted_subscriptions SET deleted_at = now() - interval '25 hours' WHERE uid = $1`;
    expect(await schema.dataSource.query(age, [uid])).toEqual([[], 1]);
    await delayed.sweepDeleted();
    expect(await schema.dataSource.query(age, [uid])).toEqual([[], 0]);
  });
});

describe('other waiting rows', () => {
  it('are a gap before their turn if only the log had their events', async () => {
    const { uid, partition, ownerEpoch } = await laneWith(0);
    const later = Date.now() + 3_600_000;
    const writes = [
      retry(uid, 0, { record: null, attempts: 0, due: later, backoff: null }),
      retry(uid, 1, { record: null, attempts: 0, due: null, state: 'queued' }),
      retry(uid, 2, { record: null, due: 0 }),
      // Its owner may have it in memory; a worker has it; its row has it; the log has it.
      retry(uid, 3, { record: null, due: later }),
      retry(uid, 4, { record: null, due: 0, lease: { seek: 0, ownerEpoch, number: 1 } }),
      retry(uid, 5, { due: 0 }),
      retry(uid, 7, { record: null, due: 0 }),
      // It waits for a handler, perhaps in memory.
      retry(uid, 6, {
        record: null,
        attempts: 0,
        due: later,
        backoff: { since: later, notBefore: null },
      }),
    ];
    await store.write([checkpoint(partition, ownerEpoch, { floor: 8, writes })]);
    await schema.dataSource.query(
      `UPDATE pending_records SET updated_at = now() - interval '1 minute' WHERE topic = $1`,
      [partition.topic],
    );
    const found = (await delayed.partitions()).find(({ topic }) => topic === partition.topic);
    const gaps = await delayed.gapsAhead(found!, 7);
    expect(gaps.map(({ gap }) => gap.from)).toEqual([0, 1, 2]);
  });
});
