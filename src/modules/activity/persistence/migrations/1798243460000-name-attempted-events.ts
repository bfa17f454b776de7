import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The types and ids of a pack's events (docs/design/activity.md). Older rows have none. */
export class NameAttemptedEvents1798243460000 implements MigrationInterface {
  readonly name = 'NameAttemptedEvents1798243460000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      -- JSON in text, like facts. Ids are mostly random, so compression would only cost time.
      ALTER TABLE attempts ADD COLUMN names text;
      ALTER TABLE attempts ALTER COLUMN names SET STORAGE EXTERNAL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE attempts DROP COLUMN names`);
  }
}
