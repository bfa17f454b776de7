import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The portal links that nobody has used yet (ADR 190). */
export class AddPortalLinks1798243500000 implements MigrationInterface {
  readonly name = 'AddPortalLinks1798243500000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE portal_links (
        uid uuid PRIMARY KEY,
        tenant_uid uuid NOT NULL REFERENCES tenants ON DELETE CASCADE,
        read_only boolean NOT NULL,
        branding jsonb NOT NULL,
        expires_at timestamptz NOT NULL
      );
      CREATE INDEX portal_links_expiry ON portal_links (expires_at)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE portal_links`);
  }
}
