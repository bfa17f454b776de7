import type { MigrationInterface, QueryRunner } from 'typeorm';

/** An incident is about a subscription or a key. */
export class NameIncidentSubjects1798243320001 implements MigrationInterface {
  readonly name = 'NameIncidentSubjects1798243320001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE incidents RENAME subscription_uid TO subject_uid`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE incidents RENAME subject_uid TO subscription_uid`);
  }
}
