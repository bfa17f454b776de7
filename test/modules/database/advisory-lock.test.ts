import { DataSource } from 'typeorm';

import { lockKey, takeLock, tryLock } from '#lib/database/advisory-lock.js';
import { freshDatabase, type TestDatabase } from '../../support/fresh-database.js';

describe('an advisory lock', () => {
  let database: TestDatabase;
  let pool: DataSource;

  beforeAll(async () => {
    database = await freshDatabase();
    pool = await new DataSource({ type: 'postgres', url: database.url }).initialize();
  });
  afterAll(async () => {
    await pool.destroy();
    await database.drop();
  });

  it.each([
    [`hashtext('a'), 0`, lockKey.database('a')],
    [`hashtext('a'), hashtext(current_schema())`, lockKey.schema('a')],
    [`hashtext('a'), hashtext('it''s')`, lockKey.id('a', "it's")],
    [`hashtextextended('a', 0)`, lockKey.name('a')],
  ])('holds the key %s until its transaction ends', async (sql, key) => {
    await pool.transaction(async (manager) => {
      await takeLock(manager, key);
      expect(await tryLock(pool.manager, { sql })).toBe(false);
    });
    expect(await tryLock(pool.manager, key)).toBe(true);
  });
});
