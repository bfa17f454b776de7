import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic remembers where it joined or left the portal. */
export class AddPortalBoundary1798244150000 implements MigrationInterface {
  readonly name = 'AddPortalBoundary1798244150000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics ADD portal_boundary jsonb`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP portal_boundary`);
  }
}
