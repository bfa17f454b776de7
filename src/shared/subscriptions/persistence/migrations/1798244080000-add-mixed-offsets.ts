import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The smallest range that contains `PassedOffsets.mixed` of all seeks. */
export class AddMixedOffsets1798244080000 implements MigrationInterface {
  readonly name = 'AddMixedOffsets1798244080000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE offset_history ADD mixed int8range NOT NULL DEFAULT 'empty'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE offset_history DROP mixed`);
  }
}
