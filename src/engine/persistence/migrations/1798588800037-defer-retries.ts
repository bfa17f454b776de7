import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Lets a pause and a new schedule apply to any number of `delayed` retries, without changing them. */
export class DeferRetries1798588800037 implements MigrationInterface {
  readonly name = 'DeferRetries1798588800037';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      -- The sum of the lane's pauses, and that sum when a retry was deferred.
      ALTER TABLE lanes ADD paused_ms float8 NOT NULL DEFAULT 0;
      ALTER TABLE pending_records ADD paused_ms float8;
      CREATE INDEX pending_records_by_attempts
        ON pending_records (subscription_uid, attempts, coalesce(waits_since, due))
        WHERE state = 'delayed' AND NOT blocked`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP INDEX pending_records_by_attempts;
      ALTER TABLE lanes DROP paused_ms;
      ALTER TABLE pending_records DROP paused_ms`);
  }
}
