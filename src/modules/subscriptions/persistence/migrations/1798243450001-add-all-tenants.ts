import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A subscription can confirm that it gets the events of all tenants. */
export class AddAllTenants1798243450001 implements MigrationInterface {
  readonly name = 'AddAllTenants1798243450001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE subscriptions ADD all_tenants boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE subscriptions DROP all_tenants`);
  }
}
