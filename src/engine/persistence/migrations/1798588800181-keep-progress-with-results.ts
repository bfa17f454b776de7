import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A completed job keeps its last progress for as long as its result. */
export class KeepProgressWithResults1798588800181 implements MigrationInterface {
  readonly name = 'KeepProgressWithResults1798588800181';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE results ADD progress text');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE results DROP progress');
  }
}
