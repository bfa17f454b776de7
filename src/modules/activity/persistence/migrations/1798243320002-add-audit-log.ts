import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * The audit log (docs/design/activity.md). Columns repeat what queries need of `entry`. No tenant
 * is ''.
 */
export class AddAuditLog1798243320002 implements MigrationInterface {
  readonly name = 'AddAuditLog1798243320002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE audit_entries (
        at timestamptz NOT NULL,
        id uuid NOT NULL,
        action text NOT NULL,
        key_uid text NOT NULL,
        key_id text NOT NULL,
        key_tenant text NOT NULL,
        subject_type text NOT NULL,
        subject_id text NOT NULL,
        topic text,
        tenant text NOT NULL,
        entry json NOT NULL,
        PRIMARY KEY (at, id)
      );
      CREATE INDEX audit_by_tenant ON audit_entries (tenant, at, id);
      CREATE INDEX audit_by_subject ON audit_entries (subject_id, at, id);
      CREATE INDEX audit_by_share ON audit_entries (key_uid, action, tenant, at, id)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE audit_entries`);
  }
}
