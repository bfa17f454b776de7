import { randomUUID } from 'node:crypto';

import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { laneTables } from '#engine/persistence/lane-tables.js';
import { LimitReportStore } from '#engine/persistence/limit-reports.js';
import { ProgressQueries } from '#engine/persistence/progress-queries.js';
import { RateBucketStore } from '#engine/persistence/rate-buckets.js';
import { SlotStore } from '#modules/webhooks/persistence/slot.store.js';
import { StallStore } from '../../../../src/modules/queues/persistence/stall.store.js';
import {
  acquireOne,
  checkpoint,
  freshPartitions,
  lane,
  openDeliverySchema,
  retry,
  type DeliverySchema,
} from './delivery-schema.js';

let schema: DeliverySchema;
beforeAll(async () => void (schema = await openDeliverySchema()));
afterAll(() => schema.close());

describe('the owners of a subscription', () => {
  it('get each token once, and no more than the capacity after an idle time', async () => {
    const uids = [randomUUID(), randomUUID()];
    const race = async () => {
      const takes = [uids, uids.toReversed(), uids].flatMap((order) => {
        const store = new RateBucketStore(schema.dataSource);
        return order.map((uid) => store.take({ uid, perSecond: 0.001, capacity: 7, wanted: 3 }));
      });
      return (await Promise.all(takes)).reduce((sum, { granted }) => sum + granted, 0) / 2;
    };
    const after = (seconds: number) =>
      schema.dataSource
        .query(`UPDATE rate_buckets SET filled_at = filled_at - $1 * interval '1 s'`, [seconds])
        .then(race);
    expect([await race(), await after(-9_000), await after(2_000), await after(1e6)]).toEqual([
      7, 0, 2, 7,
    ]);
  });

  const placesOf =
    (limit: number, uid = randomUUID()) =>
    (holder: string, { running = 0, wanted = limit, leaseMs = 600_000 } = {}) =>
      new SlotStore(schema.dataSource).claim({ uid, holder, limit, running, wanted, leaseMs });

  it('get each place once', async () => {
    const claim = placesOf(7);
    const grants = await Promise.all(Array.from('abcde', (each) => claim(each, { wanted: 3 })));
    expect(grants.reduce((sum, each) => sum + each)).toBe(7);
  });

  it('keep a turn for the one that has waited longest', async () => {
    const claim = placesOf(1);
    const grants: number[] = [];
    for (const holder of 'abaab') grants.push(await claim(holder));
    expect(grants).toEqual([1, 0, 1, 0, 1]);
  });

  it('get the places of a dead one after its lease', async () => {
    const claim = placesOf(1);
    expect([await claim('dead', { leaseMs: 0 }), await claim('b')]).toEqual([1, 1]);
  });

  it('count only running leases', async () => {
    const [uid, partition] = [randomUUID(), freshPartitions(1)[0]!];
    const store = new PostgresCheckpointStore(schema.dataSource);
    const { ownerEpoch } = await acquireOne(store, partition);
    const lease = { seek: 0, ownerEpoch, number: 1 };
    const rows = [{ lease, due: 9_000 }, { lease, due: 1_000 }, { due: 9_000 }];
    const writes = rows.map((row, offset) => retry(uid, offset, row));
    await store.write([checkpoint(partition, ownerEpoch, { lanes: [lane(uid)], writes })]);
    expect(await new ProgressQueries(schema.dataSource).leases(uid, new Date(5_000))).toEqual([1]);
  });

  it('let any process read the condition that they wait for, while they renew it', async () => {
    const uid = randomUUID();
    const times = {
      limitedAt: null,
      onlyLimitedAt: null,
      withoutTenantAt: null,
      withoutKeyAt: null,
    };
    const report = { uid, topic: 't', partition: 0, limited: 0, groups: [], offsets: {}, ...times };
    const heldBy = async () =>
      (await laneTables.backlogs(schema.dataSource.manager, [uid]))[0]?.heldBy;
    for (let round = 0; round < 2; round += 1) {
      // One store would write the same report only once in 20 s.
      await new LimitReportStore(schema.dataSource).put([{ ...report, heldBy: 'Closed.' }]);
      expect(await heldBy()).toBe('Closed.');
      await schema.dataSource.query(`UPDATE limit_reports SET seen_at = now() - interval '1 min'`);
      expect(await heldBy()).toBeNull();
    }
  });

  it('end only the stalls of their own partitions', async () => {
    const uid = randomUUID();
    const report = async (partitions: number[], message?: string) => {
      const since = new Date(partitions[0]!).toISOString();
      const stall = message ? { reason: 'too-many-leased' as const, message, since } : null;
      await new StallStore(schema.dataSource).put(new Map([[uid, { partitions, stall }]]));
      const facts = await laneTables.backlogs(schema.dataSource.manager, [uid]);
      return facts.map((each) => each.stall?.message);
    };
    await report([0, 1], 'first');
    expect(await report([2, 3], 'second')).toEqual(['first']);
    expect(await report([0, 1])).toEqual(['second']);
    expect(await report([0, 1, 2, 3])).toEqual([]);
  });
});
