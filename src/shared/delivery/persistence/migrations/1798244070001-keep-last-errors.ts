import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The `value` of a result can be the last error of a dead letter that has moved to a topic. */
export class KeepLastErrors1798244070001 implements MigrationInterface {
  readonly name = 'KeepLastErrors1798244070001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE results ADD COLUMN failed boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DELETE FROM results WHERE failed`);
    await runner.query(`ALTER TABLE results DROP COLUMN failed`);
  }
}
