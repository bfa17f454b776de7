import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic can be open to the portal. */
export class AddPortal1798243500001 implements MigrationInterface {
  readonly name = 'AddPortal1798243500001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics ADD portal boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP portal`);
  }
}
