import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Topics that enforce schemas continue to reject types without one. */
export class AddSchemaSettings1798600000000 implements MigrationInterface {
  readonly name = 'AddSchemaSettings1798600000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE topics
        ADD COLUMN check_schemas boolean NOT NULL DEFAULT false,
        ADD COLUMN require_schemas boolean NOT NULL DEFAULT false`);
    await runner.query(
      `UPDATE topics SET check_schemas = true, require_schemas = true WHERE enforce_schemas`,
    );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP COLUMN check_schemas, DROP COLUMN require_schemas`);
  }
}
