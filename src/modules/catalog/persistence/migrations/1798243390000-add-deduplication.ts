import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A topic can drop repeated events. A new version makes the catalog publish its state again. */
export class AddDeduplication1798243390000 implements MigrationInterface {
  readonly name = 'AddDeduplication1798243390000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics ADD deduplication_seconds integer NOT NULL DEFAULT 0`);
    await runner.query(`UPDATE topics SET version = version + 1`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE topics DROP deduplication_seconds`);
  }
}
