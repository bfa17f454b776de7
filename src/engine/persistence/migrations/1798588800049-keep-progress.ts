import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A message's progress outlasts its lease, so that the next delivery can continue the work. */
export class KeepProgress1798588800049 implements MigrationInterface {
  readonly name = 'KeepProgress1798588800049';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE pending_records ADD progress text');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE pending_records DROP progress');
  }
}
