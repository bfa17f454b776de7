import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Finds the file that contains an offset. */
export class IndexFileRanges1798700000000 implements MigrationInterface {
  readonly name = 'IndexFileRanges1798700000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX files_by_range ON files (subscription_uid, partition, to_offset, from_offset)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP INDEX files_by_range`);
  }
}
