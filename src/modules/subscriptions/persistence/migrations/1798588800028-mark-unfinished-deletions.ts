import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A deleted topic leaves its subscriptions in several transactions. */
export class MarkUnfinishedDeletions1798588800028 implements MigrationInterface {
  readonly name = 'MarkUnfinishedDeletions1798588800028';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE deleted_topics ADD is_finished boolean NOT NULL DEFAULT true`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE deleted_topics DROP is_finished`);
  }
}
