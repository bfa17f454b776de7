import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic can have its records decoded. */
export class AddDecode1798243530000 implements MigrationInterface {
  readonly name = 'AddDecode1798243530000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics ADD decode text NOT NULL DEFAULT 'none'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP decode`);
  }
}
