import { randomUUID } from 'node:crypto';

import { FailureRateStore } from '#engine/persistence/failure-rate.store.js';
import { laneTables } from '#engine/persistence/lane-tables.js';
import { noAttempts, withAttempts } from '#kits/subscriptions/domain/failure-rate.js';
import { forget } from '#kits/subscriptions/persistence/deleted-subscriptions.js';
import { openDeliverySchema, type DeliverySchema } from './delivery-schema.js';

let schema: DeliverySchema;
let store: FailureRateStore;

beforeAll(async () => {
  schema = await openDeliverySchema();
  store = new FailureRateStore(schema.dataSource);
});
afterAll(() => schema.close());

function fail(uid: string): Promise<void> {
  const at = Date.now();
  const lastFailure = { at, error: { code: 'QUEUES.REJECTED' } };
  const news = { ...noAttempts(), failed: 1, failedFirst: 1, lastFailure };
  return store.change([uid], (_, stored) => withAttempts(stored, news, at, Infinity));
}

describe('a rate of failures', () => {
  it('has the attempts of all processes, and wakes a quiet subscription if it may alarm', async () => {
    const [many, one] = [randomUUID(), randomUUID()];
    await Promise.all([one, ...Array<string>(8).fill(many)].map(fail));
    expect((await store.find([many])).get(many)).toMatchObject({ failed: 8 });
    expect(await schema.dataSource.query(laneTables.floors!.busy)).toEqual([
      { subscription_uid: many },
    ]);
  });

  it('ends with a good round, and for ever with its subscription', async () => {
    const uids = [randomUUID(), randomUUID()] as const;
    await Promise.all(uids.map(fail));
    await store.change([uids[0]], () => undefined);
    await schema.dataSource.transaction((manager) => forget(manager, laneTables, uids[1]));
    await fail(uids[1]);
    expect((await store.find(uids)).size).toBe(0);
  });
});
