import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A list finds a few retries among a million delayed messages. Webhooks have no such list. */
export class IndexMessageLists1798588800046 implements MigrationInterface {
  readonly name = 'IndexMessageLists1798588800046';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX pending_records_listed ON pending_records
        (subscription_uid, partition, (attempts > 0 OR error IS NOT NULL), "offset", due)
        WHERE state = 'delayed'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP INDEX pending_records_listed`);
  }
}
