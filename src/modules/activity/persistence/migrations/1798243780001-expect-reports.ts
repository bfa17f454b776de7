import type { MigrationInterface, QueryRunner } from 'typeorm';

/** When the next report of a process is due. Null: it has reported all its attempts. */
export class ExpectReports1798243780001 implements MigrationInterface {
  readonly name = 'ExpectReports1798243780001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE reporters ADD next_by timestamptz`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE reporters DROP next_by`);
  }
}
