import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The next owner of a queue must know when a message was first delivered. */
export class TimeFirstDeliveries1798243560000 implements MigrationInterface {
  readonly name = 'TimeFirstDeliveries1798243560000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records ADD COLUMN first_delivered_at timestamptz`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records DROP COLUMN first_delivered_at`);
  }
}
