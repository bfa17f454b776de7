import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Marks the gaps for which a queue has stored an outcome. */
export class MarkGaps1798588800053 implements MigrationInterface {
  readonly name = 'MarkGaps1798588800053';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE gaps ADD has_outcome boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE gaps DROP has_outcome`);
  }
}
