import type { MigrationInterface, QueryRunner } from 'typeorm';

/** When a subscription last met an event that its transform could not shape. */
export class AddUnshaped1798244160000 implements MigrationInterface {
  readonly name = 'AddUnshaped1798244160000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE undecodable ADD unshaped_at timestamptz`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE undecodable DROP unshaped_at`);
  }
}
