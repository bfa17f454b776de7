import { randomUUID } from 'node:crypto';

import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { GapList, recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import { HealthStore } from '#kits/subscriptions/persistence/health.store.js';
import type { DeliveryGap } from '#model/deliveries/delivery-shapes.js';
import type { Gap } from '#model/log/position.js';
import { eventually } from '../../../support/eventually.js';
import {
  checkpoint,
  freshPartitions,
  openDeliverySchema,
  TOPIC_ID,
  waitingSessions,
  type DeliverySchema,
} from './delivery-schema.js';

describe('recorded gaps', () => {
  let schema: DeliverySchema;

  beforeAll(async () => {
    schema = await openDeliverySchema();
  });

  afterAll(() => schema.close());

  const gap = (from: number, to: number, more: Partial<Gap> = {}): Gap => ({
    reason: 'expired',
    topicId: TOPIC_ID,
    from,
    to,
    ...more,
  });

  /** Records gaps, one checkpoint after the other. @returns the listed gaps */
  async function recorded(...checkpoints: readonly (readonly Gap[])[]) {
    const uid = randomUUID();
    const [partition] = freshPartitions(1);
    const store = new PostgresCheckpointStore(schema.dataSource);
    const [acquired] = await store.acquire([partition!]);
    for (const gaps of checkpoints)
      await store.write([
        checkpoint(partition!, acquired!.ownerEpoch, {
          gaps: gaps.map((one) => ({ subscriptionUid: uid, gap: one })),
        }),
      ]);
    const list = new GapList(schema.dataSource);
    return (await list.page({ subscriptionUid: uid, limit: 100, after: null })).gaps;
  }

  const ranges = (gaps: readonly DeliveryGap[]) =>
    gaps.map(({ fromOffset, toOffset }) => [fromOffset, toOffset]).sort();

  it('are joined with touching or overlapping ones, stored or new', async () => {
    const touching = await recorded([gap(0, 5)], [gap(5, 9)], [gap(20, 30), gap(25, 40)]);
    expect(ranges(touching)).toEqual([
      [0, 9],
      [20, 40],
    ]);
    const bridged = await recorded([gap(4, 8)], [gap(0, 5), gap(7, 12)]);
    expect(ranges(bridged)).toEqual([[0, 12]]);
    const inside = await recorded([gap(0, 50)], [gap(10, 20)]);
    expect(ranges(inside)).toEqual([[0, 50]]);
  });

  it('stay separate if there are readable offsets between them', async () => {
    const apart = await recorded([gap(0, 5)], [gap(6, 9)]);
    expect(ranges(apart)).toEqual([
      [0, 5],
      [6, 9],
    ]);
  });

  it('stay separate for different reasons or incarnations of the topic', async () => {
    const rows = await recorded(
      [gap(0, 5), gap(0, 5, { topicId: 'former' })],
      [gap(3, 9, { reason: 'truncated' })],
    );
    expect(ranges(rows)).toEqual([
      [0, 5],
      [0, 5],
      [3, 9],
    ]);
  });

  it('may be empty, for example if the end of a recreated topic is unknown', async () => {
    const empty = gap(7, 7, { reason: 'deleted' });
    const rows = await recorded([empty], [empty]);
    expect(rows).toMatchObject([{ reason: 'deleted', fromOffset: 7, toOffset: 7, partition: 0 }]);
    expect(Date.parse(rows[0]!.at)).not.toBeNaN();
  });

  it('are news only as far as they were unknown, and a truncation always is', async () => {
    await schema.dataSource.query(`DELETE FROM new_gaps`);
    const [empty, cut] = [gap(7, 7, { reason: 'deleted' }), gap(1, 2, { reason: 'truncated' })];
    await recorded([gap(0, 5)], [gap(0, 5)], [gap(2, 9)], [empty], [empty], [cut], [cut]);
    const news = await schema.dataSource.query<{ text: string }[]>(
      `SELECT reason || ' ' || events AS text FROM new_gaps ORDER BY id`,
    );
    expect(news.map(({ text }) => text)).toEqual([
      'expired 5',
      'expired 4',
      'deleted 0',
      'truncated 1',
      'truncated 0',
    ]);
  });

  it('are stored and announced once if several health checks find them at once', async () => {
    const store = new HealthStore(schema.dataSource);
    const uids = Array.from({ length: 200 }, () => randomUUID());
    const place = { topic: 'orders', partition: 0, gap: gap(0, 5) };
    const found = uids.map((subscriptionUid) => ({ subscriptionUid, ...place }));
    // Opens the connections first, so that the checks overlap.
    await Promise.all([1, 2, 3].map(() => schema.dataSource.query('SELECT pg_sleep(0.2)')));
    await Promise.all([1, 2, 3].map(() => store.recordUnread(found)));
    expect((await store.newGaps(uids)).length).toBe(200);
    const page = { subscriptionUid: uids[0]!, limit: 100, after: null };
    expect(ranges((await new GapList(schema.dataSource).page(page)).gaps)).toEqual([[0, 5]]);
  });

  it('are stored once if a reader and a health check find them at once', async () => {
    const { dataSource } = schema;
    const found = { topic: 'orders', partition: 0, subscriptionUid: randomUUID(), gap: gap(4, 8) };
    const { checking } = await dataSource.transaction(async (manager) => {
      await recordGaps(manager, [{ ...found, gaps: [found] }]);
      const begun = new HealthStore(dataSource).recordUnread([found]);
      await eventually(() => waitingSessions(dataSource), Boolean);
      return { checking: begun };
    });
    await checking;
    const { gaps } = await new GapList(dataSource).page({ ...found, limit: 100, after: null });
    expect(ranges(gaps)).toEqual([[4, 8]]);
  });

  it('are listed in pages', async () => {
    const uid = randomUUID();
    const [partition] = freshPartitions(1);
    const store = new PostgresCheckpointStore(schema.dataSource);
    const [acquired] = await store.acquire([partition!]);
    const gaps = [0, 10, 20].map((from) => ({ subscriptionUid: uid, gap: gap(from, from + 1) }));
    await store.write([checkpoint(partition!, acquired!.ownerEpoch, { gaps })]);
    const list = new GapList(schema.dataSource);
    const page = (after: string | null) => list.page({ subscriptionUid: uid, limit: 2, after });
    const first = await page(null);
    expect(ranges(first.gaps)).toEqual([
      [0, 1],
      [10, 11],
    ]);
    const last = await page(first.next);
    expect([ranges(last.gaps), last.next]).toEqual([[[20, 21]], null]);
  });
});
