import { randomUUID } from 'node:crypto';

import type { PartitionCheckpoint } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { laneTables } from '#engine/persistence/lane-tables.js';
import { recordGaps } from '#kits/subscriptions/persistence/gaps.js';
import { OutcomeStore } from '#modules/queues/persistence/outcome.store.js';
import { ResultStore } from '#modules/queues/persistence/result.store.js';
import {
  acquireOne,
  checkpoint,
  freshPartitions,
  openDeliverySchema,
  type DeliverySchema,
} from './delivery-schema.js';

let schema: DeliverySchema;
beforeAll(async () => void (schema = await openDeliverySchema()));
afterAll(() => schema.close());

async function setUp() {
  const { dataSource } = schema;
  const [checkpoints, store] = [
    new PostgresCheckpointStore(dataSource),
    new OutcomeStore(dataSource),
  ];
  const [uid, partition] = [randomUUID(), freshPartitions(1)[0]!];
  const { ownerEpoch } = await acquireOne(checkpoints, partition);
  return {
    uid,
    store,
    takeOver: () => acquireOne(checkpoints, partition),
    write: (more: Partial<PartitionCheckpoint>) =>
      checkpoints.write([checkpoint(partition, ownerEpoch, more)]),
    outcome: (text: string, since: number, tenant?: string) => ({
      subscriptionUid: uid,
      text,
      since,
      tenant,
    }),
    gap: (from: number, to: number) => ({
      subscriptionUid: uid,
      gap: { reason: 'expired', topicId: 't', from, to } as const,
    }),
    page: (refused = false) => store.page(uid, { partitions: [0], of: 1 }, refused),
  };
}

describe('stored outcomes', () => {
  it.each(['statement', 'transaction'])(
    'come once from a repeated %s, and never from a former owner',
    async (way) => {
      const { write, outcome, gap, page, takeOver } = await setUp();
      const gaps = way === 'statement' ? [] : [gap(0, 1)];
      const first = [outcome('"ä"', 1), outcome('"b"', 1)];
      await write({ sequence: 1, gaps, outcomes: first });
      await write({ sequence: 2, gaps, outcomes: [...first, outcome('"c"', 2)] });
      await takeOver();
      await write({ sequence: 3, gaps, outcomes: [outcome('"d"', 3)] });
      expect(await page()).toMatchObject([{ lines: '"ä"\n"b"' }, { lines: '"c"' }]);
    },
  );

  it("use their tenant's share until they are sent, or the tenant is deleted", async () => {
    const { uid, store, write, outcome, page } = await setUp();
    const used = () =>
      schema.dataSource.query(
        `SELECT encode(tenant, 'escape') AS tenant, sum(amount)::int AS bytes FROM failure_bytes
         WHERE subscription_uid = $1 GROUP BY 1 HAVING sum(amount) <> 0 ORDER BY 1`,
        [uid],
      );
    await write({ outcomes: [outcome('1', 1, 'a'), outcome('2', 1, 'b'), outcome('3', 1, 'a')] });
    expect(await used()).toEqual([
      { tenant: 'a', bytes: 203 },
      { tenant: 'b', bytes: 201 },
    ]);
    const rows = await page();
    await store.finish(rows, [
      { id: rows[0]!.id, lines: '3', count: 1, error: 'No.', isRefused: true },
    ]);
    expect([await page(), await page(true)]).toMatchObject([[], [{ lines: '3' }]]);
    expect(await used()).toEqual([{ tenant: 'a', bytes: 201 }]);

    const [results, request] = [new ResultStore(schema.dataSource), { id: 'a' } as never];
    expect(await results.confirmDeletion(request)).toBe(false);
    await results.deleteOfTenant({ manager: schema.dataSource.manager } as never, request);
    expect([await results.confirmDeletion(request), await used()]).toEqual([true, []]);
  });

  it('announce a truncation once, however often health checks find it first', async () => {
    const { uid, store, page } = await setUp();
    const gap = { reason: 'truncated', topicId: 't', from: 3, to: 5 } as const;
    const found = [{ topic: 'jobs', partition: 0, gaps: [{ subscriptionUid: uid, gap }] }];
    const counts = [];
    for (const isAhead of [true, true, false, false]) {
      await recordGaps(schema.dataSource.manager, found, isAhead);
      await store.addGaps([uid]);
      counts.push((await page()).length);
    }
    expect(counts).toEqual([1, 1, 1, 2]);
  });

  it('are a stall by their age alone, which hides no other stall', async () => {
    const { uid, write, outcome } = await setUp();
    const { manager } = schema.dataSource;
    const stall = async () => (await laneTables.backlogs(manager, [uid]))[0]?.stall?.reason;
    await write({ outcomes: [outcome('1', 1)] });
    expect(await stall()).toBeUndefined();
    await manager.query(
      `UPDATE outcomes SET stored_at = now() - interval '1 h' WHERE subscription_uid = $1`,
      [uid],
    );
    expect(await stall()).toBe('outcomes-unsent');
    await manager.query(`INSERT INTO stalls VALUES ($1, 0, 'key-blocked', '', now())`, [uid]);
    expect(await stall()).toBe('key-blocked');
  });

  it('announce a gap once, and again when it has grown', async () => {
    const { uid, store, write, gap, page } = await setUp();
    for (const gaps of [[gap(3, 5)], [], [gap(3, 5)], [gap(5, 9)]]) {
      await write({ gaps });
      await store.addGaps([uid]);
    }
    const ranges = (await page()).map(({ lines }) => JSON.parse(lines) as { id: string });
    expect(ranges).toMatchObject(
      [5, 9].map((toOffset) => ({ reason: 'expired', fromOffset: 3, toOffset })),
    );
    expect(ranges[0]!.id).not.toBe(ranges[1]!.id);
  });
});
