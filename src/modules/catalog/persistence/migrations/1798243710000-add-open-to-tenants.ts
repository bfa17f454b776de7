import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic can be open to tenants' keys. Existing topics are closed. */
export class AddOpenToTenants1798243710000 implements MigrationInterface {
  readonly name = 'AddOpenToTenants1798243710000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics ADD open_to_tenants boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP open_to_tenants`);
  }
}
