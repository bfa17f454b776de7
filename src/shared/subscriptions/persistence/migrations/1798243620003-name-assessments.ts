import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The column holds the result of `assessHealth`. */
export class NameAssessments1798243620003 implements MigrationInterface {
  readonly name = 'NameAssessments1798243620003';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE health RENAME judgement TO assessment`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE health RENAME assessment TO judgement`);
  }
}
