import { randomUUID } from 'node:crypto';
import type { DataSource } from 'typeorm';

import { laneTables } from '#engine/persistence/lane-tables.js';
import { MemberStore } from '#engine/persistence/member.store.js';
import { KindStore } from '#kits/subscriptions/persistence/kind.store.js';
import { openDeliverySchema, type DeliverySchema } from './delivery-schema.js';

let schema: DeliverySchema;
beforeAll(async () => {
  schema = await openDeliverySchema();
});
afterAll(() => schema.close());

const uid = randomUUID();

it.each<[string, (source: DataSource) => Promise<unknown>]>([
  ['progress', (source) => new MemberStore(source).progress({ uid, topic: 'orders' }, [0])],
  ['backlogs', (source) => new KindStore(source, laneTables).backlogs([uid])],
])('a connection plans the statement "%s" only once', async (name, read) => {
  const plans = await schema.dataSource.transaction(async (manager) => {
    for (let call = 0; call < 3; call += 1) await read(manager as unknown as DataSource);
    return manager.query(
      `SELECT generic_plans::int, custom_plans::int FROM pg_prepared_statements WHERE name LIKE $1`,
      [`%/${name}`],
    );
  });
  expect(plans).toEqual([{ generic_plans: 3, custom_plans: 0 }]);
});
