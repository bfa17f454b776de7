import { randomBytes, randomUUID } from 'node:crypto';

import type { ResultWrite } from '#engine/core/checkpoint.js';
import { PostgresCheckpointStore } from '#engine/persistence/checkpoint.store.js';
import { laneTables } from '#engine/persistence/lane-tables.js';
import type { LaneStatusRow } from '#engine/status/lane-status.js';
import { KindStore } from '#kits/subscriptions/persistence/kind.store.js';
import { ResultStore } from '#modules/queues/persistence/result.store.js';
import {
  acquireOne,
  checkpoint,
  freshPartitions,
  openDeliverySchema,
  TOPIC_ID,
  type DeliverySchema,
} from './delivery-schema.js';

let schema: DeliverySchema;
beforeAll(async () => {
  schema = await openDeliverySchema();
});
afterAll(() => schema.close());

async function setUp() {
  const { dataSource } = schema;
  const uid = randomUUID();
  const at = { ...freshPartitions(1)[0]!, topicId: TOPIC_ID };
  const store = new PostgresCheckpointStore(dataSource);
  const kind = new KindStore(dataSource, laneTables);
  const { ownerEpoch } = await acquireOne(store, at);
  const usual = { subscriptionUid: uid, topicId: TOPIC_ID, offset: 0, seconds: 600, json: '1' };
  const save = (changes: object) => store.write([checkpoint(at, ownerEpoch, changes)]);
  const write = (...all: Partial<ResultWrite>[]) =>
    save({ results: all.map((each) => ({ ...usual, ...each })) });
  const shown = async () => {
    const [row] = await kind.statusRows([{ ...at, offset: 0, subscriptionUid: uid }]);
    return (row as LaneStatusRow).result?.json;
  };
  const offsets = async () => {
    const sql = `SELECT "offset"::int FROM results WHERE subscription_uid = $1 ORDER BY 1`;
    return (await dataSource.query<{ offset: number }[]>(sql, [uid])).map(({ offset }) => offset);
  };
  return { uid, at, store, kind, save, write, shown, offsets, sweep: new ResultStore(dataSource) };
}

describe('stored results', () => {
  it('follow the newest ack, also that of a dead letter from before a seek', async () => {
    const { write, shown } = await setUp();
    await write({}, { json: '2', topicId: `${TOPIC_ID}#seek1` });
    expect(await shown()).toBe('2');
    await write({ json: undefined });
    expect(await shown()).toBeNull();
  });

  it('do not fail their checkpoint if the name of the tenant is very long', async () => {
    const { write, shown } = await setUp();
    await write({ tenant: randomBytes(3_000).toString('base64') });
    expect(await shown()).toBe('1');
  });

  it('cannot be overwritten by a former owner', async () => {
    const { write, shown, store, at } = await setUp();
    await write({});
    await acquireOne(store, at);
    await write({ json: '2' });
    expect(await shown()).toBe('1');
  });

  it('go when they expire, or when the log loses their offsets', async () => {
    const { write, save, shown, offsets, sweep } = await setUp();
    await write({ seconds: 0 }, { offset: 1 }, { offset: 2 });
    expect(await shown()).toBeUndefined();
    await save({ retire: { fromOffset: 2, as: 'lost' } });
    await sweep.removeEnded();
    expect(await offsets()).toEqual([1]);
  });

  it('go with their queue, however many they are', async () => {
    const { write, offsets, sweep, kind, uid } = await setUp();
    await write(...Array.from({ length: 2_100 }, (_, offset) => ({ offset })));
    await kind.forget(uid);
    await sweep.removeEnded();
    await write({});
    expect(await offsets()).toEqual([]);
  });

  it('make room by age, and only among those of one tenant', async () => {
    const { write, offsets, sweep, uid } = await setUp();
    for (const [offset, tenant] of [null, 'b', 'a', 'a', 'a'].entries())
      await write({ offset, tenant });
    expect(await sweep.usage()).toContainEqual({ tenant: 'a', queueUid: null, bytes: 753 });
    expect(await sweep.trim({ tenant: 'a', queueUid: null }, 600)).toBe(1);
    expect(await offsets()).toEqual([0, 1, 3, 4]);
    await sweep.trim({ tenant: null, queueUid: uid }, 0);
    expect(await offsets()).toEqual([1, 3, 4]);
  });
});
