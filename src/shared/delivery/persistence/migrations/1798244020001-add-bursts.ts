import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The next owner must know since when a debounced key waits. Null: the row is not debounced. */
export class AddBursts1798244020001 implements MigrationInterface {
  readonly name = 'AddBursts1798244020001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records ADD COLUMN burst json`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records DROP COLUMN burst`);
  }
}
