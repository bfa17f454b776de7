import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A key can stand for a person, and names its creator. */
export class AddPeople1798588800170 implements MigrationInterface {
  readonly name = 'AddPeople1798588800170';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE keys ADD person jsonb, ADD created_by text`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE keys DROP person, DROP created_by`);
  }
}
