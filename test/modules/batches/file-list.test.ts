import { DataSource } from 'typeorm';

import { SnakeCaseColumns } from '#lib/database/entities.js';
import { newUid } from '#lib/entities/ids.js';
import { FileEntity } from '#modules/batches/persistence/batch.entity.js';
import { FileStore, LISTED_FILES } from '#modules/batches/persistence/file.store.js';
import { CreateBatches1798588800015 } from '#modules/batches/persistence/migrations/1798588800015-create-batches.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';

describe("the list of a subscription's files", () => {
  let database: TestDatabase;
  let dataSource: DataSource;

  beforeAll(async () => {
    database = await freshDatabase();
    const schema = { migrations: [CreateBatches1798588800015], migrationsRun: true };
    dataSource = await new DataSource({
      type: 'postgres',
      url: database.url,
      entities: [FileEntity],
      namingStrategy: new SnakeCaseColumns(),
      ...schema,
    }).initialize();
  });
  afterAll(async () => {
    await dataSource.destroy();
    await database.drop();
  });

  /** A subscription that has written so many files. A failover has come after the third. */
  async function subscription(files: number): Promise<string> {
    const uid = newUid();
    await dataSource.query(`INSERT INTO subscriptions VALUES ($1, $2)`, [uid, files]);
    await dataSource.query(
      `INSERT INTO files
       SELECT $1, CASE WHEN n > 3 THEN n + 1e12 ELSE n END, 'file:' || n, 0, n, n + 1, 1, 1, now()
       FROM generate_series(1, $2::int) AS n`,
      [uid, files],
    );
    return uid;
  }

  it('loses only the oldest files beyond its limit in a sweep', async () => {
    const [full, over] = [await subscription(LISTED_FILES), await subscription(LISTED_FILES + 2)];
    const store = new FileStore(dataSource);
    await store.sweep();
    const urlsOf = async (subscriptionUid: string) =>
      (await store.page({ subscriptionUid, limit: 3, after: null })).files.map(({ url }) => url);
    expect(await urlsOf(full)).toEqual(['file:1', 'file:2', 'file:3']);
    expect(await urlsOf(over)).toEqual(['file:3', 'file:4', 'file:5']);
  });
});
