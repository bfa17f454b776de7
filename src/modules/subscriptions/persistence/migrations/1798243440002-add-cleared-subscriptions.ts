import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Subscriptions of deleted tenants, until their delivery kind has confirmed that its rows are gone. */
export class AddClearedSubscriptions1798243440002 implements MigrationInterface {
  readonly name = 'AddClearedSubscriptions1798243440002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE cleared_subscriptions (
        tenant_uid uuid NOT NULL,
        uid uuid NOT NULL,
        kind text NOT NULL,
        PRIMARY KEY (tenant_uid, uid)
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE cleared_subscriptions`);
  }
}
