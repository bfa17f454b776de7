import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Stores the waiting groups of each lane. `groups` is `json`, because a key may contain a NUL. */
export class AddLimitReports1798244030001 implements MigrationInterface {
  readonly name = 'AddLimitReports1798244030001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE limit_reports (
        subscription_uid uuid NOT NULL,
        partition int NOT NULL,
        limited int NOT NULL,
        groups json NOT NULL,
        offsets json NOT NULL,
        limited_at float8,
        only_limited_at float8,
        without_tenant_at float8,
        without_key_at float8,
        seen_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        PRIMARY KEY (subscription_uid, partition)
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE limit_reports`);
  }
}
