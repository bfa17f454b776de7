import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Metrics count a gap under its topic, and a subscription can have several. */
export class NameTopicsOfNewGaps1798244140001 implements MigrationInterface {
  readonly name = 'NameTopicsOfNewGaps1798244140001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE new_gaps ADD topic text`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE new_gaps DROP topic`);
  }
}
