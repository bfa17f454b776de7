import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Stores the message of the condition that a lane's events wait for. */
export class ReportConditions1798588800099 implements MigrationInterface {
  readonly name = 'ReportConditions1798588800099';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE limit_reports ADD held_by text');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE limit_reports DROP held_by');
  }
}
