import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The progress of a tenant's deletion, with a row for each module (ADR 184). */
export class AddTenantDeletions1798243440001 implements MigrationInterface {
  readonly name = 'AddTenantDeletions1798243440001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE tenant_deletions (
        tenant_uid uuid NOT NULL REFERENCES tenants ON DELETE CASCADE,
        module text NOT NULL,
        actor jsonb NOT NULL,
        deleted integer NOT NULL DEFAULT 0,
        error text,
        created_at timestamptz NOT NULL,
        tried_at timestamptz NOT NULL DEFAULT now(),
        finished_at timestamptz,
        PRIMARY KEY (tenant_uid, module)
      );
      CREATE INDEX tenant_deletions_unfinished ON tenant_deletions (module, tried_at)
        WHERE finished_at IS NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE tenant_deletions`);
  }
}
