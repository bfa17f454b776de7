import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Older jobs keep only their topic's name. They are deleted 30 days after their end. */
export class BindJobsToTopics1798243750002 implements MigrationInterface {
  readonly name = 'BindJobsToTopics1798243750002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE jobs ADD topic_uid uuid`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE jobs DROP topic_uid`);
  }
}
