import { randomUUID } from 'node:crypto';

import type { PartitionCheckpoint } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { DeadLetterStore } from '#engine/persistence/dead-letter.store.js';
import { ManualRetryStore } from '#engine/persistence/manual-retry.store.js';
import { ProgressQueries } from '#engine/persistence/progress-queries.js';
import { RowSweep } from '#engine/persistence/row-sweep.js';
import { WaitingStore } from '#engine/persistence/waiting.store.js';
import type { DeadLetterSummary } from '#model/deliveries/delivery-shapes.js';
import {
  checkpoint,
  acquireOne,
  dead,
  end,
  freshPartitions,
  keptAt,
  lane,
  openDeliverySchema,
  retry,
  summaryAt,
  TOPIC_ID,
  type DeliverySchema,
} from './delivery-schema.js';

describe('the pending records of a subscription', () => {
  let schema: DeliverySchema;
  let store: PostgresCheckpointStore;
  let deadLetters: DeadLetterStore;

  beforeAll(async () => {
    schema = await openDeliverySchema();
    store = new PostgresCheckpointStore(schema.dataSource);
    deadLetters = new DeadLetterStore(schema.dataSource);
  });

  afterAll(() => schema.close());

  /** An acquired partition with some rows. */
  async function written(more: Partial<PartitionCheckpoint>) {
    const [partition] = freshPartitions(1);
    const { ownerEpoch } = await acquireOne(store, partition!);
    const write = (next: Partial<PartitionCheckpoint>) =>
      store.write([checkpoint(partition!, ownerEpoch, next)]);
    await write(more);
    return { partition: partition!, write };
  }

  const firstOf = async (uid: string) => (await deadLetters.list(uid, 1))[0]!.id;

  const after = (uid: string, { id, deadAt }: DeadLetterSummary) =>
    deadLetters.list(uid, 2, { id, deadAt: new Date(deadAt) });

  const statesOf = async (uid: string) => {
    const rows = await schema.dataSource.query<{ offset: string; state: string }[]>(
      `SELECT "offset", state FROM pending_records WHERE subscription_uid = $1 ORDER BY "offset"`,
      [uid],
    );
    return rows.map(({ offset, state }) => [Number(offset), state]);
  };

  it('show a late ack which events are unfinished, also just after a manual retry', async () => {
    const uid = randomUUID();
    const writes = [dead(uid, 1), retry(uid, 2), retry(uid, 3), dead(randomUUID(), 4)];
    const { write } = await written({ writes });
    await write({ ends: [end(uid, 3, false)] });
    const names = [4, 3, 2, 1].map((offset) => ({ topicId: TOPIC_ID, partition: 0, offset }));
    const verdicts = async () => {
      const found = await deadLetters.unfinishedAmong(uid, names);
      return names.map((name) => found.get(name));
    };
    expect(await verdicts()).toEqual([undefined, undefined, 'ended', 'dead']);
    const operation = { id: randomUUID(), subscriptionUid: uid, type: 'retry-dead' } as const;
    await new ManualRetryStore(schema.dataSource).retryDeadLetters(operation, null);
    expect(await verdicts()).toEqual([undefined, undefined, 'ended', 'dead']);
  });

  it('return no record if their event is only in the log', async () => {
    const uid = randomUUID();
    const writes = [retry(uid, 1, { record: null }), dead(uid, 2)];
    const { partition } = await written({ writes });
    expect(await store.records(partition, writes)).toEqual([undefined, keptAt(2)]);
  });

  it('list only the dead letters that a name can mean', async () => {
    const uid = randomUUID();
    const odd = 'größe "1"\\\n😀';
    const named = (offset: number, names: object) =>
      dead(uid, offset, { summary: { ...summaryAt(offset), ...names } });
    const writes = [
      named(1, { key: 'order-1' }),
      named(2, { eventId: 'order-1' }),
      named(3, { key: 'order-10', type: 'order-1', source: '"key":"order-1"' }),
      named(4, { key: odd }),
      named(5, { messageId: 'msg_4' }),
      named(6, { key: '0:1' }),
      retry(uid, 7, { summary: { ...summaryAt(7), key: 'order-1' } }),
      dead(randomUUID(), 8),
    ];
    await written({ writes });
    const offsetsOf = async (name: string) =>
      (await deadLetters.list(uid, 10, undefined, false, name)).map(({ offset }) => offset);
    const expected = {
      'order-1': [1, 2],
      [odd]: [4],
      msg_4: [4, 5],
      '0:5': [4, 5],
      '0:1': [1, 6],
      '1:1': [],
      '0:7': [],
      'event-8': [],
      order: [],
    };
    for (const [name, offsets] of Object.entries(expected))
      expect([name, (await offsetsOf(name)).toSorted((a, b) => a - b)]).toEqual([name, offsets]);
  });

  it('list dead letters in pages, oldest first, without their events', async () => {
    const uid = randomUUID();
    await written({
      writes: [dead(uid, 7), retry(uid, 8), dead(uid, 3), dead(randomUUID(), 9), dead(uid, 5)],
    });
    const first = await deadLetters.list(uid, 2);
    expect(first).toEqual([
      {
        id: expect.stringMatching(/^\d+$/),
        messageId: 'msg_7',
        eventId: 'event-7',
        source: '/test',
        type: 'test.happened',
        key: 'a\0key',
        partition: 0,
        offset: 7,
        attempts: 5,
        deadAt: expect.stringMatching(/Z$/),
        error: dead(uid, 7).error,
      },
      expect.objectContaining({ offset: 3 }),
    ]);
    expect(await after(uid, first[1]!)).toMatchObject([{ offset: 5 }]);
  });

  it('list dead letters by the time at which they were stored', async () => {
    const uid = randomUUID();
    const { write } = await written({ writes: [retry(uid, 1), dead(uid, 2), dead(uid, 3)] });
    const first = await deadLetters.list(uid, 2);
    expect(first).toMatchObject([{ offset: 2 }, { offset: 3 }]);
    await write({ writes: [dead(uid, 1)] });
    expect(await after(uid, first[1]!)).toMatchObject([{ offset: 1 }]);
  });

  it('return a dead letter with its event and its position', async () => {
    const uid = randomUUID();
    const { partition } = await written({ writes: [dead(uid, 7)] });
    const [summary] = await deadLetters.list(uid, 1);
    expect(await deadLetters.find(uid, summary!.id)).toEqual({
      summary,
      position: { ...partition, topicId: TOPIC_ID, offset: 7 },
      record: keptAt(7),
    });
    expect(await deadLetters.find(randomUUID(), summary!.id)).toBeUndefined();
  });

  it.each(['', '0', '-1', '1.5', 'abc', '99999999999999999999'])(
    'include no dead letter with the id %p',
    async (id) => {
      expect(await deadLetters.find(randomUUID(), id)).toBeUndefined();
      expect(await deadLetters.remove(randomUUID(), id)).toBe(false);
    },
  );

  it('delete a dead letter once, and its row if the event is not read again', async () => {
    const uid = randomUUID();
    await written({ floor: 8, writes: [dead(uid, 7), retry(uid, 6)] });
    const id = await firstOf(uid);
    expect(await deadLetters.remove(randomUUID(), id)).toBe(false);
    expect(await deadLetters.remove(uid, id)).toBe(true);
    expect(await deadLetters.remove(uid, id)).toBe(false);
    expect(await statesOf(uid)).toEqual([[6, 'active']]);
  });

  it('keep a deleted dead letter as done until floor and lane have passed it', async () => {
    const ahead = randomUUID();
    const behind = randomUUID();
    const { write } = await written({
      floor: 7,
      lanes: [lane(behind, { fromOffset: 3, reason: 'full' })],
      writes: [dead(ahead, 7), dead(behind, 5)],
    });
    for (const uid of [ahead, behind])
      expect(await deadLetters.remove(uid, await firstOf(uid))).toBe(true);
    await new RowSweep(schema.dataSource).sweepDone();
    expect(await statesOf(ahead)).toEqual([[7, 'done']]);
    expect(await statesOf(behind)).toEqual([[5, 'done']]);
    await write({ floor: 8, lanes: [lane(behind, { fromOffset: 6, reason: 'full' })] });
    await new RowSweep(schema.dataSource).sweepDone();
    expect([...(await statesOf(ahead)), ...(await statesOf(behind))]).toEqual([]);
  });

  it('are deleted by a sweep only if their events are settled or of a former topic', async () => {
    const uid = randomUUID();
    await written({
      floor: 10,
      writes: [retry(uid, 1), retry(uid, 2), retry(uid, 11), retry(uid, 99, { topicId: 'former' })],
      ends: [
        end(uid, 2, false),
        end(uid, 11, false),
        { ...end(uid, 99, false), topicId: 'former' },
      ],
    });
    await new RowSweep(schema.dataSource).sweepDone();
    expect(await statesOf(uid)).toEqual([
      [1, 'active'],
      [11, 'done'],
    ]);
  });

  it('list waiting events in pages, and chosen rows', async () => {
    const uid = randomUUID();
    const waiting = new WaitingStore(schema.dataSource);
    const [a, b] = [Buffer.from('a'), Buffer.from('b')];
    const queued = (offset: number, orderKey: Buffer) =>
      retry(uid, offset, {
        state: 'queued',
        orderKey,
        attempts: 0,
        due: null,
        error: null,
        summary: summaryAt(offset),
      });
    const { partition } = await written({
      writes: [
        retry(uid, 1, { orderKey: a, summary: summaryAt(1) }),
        retry(uid, 2, { orderKey: b, state: 'requested', summary: summaryAt(2) }),
        queued(3, a),
        dead(uid, 4, { orderKey: b }),
        queued(5, b),
        retry(randomUUID(), 6, { orderKey: a, summary: summaryAt(6) }),
        // A lease that a new owner has just restored has no summary yet.
        retry(uid, 7),
      ],
    });
    const [first, second, third] = await waiting.list(uid, 3);
    expect(first).toEqual({
      tenant: null,
      deadAt: null,
      rowId: expect.any(Number),
      subscriptionUid: uid,
      ...partition,
      topicId: TOPIC_ID,
      offset: 1,
      state: 'active',
      attempts: 1,
      summary: summaryAt(1),
      error: retry(uid, 1).error,
    });
    expect(second).toMatchObject({ offset: 2, state: 'requested' });
    expect(third).toMatchObject({ offset: 3, state: 'queued' });
    const rest = await waiting.list(uid, 3, third);
    expect(rest).toMatchObject([{ offset: 5 }]);
    const chosen = await waiting.list(uid, 3, undefined, { messageIds: ['msg_3', 'msg_6'] });
    expect(chosen).toMatchObject([{ offset: 3 }]);
    expect(await waiting.list(uid, 3, undefined, { state: 'dead' })).toMatchObject([{ offset: 4 }]);
  });

  it('are counted by state', async () => {
    const uid = randomUUID();
    const progress = new ProgressQueries(schema.dataSource);
    await written({
      writes: [
        retry(uid, 1),
        retry(uid, 2, { state: 'requested' }),
        retry(uid, 3, { state: 'queued' }),
        dead(uid, 4),
        dead(uid, 5),
        dead(uid, 6),
        retry(uid, 7),
      ],
      ends: [end(uid, 7, false)],
    });
    expect(await progress.pending(uid)).toEqual({ active: 2, queued: 1, dead: 3 });
  });
});
