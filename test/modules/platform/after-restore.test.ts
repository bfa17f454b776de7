import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DataSource } from 'typeorm';
import { deliveryMigrations } from '#engine/persistence/delivery-migrations.js';
import { CreateTransport1798588800001 } from '#kafka/transport/persistence/migrations/1798588800001-create-transport.js';
import { raiseEpochs } from '#engine/persistence/floors.js';
import { kitEntities } from '#kits/subscriptions/persistence/kit.entity.js';
import { CreateSubscriptions1798588800003 } from '#kits/subscriptions/persistence/migrations/1798588800003-create-subscriptions.js';
import { dataSourceOptions } from '#lib/database/data-source-options.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import { completeRestore, RESTORED } from '#platform/backup/after-restore.js';
import { createScratchDatabase, type ScratchDatabase } from '../database/scratch-database.js';
import { keptLog } from './scratch-directory.js';

let database: ScratchDatabase;
let dataSource: DataSource;
let dataDir: string;

beforeAll(async () => {
  database = await createScratchDatabase();
  const schema = {
    module: 'queues',
    entities: kitEntities,
    migrations: [
      CreateTransport1798588800001,
      ...deliveryMigrations,
      CreateSubscriptions1798588800003,
    ],
  };
  await migrateSchema(database.url, schema);
  dataSource = new DataSource(dataSourceOptions(database.url, schema, () => undefined));
  await dataSource.initialize();
  dataDir = await mkdtemp(join(tmpdir(), 'millrace-restored-'));
});
afterAll(async () => {
  await dataSource.destroy();
  await Promise.all([database.drop(), rm(dataDir, { recursive: true })]);
});

async function claim(partition: number): Promise<number> {
  const [claimed] = await raiseEpochs(dataSource.manager, [{ topic: 'jobs', partition }]);
  return claimed!.ownerEpoch;
}

describe('the first start after a restore', () => {
  it('repeats no epoch, also of a partition that had no owner before the backup', async () => {
    expect(await claim(0)).toBe(1);

    await writeFile(join(dataDir, RESTORED), '');
    await completeRestore(dataDir, database.url, keptLog());
    const secondsOfAMonth = 30 * 86_400;
    expect(await claim(0)).toBeGreaterThan(secondsOfAMonth);
    expect(await claim(1)).toBeGreaterThan(secondsOfAMonth);
  });
});
