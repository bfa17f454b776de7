import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A search finds tenants by the beginning of their id or name, and the few that are not active. */
export class IndexTenantNames1798588800036 implements MigrationInterface {
  readonly name = 'IndexTenantNames1798588800036';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX tenants_by_id_prefix ON tenants (lower(id COLLATE "default") text_pattern_ops);
      CREATE INDEX tenants_by_name_prefix ON tenants (lower(name) text_pattern_ops);
      CREATE INDEX tenants_not_active ON tenants (status, id) WHERE status <> 'active';
      ANALYZE tenants`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(
      `DROP INDEX tenants_by_id_prefix, tenants_by_name_prefix, tenants_not_active`,
    );
  }
}
