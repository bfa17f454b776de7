import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The check of health finds the few lanes that do not follow their floor. */
export class IndexLanesBehind1798588800024 implements MigrationInterface {
  readonly name = 'IndexLanesBehind1798588800024';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE INDEX lanes_behind ON lanes (subscription_uid)
      WHERE from_offset IS NOT NULL OR floods_from IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP INDEX lanes_behind`);
  }
}
