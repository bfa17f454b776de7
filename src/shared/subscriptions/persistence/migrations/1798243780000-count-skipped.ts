import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The records that a filter has skipped because they could not be decoded. */
export class CountSkipped1798243780000 implements MigrationInterface {
  readonly name = 'CountSkipped1798243780000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      `ALTER TABLE undecodable ADD skipped bigint NOT NULL DEFAULT 0, ADD skipped_at timestamptz`,
    );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE undecodable DROP skipped, DROP skipped_at`);
  }
}
