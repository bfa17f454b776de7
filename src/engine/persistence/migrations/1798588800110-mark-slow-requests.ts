import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Marks a row whose request is in flight: since when, until which timeout, and after how many failures. */
export class MarkSlowRequests1798588800110 implements MigrationInterface {
  readonly name = 'MarkSlowRequests1798588800110';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records
      ADD sent_at timestamptz, ADD sent_until timestamptz, ADD sent_attempts int`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(
      'ALTER TABLE pending_records DROP sent_at, DROP sent_until, DROP sent_attempts',
    );
  }
}
