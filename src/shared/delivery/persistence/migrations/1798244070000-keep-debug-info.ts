import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A queue's dead letter keeps the worker's name and the stack of its last attempt. */
export class KeepDebugInfo1798244070000 implements MigrationInterface {
  readonly name = 'KeepDebugInfo1798244070000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records ADD COLUMN debug json`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records DROP COLUMN debug`);
  }
}
