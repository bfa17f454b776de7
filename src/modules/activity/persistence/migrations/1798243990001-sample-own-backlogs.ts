import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The counters hold undelivered events. Earlier samples were offsets, which no tenant may see. */
export class SampleOwnBacklogs1798243990001 implements MigrationInterface {
  readonly name = 'SampleOwnBacklogs1798243990001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`DELETE FROM lag_samples`);
    await runner.query(`ALTER TABLE counters RENAME lag TO backlog`);
    await runner.query(`UPDATE counters SET backlog = 0 WHERE backlog > 0`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DELETE FROM lag_samples`);
    await runner.query(`ALTER TABLE counters RENAME backlog TO lag`);
  }
}
