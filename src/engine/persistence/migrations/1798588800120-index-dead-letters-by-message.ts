import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Callers name a dead letter by its message id (ADR 314). */
export class IndexDeadLettersByMessage1798588800120 implements MigrationInterface {
  readonly name = 'IndexDeadLettersByMessage1798588800120';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX pending_records_dead_by_message
        ON pending_records (split_part(split_part(summary::text, '"messageId":"', 2), '"', 1) COLLATE "C",
          subscription_uid) WHERE state = 'dead'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP INDEX pending_records_dead_by_message`);
  }
}
