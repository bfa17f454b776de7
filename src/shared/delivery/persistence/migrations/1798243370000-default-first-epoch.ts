import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The epoch of a partition's first owner is the column's default, which a restore raises. */
export class DefaultFirstEpoch1798243370000 implements MigrationInterface {
  readonly name = 'DefaultFirstEpoch1798243370000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE partition_floors ALTER COLUMN owner_epoch SET DEFAULT 1`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE partition_floors ALTER COLUMN owner_epoch DROP DEFAULT`);
  }
}
