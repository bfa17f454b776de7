import { randomUUID } from 'node:crypto';

import type { PartitionCheckpoint } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { DeadLetterStore } from '#engine/persistence/dead-letter.store.js';
import { DelayedStore } from '#engine/persistence/delayed.store.js';
import { laneTables } from '#engine/persistence/lane-tables.js';
import { SeekStore } from '#engine/persistence/seeks.js';
import { laneStatus, type LaneQuestion, type LaneStatusRow } from '#engine/status/lane-status.js';
import { KindStore } from '#kits/subscriptions/persistence/kind.store.js';
import {
  PAGES_PER_SEEK,
  RANGES_PER_ROW,
  recordOffsets,
} from '#kits/subscriptions/persistence/offset-history.js';
import { subscriptionState } from '#kits/subscriptions/testing/subscription-state.js';
import {
  acquireOne,
  checkpoint,
  dead,
  end,
  freshPartitions,
  lane,
  openDeliverySchema,
  retry,
  TOPIC_ID,
  type DeliverySchema,
} from './delivery-schema.js';

let schema: DeliverySchema;
beforeAll(async () => {
  schema = await openDeliverySchema();
});
afterAll(() => schema.close());

/** A subscription that starts at offset 1 of a new partition. */
async function subscribe() {
  const { dataSource } = schema;
  const uid = randomUUID();
  const at = { ...freshPartitions(1)[0]!, topicId: TOPIC_ID };
  const store = new PostgresCheckpointStore(dataSource);
  const letters = new DeadLetterStore(dataSource);
  const { ownerEpoch } = await acquireOne(store, at);
  const subscription = subscriptionState({ uid, kafkaTopicId: TOPIC_ID, start: { 0: 1 } });
  const stateAt = async (offset: number) => {
    const position = { ...at, offset, subscriptionUid: uid };
    const [row] = await new KindStore(dataSource, laneTables).statusRows([position]);
    const question = { subscription, position } as unknown as LaneQuestion;
    const { state, reason } = laneStatus(question, row as LaneStatusRow);
    return reason ?? state;
  };
  return {
    uid,
    at,
    states: async (...offsets: number[]) => (await Promise.all(offsets.map(stateAt))).join(' '),
    reach: (floor: number, more?: Partial<PartitionCheckpoint>) =>
      store.write([checkpoint(at, ownerEpoch, { floor, lanes: [lane(uid)], ...more })]),
    removeDead: async () =>
      letters.removeMoved(uid, await letters.list(uid, 3 * RANGES_PER_ROW), 60),
    async seek(
      until: number,
      to: number,
      except: number[] = [],
      mixed?: { from: number; until: number },
    ) {
      const operation = { id: randomUUID(), subscriptionUid: uid, type: 'seek' } as const;
      await new SeekStore(dataSource).ask(operation, {
        ...at,
        offsets: { 0: to },
        filterRevision: 1,
      });
      const [seek] = await store.seeks([at]);
      const row = lane(uid, { fromOffset: to, reason: 'seek', seek: seek!.number });
      return store.seek({
        seek: seek!,
        ownerEpoch,
        row,
        passed: { start: 1, until, except, mixed },
      });
    },
  };
}

describe('the outcome of a passed event', () => {
  it('stays exact through seeks ahead and back', async () => {
    const { uid, reach, seek, states } = await subscribe();
    await reach(5, { writes: [retry(uid, 2), retry(uid, 3, { state: 'deferred' }), dead(uid, 4)] });
    await seek(7, 9, [5]);
    expect(await states(1, 6, 4, 9)).toBe('completed completed dead waiting');
    expect(await states(0, 2, 3, 5, 8)).toBe('skipped skipped skipped skipped skipped');
    await seek(9, 3);
    expect(await states(1, 2, 3, 6)).toBe('completed skipped waiting waiting');
    await seek(4, 9);
    expect(await states(3, 4, 6, 8)).toBe('completed dead completed skipped');
  });

  it('stays unknown within an overflow through seeks back and ahead, unless it is replayed', async () => {
    const { reach, seek, states } = await subscribe();
    await reach(7);
    await seek(7, 2, [], { from: 3, until: 6 });
    await reach(4);
    expect(await states(3, 4)).toBe('completed waiting');
    await seek(4, 9);
    expect(await states(0, 3, 4, 5, 6, 7)).toBe(
      'skipped completed not-recorded not-recorded completed skipped',
    );
  });

  it('is no success after its dead letter is removed, until a resend or a replay is one', async () => {
    const { uid, reach, seek, states, removeDead } = await subscribe();
    await reach(3, { writes: [1, 2, 3].map((offset) => dead(uid, offset)) });
    await removeDead();
    await reach(4, { writes: [retry(uid, 1)], ends: [end(uid, 1, true), end(uid, 3, true)] });
    expect(await states(1, 2, 3)).toBe('completed removed removed');
    await seek(4, 3);
    await reach(4);
    expect(await states(1, 2, 3)).toBe('completed removed completed');
  });

  it('is an early end until a resend, a truncation or a replay, and expires with the log', async () => {
    const { uid, at, reach, seek, states } = await subscribe();
    const early = (offset: number, cause: 'cancelled' | number = 99) => ({
      subscriptionUid: uid,
      topicId: TOPIC_ID,
      offset,
      cause,
    });
    await reach(2, { earlyEnds: [early(1, 'cancelled')] });
    await reach(99, { earlyEnds: [2, 3, 70, 71, 72].map((offset) => early(offset)) });
    expect(await states(1, 2, 4, 72)).toBe('cancelled superseded completed superseded');

    await reach(99, { writes: [retry(uid, 2, { operationId: 'resend' })] });
    const operations = [{ operationId: 'resend', delivered: 1, failed: 0, since: Infinity }];
    await reach(99, { ends: [end(uid, 2, true)], operations });
    await reach(72, { retire: { fromOffset: 72, as: 'former' } });
    expect(await states(2, 3, 71, 72)).toBe('completed superseded superseded waiting');

    await seek(72, 71);
    await reach(72, { lanes: [lane(uid, { seek: 1 })] });
    expect(await states(70, 71)).toBe('superseded completed');

    const sweep = new DelayedStore(schema.dataSource);
    expect(await sweep.partitions()).toContainEqual(at);
    await sweep.expire(at, 70);
    expect(
      await schema.dataSource.query(
        'SELECT block::int FROM early_ends WHERE subscription_uid = $1',
        [uid],
      ),
    ).toEqual([{ block: 1 }]);
  });

  it('stays cancelled through seeks, also during a lease, and so do its predecessors', async () => {
    const { uid, reach, seek, states } = await subscribe();
    const causes = { 2: 3, 3: 70_000, 4: 5, 70_000: 'cancelled' } as const;
    const earlyEnds = Object.entries(causes).map(([offset, cause]) => ({
      subscriptionUid: uid,
      topicId: TOPIC_ID,
      offset: Number(offset),
      cause,
    }));
    const lease = { seek: 0, ownerEpoch: 1, number: 1 };
    const writes = [
      retry(uid, 6, { lease: { ...lease, cancelled: true } }),
      retry(uid, 7, { lease }),
    ];
    await reach(1, { earlyEnds, writes });
    const skippedAfter = async (from: number, to: number) =>
      (await seek(from, to))!.map(({ state, offset }) => `${state} ${offset}`).sort();

    expect(await skippedAfter(1, 3)).toEqual(['done 3', 'done 6', 'done 70000']);
    expect(await skippedAfter(3, 80_000)).toEqual([]);
    expect(await skippedAfter(80_000, 1)).toEqual(['done 2', 'done 3', 'done 6', 'done 70000']);
    expect(await states(2, 4, 6, 7, 70_000)).toBe('superseded waiting cancelled waiting cancelled');
  });

  it('keeps the time of its cancellation through a neighbour and a seek', async () => {
    const { uid, at, reach, seek } = await subscribe();
    const named = (offset: number) => ({ ...at, subscriptionUid: uid, offset });
    const store = new KindStore(schema.dataSource, laneTables);
    const read = async () => ((await store.statusRows([named(2)]))[0] as LaneStatusRow).cancelledAt;
    await reach(5, { earlyEnds: [{ ...named(2), cause: 'cancelled' }] });
    const time = await read();
    expect(time).toBeGreaterThan(0);
    await reach(5, { earlyEnds: [{ ...named(3), cause: 'cancelled' }] });
    await seek(5, 1);
    expect(await read()).toBe(time);
  });

  it('leads through a chain of successors in large steps', async () => {
    const { uid, at, reach } = await subscribe();
    const named = (offset: number) => ({ ...at, subscriptionUid: uid, offset });
    const chain = Array.from({ length: 300 }, (_, n) => ({ ...named(n), cause: n + 1 }));
    await reach(400, { earlyEnds: [...chain, { ...named(300), cause: 'cancelled' }] });
    const store = new KindStore(schema.dataSource, laneTables);
    expect(await store.successors([350, 1, 201].map(named))).toEqual([350, 201, 300]);
  });

  it('does not pass to the new events of a truncated log', async () => {
    const { uid, reach, seek, states } = await subscribe();
    await reach(5);
    await seek(5, 9);
    const gap = { reason: 'truncated', topicId: TOPIC_ID, from: 2, to: 9 } as const;
    await reach(2, { gaps: [{ subscriptionUid: uid, gap }] });
    await seek(3, 9);
    expect(await states(1, 2, 3)).toBe('completed completed skipped');
  });

  it('is a success if its ack has left a result, whatever the history has forgotten', async () => {
    const { uid, at, reach, seek, states } = await subscribe();
    const result = { ...at, subscriptionUid: uid, offset: 3, json: '1', seconds: 60 };
    await reach(7, { results: [{ ...result, tenant: undefined }] });
    await seek(7, 9, [], { from: 3, until: 6 });
    expect(await states(3, 4)).toBe('completed not-recorded');
  });
});

describe('more exceptions than a row has room for', () => {
  const END = 5 * RANGES_PER_ROW;
  const even = Array.from({ length: END / 2 - 1 }, (_, index) => 2 * index + 2);
  const MIXED = 'completed removed completed removed';

  async function withRemovedLetters() {
    const own = await subscribe();
    await own.reach(END, { writes: even.map((offset) => dead(own.uid, offset)) });
    await own.removeDead();
    return own;
  }

  it('stay exact through a resend, a purge and a replay', async () => {
    const { uid, reach, seek, states } = await withRemovedLetters();
    expect(await states(1, 2, END - 3, END - 2)).toBe(MIXED);
    await reach(END, { writes: [retry(uid, 4)] });
    await reach(END, { ends: [end(uid, 4, true)] });
    await seek(END, END + 9);
    expect(await states(1, 2, END - 3, END - 2)).toBe(MIXED);
    expect(await states(4, END)).toBe('completed skipped');
    await seek(END + 9, 7);
    await reach(END);
    expect(await states(5, 6, 8, END - 2)).toBe('completed removed completed completed');
  });

  it('stay exact when a purge ends retries, and when those are replayed', async () => {
    const { uid, reach, seek, states } = await subscribe();
    await reach(END, { writes: even.map((offset) => retry(uid, offset, { state: 'deferred' })) });
    await seek(END, END);
    expect(await states(1, 2, END - 3, END - 2)).toBe('completed skipped completed skipped');
    await seek(END, 3);
    await reach(END);
    expect(await states(2, 4)).toBe('skipped completed');
  });

  it('do not pass to the new events of a truncated log', async () => {
    const { uid, reach, states } = await withRemovedLetters();
    const gap = { reason: 'truncated', topicId: TOPIC_ID, from: 3, to: END } as const;
    await reach(3, { gaps: [{ subscriptionUid: uid, gap }] });
    await reach(END);
    expect(await states(2, 4, END - 2)).toBe('removed completed completed');
  });

  it('leave the oldest successes unknown if they are too many for a seek', async () => {
    const { uid, at, reach, seek, states } = await subscribe();
    const length = (PAGES_PER_SEEK + 2) * RANGES_PER_ROW;
    const removed = Array.from({ length }, (_, n) => ({
      ...at,
      subscriptionUid: uid,
      offset: 2 * n,
    }));
    const last = 2 * length;
    await reach(last);
    await recordOffsets(schema.dataSource.manager, 'removed', removed);
    expect(await states(1, 2, last - 3, last - 2)).toBe(MIXED);
    await seek(last, last);
    expect(await states(1, 2)).toBe('not-recorded removed');
    expect(await states(END - 1, END, last - 3, last - 2)).toBe(MIXED);
  });

  it('expire with the log', async () => {
    const { uid, at, states } = await withRemovedLetters();
    const sweep = new DelayedStore(schema.dataSource);
    expect(await sweep.partitions()).toContainEqual(at);
    const start = 2 * RANGES_PER_ROW + 1;
    await sweep.expire(at, start);
    expect(await states(start, start + 1, END - 3, END - 2)).toBe(MIXED);
    const pages = `SELECT FROM offset_history_pages WHERE subscription_uid = $1`;
    expect(await schema.dataSource.query(pages, [uid])).toHaveLength(1);
  });
});
