import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Without these, the deletion of a tenant would read a day's events and keys of all tenants. */
export class IndexTenants1798243440003 implements MigrationInterface {
  readonly name = 'IndexTenants1798243440003';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX scheduled_events_of_tenant ON scheduled_events (tenant) WHERE tenant <> '';
      CREATE INDEX idempotency_keys_of_tenant ON idempotency_keys ((answer -> 0 ->> 'tenant'))
        WHERE answer -> 0 ->> 'tenant' IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP INDEX scheduled_events_of_tenant, idempotency_keys_of_tenant`);
  }
}
