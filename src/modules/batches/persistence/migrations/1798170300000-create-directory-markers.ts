import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The marker file of each directory that a subscription or job has written to. */
export class CreateDirectoryMarkers1798170300000 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE directory_markers (
        owner_uid uuid NOT NULL,
        url text NOT NULL,
        name text NOT NULL,
        PRIMARY KEY (owner_uid, url)
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE directory_markers`);
  }
}
