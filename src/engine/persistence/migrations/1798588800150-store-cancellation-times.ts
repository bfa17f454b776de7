import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A job that is cancelled while it waits has no attempt that could say when it ended. */
export class StoreCancellationTimes1798588800150 implements MigrationInterface {
  readonly name = 'StoreCancellationTimes1798588800150';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE early_ends ADD cancelled_ms jsonb NOT NULL DEFAULT '{}'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE early_ends DROP cancelled_ms`);
  }
}
