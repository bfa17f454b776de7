import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Says where scheduled events were stored. A round has a row for each block of 256 `seq`. */
export class CreatePublishedRounds1798588800043 implements MigrationInterface {
  readonly name = 'CreatePublishedRounds1798588800043';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE published_rounds (
        at timestamptz NOT NULL DEFAULT now(),
        seqs bigint[] NOT NULL,
        partitions integer[] NOT NULL,
        offsets bigint[] NOT NULL
      );
      CREATE INDEX published_rounds_by_block ON published_rounds ((seqs[1] / 256), at);
      CREATE INDEX published_rounds_by_time ON published_rounds (at)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE published_rounds`);
  }
}
