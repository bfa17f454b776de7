import type { MigrationInterface, QueryRunner } from 'typeorm';

/** An event type has a description and examples, and needs no schema. */
export class DocumentEventTypes1798243490000 implements MigrationInterface {
  readonly name = 'DocumentEventTypes1798243490000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE schema_subjects
        ALTER schema DROP NOT NULL,
        ADD description text NOT NULL DEFAULT '',
        ADD examples json NOT NULL DEFAULT '[]',
        ADD deprecated boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DELETE FROM schema_subjects WHERE schema IS NULL;
      ALTER TABLE schema_subjects
        ALTER schema SET NOT NULL, DROP description, DROP examples, DROP deprecated`);
  }
}
