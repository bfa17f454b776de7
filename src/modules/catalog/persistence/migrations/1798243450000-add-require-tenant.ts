import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic can refuse whatever has no tenant. */
export class AddRequireTenant1798243450000 implements MigrationInterface {
  readonly name = 'AddRequireTenant1798243450000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics ADD require_tenant boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP require_tenant`);
  }
}
