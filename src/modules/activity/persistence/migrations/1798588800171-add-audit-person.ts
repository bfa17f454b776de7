import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The audit log can select what one person has done. */
export class AddAuditPerson1798588800171 implements MigrationInterface {
  readonly name = 'AddAuditPerson1798588800171';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE audit_entries ADD person text`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE audit_entries DROP person`);
  }
}
