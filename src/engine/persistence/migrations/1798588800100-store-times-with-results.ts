import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A result also has its job's attempts, and its start and end in Unix milliseconds. */
export class StoreTimesWithResults1798588800100 implements MigrationInterface {
  readonly name = 'StoreTimesWithResults1798588800100';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      'ALTER TABLE results ADD attempts int, ADD started_ms bigint, ADD finished_ms bigint',
    );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE results DROP attempts, DROP started_ms, DROP finished_ms');
  }
}
