import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The last activity of registered tenants. It outlives the counters. */
export class AddTenantActivity1798243430001 implements MigrationInterface {
  readonly name = 'AddTenantActivity1798243430001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE tenant_activity (
        uid uuid PRIMARY KEY,
        published_at timestamptz,
        delivered_at timestamptz
      ) WITH (fillfactor = 50)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE tenant_activity`);
  }
}
