import { randomUUID } from 'node:crypto';

import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { storeFloors } from '#engine/persistence/floors.js';
import {
  checkpoint,
  acquireOne,
  dead,
  type DeliverySchema,
  end,
  freshPartitions,
  lane,
  NEW,
  openDeliverySchema,
  record,
  retry,
  summaryAt,
  TOPIC_ID,
} from './delivery-schema.js';

describe('a checkpoint', () => {
  let schema: DeliverySchema;
  let store: PostgresCheckpointStore;

  beforeAll(async () => {
    schema = await openDeliverySchema();
    store = new PostgresCheckpointStore(schema.dataSource);
  });

  afterAll(() => schema.close());

  const rowsOf = (uid: string) =>
    schema.dataSource.query<Record<string, unknown>[]>(
      `SELECT "offset"::int AS "offset", state, attempts, due, taken, topic_id, operation_id, error,
         record_value IS NOT NULL AS kept, dead_at IS NOT NULL AS "isDead", summary
       FROM pending_records WHERE subscription_uid = $1 ORDER BY "offset"`,
      [uid],
    );

  /** An acquired partition, a subscription, and a function that writes for both. */
  async function owned() {
    const [partition] = freshPartitions(1);
    const { ownerEpoch } = await acquireOne(store, partition!);
    return {
      partition: partition!,
      uid: randomUUID(),
      write: (more: Parameters<typeof checkpoint>[2]) =>
        store.write([checkpoint(partition!, ownerEpoch, more)]),
    };
  }

  it('stores only floors, for several partitions with any former floors', async () => {
    const partitions = freshPartitions(3);
    const acquired = await store.acquire(partitions);
    const all = (floor: number) =>
      acquired.map((one) => checkpoint(one, one.ownerEpoch, { floor: floor + one.partition }));
    expect(await store.write(all(100))).toEqual([]);
    expect(await store.write(all(50).toReversed())).toEqual([]);
    const again = await store.acquire(partitions);
    expect(again.map(({ partition, stored }) => [partition, stored])).toEqual(
      partitions.map(({ partition }) => [
        partition,
        { topicId: TOPIC_ID, floor: 50 + partition, leaderEpoch: 0 },
      ]),
    );
  });

  it('of a former owner changes nothing, while others are stored in the same call', async () => {
    const [taken, kept] = freshPartitions(2);
    const uid = randomUUID();
    const [mine] = await store.acquire([taken!, kept!]);
    await store.write([checkpoint(taken!, mine!.ownerEpoch, { writes: [retry(uid, 1)] })]);
    await new PostgresCheckpointStore(schema.dataSource).acquire([taken!]);
    const changes = {
      floor: 77,
      retire: { fromOffset: 0, as: 'former' },
      lanes: [lane(uid)],
      writes: [dead(uid, 2)],
      ends: [end(uid, 1, true)],
      shifts: [{ subscriptionUid: uid, byMs: 1000, ...NEW }],
      gaps: [
        { subscriptionUid: uid, gap: { reason: 'expired', topicId: TOPIC_ID, from: 1, to: 2 } },
      ] as const,
    };
    const refused = await store.write([
      checkpoint(taken!, mine!.ownerEpoch, changes),
      checkpoint(kept!, mine!.ownerEpoch, { floor: 88, writes: [retry(uid, 9)] }),
    ]);
    expect(refused).toEqual([taken]);
    const inOneStatement = { floor: 5, lanes: [lane(uid)], writes: [retry(uid, 3)] };
    expect(await store.write([checkpoint(taken!, mine!.ownerEpoch, inOneStatement)])).toEqual([
      taken,
    ]);
    const [first, second] = await store.acquire([taken!, kept!]);
    expect(first).toMatchObject({ lanes: [], stored: { floor: 0 } });
    expect(first!.pending).toMatchObject([
      { offset: 1, state: 'active', topicId: TOPIC_ID, due: retry(uid, 1).due },
    ]);
    expect(second).toMatchObject({ stored: { floor: 88 }, pending: [{ offset: 9 }] });
    expect(await schema.dataSource.query(`SELECT 1 FROM gaps`)).toEqual([]);
  });

  it('that fails half-way stores nothing', async () => {
    const { uid, write } = await owned();
    const broken = { operationId: 'any', delivered: 0.5, failed: 0, ...NEW };
    const writing = write({
      floor: 9,
      lanes: [lane(uid)],
      writes: [retry(uid, 3)],
      operations: [broken],
    });
    await expect(writing).rejects.toThrow('integer');
    expect(await rowsOf(uid)).toEqual([]);
    const floors = await schema.dataSource.query(`SELECT 1 FROM partition_floors WHERE floor = 9`);
    expect(floors).toEqual([]);
  });

  it('stores the present state of lanes', async () => {
    const { partition, uid, write } = await owned();
    const behind = lane(uid, { fromOffset: 5, reason: 'halted', haltedAt: 1_700_000_000_789 });
    await write({ lanes: [lane(uid), behind] });
    const { lanes, ownerEpoch } = await acquireOne(store, partition);
    expect(lanes).toEqual([behind]);
    const live = lane(uid, { filterRevision: 4 });
    await store.write([checkpoint(partition, ownerEpoch, { lanes: [live] })]);
    expect((await acquireOne(store, partition)).lanes).toEqual([live]);
  });

  it('replaces a row, but keeps its record, summary and error if none is given', async () => {
    const { partition, uid, write } = await owned();
    const first = retry(uid, 3, { summary: summaryAt(3) });
    await write({ writes: [first] });
    const later = retry(uid, 3, {
      state: 'queued',
      attempts: 2,
      due: null,
      record: null,
      error: null,
    });
    await write({ writes: [later] });
    expect(await rowsOf(uid)).toMatchObject([
      { state: 'queued', attempts: 2, due: null, kept: true, error: first.error },
    ]);
    expect(await store.records(partition, [later])).toEqual([{ ...record(), names: summaryAt(3) }]);
    await write({ writes: [retry(uid, 3, { record: { ...record(), value: null, headers: [] } })] });
    expect(await store.records(partition, [later])).toEqual([
      { ...record(), value: null, headers: [], names: summaryAt(3) },
    ]);
  });

  it('keeps `dead_at` of a dead letter that is written again', async () => {
    const { uid, write } = await owned();
    const deadAt = () =>
      schema.dataSource.query(`SELECT dead_at FROM pending_records WHERE subscription_uid = $1`, [
        uid,
      ]);
    await write({ writes: [dead(uid, 3)] });
    const first = await deadAt();
    expect(first).toEqual([{ dead_at: expect.any(Date) }]);
    await write({ writes: [dead(uid, 3, { record: null })] });
    expect(await deadAt()).toEqual(first);
    await write({ writes: [retry(uid, 3, { record: null })] });
    expect(await deadAt()).toEqual([{ dead_at: null }]);
  });

  it('accepts any text and bytes', async () => {
    const { partition, uid, write } = await owned();
    const summary = {
      messageId: 'm',
      eventId: '\0',
      source: '\ud800 "\\',
      type: "'{}[],NULL",
      key: null,
    };
    const error = { code: 'A.B', message: 'null', answer: 'a\0b\udfff' };
    const empty = { key: Buffer.alloc(0), value: Buffer.alloc(0), headers: [], timestamp: 0 };
    const none = { ...empty, key: null, value: null };
    const writes = [
      dead(uid, 1, { summary, error, orderKey: Buffer.from([0, 92, 34, 200]) }),
      retry(uid, 2, { record: empty, orderKey: Buffer.alloc(0) }),
      retry(uid, 3, { record: none }),
      retry(uid, 4),
    ];
    await write({ writes });
    expect(await rowsOf(uid)).toMatchObject([{ summary, error }, {}, {}, {}]);
    expect(await store.records(partition, writes)).toEqual([
      { ...record(), names: summary },
      empty,
      none,
      record(),
    ]);
    const { pending } = await acquireOne(store, partition);
    expect(pending.map(({ orderKey }) => orderKey)).toEqual([
      writes[0]!.orderKey,
      writes[1]!.orderKey,
      null,
      null,
    ]);
  });

  it.each([
    [2 ** 63, 2 ** 63 - 1_024],
    [-(2 ** 63), -1],
    [2 ** 64, 2 ** 63 - 1_024],
    [1.7e18, 1.7e18],
    [8.64e15 + 1, 8.64e15 + 1],
    [-1, -1],
  ])('accepts a record with the time %p', async (timestamp, kept) => {
    const { partition, uid, write } = await owned();
    const writes = [retry(uid, 1, { record: { ...record(), timestamp } }), dead(uid, 2)];
    expect(await write({ floor: 3, writes })).toEqual([]);
    expect(await store.records(partition, writes)).toEqual([
      { ...record(), timestamp: kept },
      { ...record(), names: summaryAt(2) },
    ]);
  });

  it('accepts 500 rows, and more events of 1 MB than fit into one statement', async () => {
    const { partition, uid, write } = await owned();
    const many = Array.from({ length: 500 }, (_, offset) =>
      retry(uid, offset, { record: record(offset) }),
    );
    await write({ writes: many });
    expect(await store.records(partition, many)).toEqual(many.map((one) => one.record));
    const large = Array.from({ length: 20 }, (_, index) =>
      retry(uid, 1000 + index, { record: record(1_000_000 + index) }),
    );
    await write({ writes: large });
    expect(await rowsOf(uid)).toHaveLength(520);
    const found = await store.records(partition, [large[19]!, many[7]!, large[0]!]);
    expect(found.map((one) => one?.value?.length)).toEqual([1_000_019, 7, 1_000_000]);
    expect(found[0]?.value?.equals(large[19]!.record!.value!)).toBe(true);
  });

  it('deletes covered pending records, and keeps the others as done without their event', async () => {
    const { uid, write } = await owned();
    await write({ writes: [retry(uid, 1), retry(uid, 2), retry(uid, 3)] });
    await write({ ends: [end(uid, 1, true), end(uid, 2, false), end(uid, 4, false)] });
    expect(await rowsOf(uid)).toMatchObject([
      { offset: 2, state: 'done', kept: false, due: null, error: null },
      { offset: 3, state: 'active', kept: true },
    ]);
    await write({ writes: [retry(uid, 5)], ends: [end(uid, 2, true), end(uid, 5, true)] });
    expect((await rowsOf(uid)).map(({ offset }) => offset)).toEqual([3]);
  });

  it('delays earlier retries of only the subscription and partition', async () => {
    const { partition, uid, write } = await owned();
    const [elsewhere] = freshPartitions(1);
    const { ownerEpoch } = await acquireOne(store, elsewhere!);
    const other = randomUUID();
    const due = retry(uid, 1).due!;
    await store.write([checkpoint(elsewhere!, ownerEpoch, { writes: [retry(uid, 100)] })]);
    await write({ writes: [retry(uid, 1), dead(uid, 2), retry(other, 3)] });
    const by = (byMs: number) => ({ subscriptionUid: uid, byMs, ...NEW });
    await write({ shifts: [by(1_001), by(60_000)], writes: [retry(uid, 4)] });
    const dues = (await store.acquire([partition, elsewhere!])).flatMap(({ pending }) =>
      pending.map((one) => [one.offset, one.due]),
    );
    expect(new Map(dues as [number, number | null][])).toEqual(
      new Map([
        [1, due + 61_001],
        [2, null],
        [3, due],
        [4, due],
        [100, due],
      ]),
    );
  });

  it('counts a shift once, even if it is written again after a lost response', async () => {
    const { partition, uid, write } = await owned();
    const due = retry(uid, 1).due!;
    const shift = (since: number, byMs: number) => ({ subscriptionUid: uid, byMs, since });
    await write({ sequence: 1, writes: [retry(uid, 1)] });
    await write({ sequence: 2, shifts: [shift(2, 1_000)] });
    await write({ sequence: 3, shifts: [shift(2, 1_000), shift(3, 20)] });
    await write({ sequence: 5, shifts: [shift(4, 300), shift(5, 4)] });
    const { pending, ownerEpoch } = await acquireOne(store, partition);
    expect(pending).toMatchObject([{ due: due + 1_324 }]);
    const anew = { sequence: 1, shifts: [shift(1, 50_000)] };
    await store.write([checkpoint(partition, ownerEpoch, anew)]);
    expect((await acquireOne(store, partition)).pending).toMatchObject([{ due: due + 51_324 }]);
  });

  it('that builds on a lost one changes nothing', async () => {
    const { partition, write } = await owned();
    await write({ sequence: 3, floor: 10 });
    expect(await write({ sequence: 5, buildsOn: 4, floor: 20 })).toEqual([partition]);
    expect(await write({ sequence: 5, buildsOn: 3, floor: 20 })).toEqual([]);
  });

  it('that arrives after a newer one of its owner changes nothing', async () => {
    const { partition, uid, write } = await owned();
    await write({ sequence: 7, floor: 20 });
    expect(await write({ sequence: 6, floor: 10 })).toEqual([partition]);
    expect(await write({ sequence: 6, floor: 10, writes: [retry(uid, 1)] })).toEqual([partition]);
    expect(await acquireOne(store, partition)).toMatchObject({
      stored: { floor: 20 },
      pending: [],
    });
  });

  it('retires the pending records of records that the log has lost, before it writes new ones', async () => {
    const { uid, write } = await owned();
    await write({ writes: [retry(uid, 4), retry(uid, 5), dead(uid, 6)] });
    await write({
      retire: { fromOffset: 5, as: `${TOPIC_ID}#2` },
      writes: [retry(uid, 5, { attempts: 9 })],
    });
    const rows = await rowsOf(uid);
    expect(rows.map((row) => [row['offset'], row['topic_id'], row['attempts']])).toEqual(
      expect.arrayContaining([
        [4, TOPIC_ID, 1],
        [5, TOPIC_ID, 9],
        [5, `${TOPIC_ID}#2`, 1],
        [6, `${TOPIC_ID}#2`, 5],
      ]),
    );
    expect(rows).toHaveLength(4);
  });

  it('written twice stores the same', async () => {
    const { uid, write } = await owned();
    const gap = { reason: 'expired', topicId: TOPIC_ID, from: 1, to: 5 } as const;
    const changes = {
      floor: 7,
      lanes: [lane(uid)],
      writes: [retry(uid, 8), dead(uid, 9), retry(uid, 10)],
      ends: [end(uid, 10, false)],
      gaps: [{ subscriptionUid: uid, gap }],
    };
    await write(changes);
    const once = await rowsOf(uid);
    await write(changes);
    expect(await rowsOf(uid)).toEqual(once);
    const gaps = await schema.dataSource.query(`SELECT 1 FROM gaps WHERE subscription_uid = $1`, [
      uid,
    ]);
    expect(gaps).toHaveLength(1);
  });

  it("moves a gap's time only if the gap grows", async () => {
    const { uid, write } = await owned();
    const meet = async (from: number, to: number) => {
      const gap = { reason: 'expired', topicId: TOPIC_ID, from, to } as const;
      await write({ gaps: [{ subscriptionUid: uid, gap }] });
      return schema.dataSource.query<{ at: string }[]>(
        `SELECT id, at::text FROM gaps WHERE subscription_uid = $1`,
        [uid],
      );
    };
    const first = await meet(1, 5);
    expect([await meet(1, 5), await meet(2, 3)]).toEqual([first, first]);
    const grown = await meet(5, 6);
    expect(grown.map(({ at }) => at === first[0]!.at)).toEqual([false]);
  });

  it('is still stored after a migration has changed the types of its columns', async () => {
    const [partition] = freshPartitions(1);
    const { ownerEpoch } = await acquireOne(store, partition!);
    const runner = schema.dataSource.createQueryRunner();
    const storeFloor = (floor: number) =>
      storeFloors(runner.manager, [checkpoint(partition!, ownerEpoch, { floor })]);
    await runner.startTransaction();
    try {
      await storeFloor(1);
      await runner.query(
        `ALTER TABLE partition_floors ALTER topic TYPE varchar(300), ALTER partition TYPE bigint,
           ALTER sequence TYPE numeric`,
      );
      expect((await storeFloor(2)).size).toBe(1);
    } finally {
      await runner.rollbackTransaction();
      await runner.release();
    }
  });

  it('sends no more statements than it has lists to write', async () => {
    const { uid, write } = await owned();
    const { logger } = schema.dataSource;
    const sent: string[] = [];
    logger.logQuery = (sql) =>
      void sent.push(
        sql
          .replace(/^\/\*.*?\*\//, '')
          .trim()
          .split(/\s+/)
          .slice(0, 2)
          .join(' '),
      );
    try {
      await write({ floor: 1 });
      expect(sent.splice(0)).toEqual(['WITH owned']);
      await write({ floor: 1, lanes: [lane(uid)] });
      expect(sent.splice(0)).toEqual(['WITH owned']);
      const results = [
        { subscriptionUid: uid, topicId: TOPIC_ID, offset: 4, seconds: 9, json: '1' },
      ];
      await write({ floor: 2, lanes: [lane(uid)], writes: [retry(uid, 5)], results });
      expect(sent.splice(0)).toEqual(['WITH owned']);
      await write({ floor: 2, writes: [retry(uid, 5), dead(uid, 6)] });
      expect(sent).toEqual([
        'START TRANSACTION',
        'LOCK TABLE',
        'WITH owned',
        'WITH written',
        'DELETE FROM',
        'DELETE FROM',
        'COMMIT',
      ]);
    } finally {
      Reflect.deleteProperty(logger, 'logQuery');
    }
  });
});
