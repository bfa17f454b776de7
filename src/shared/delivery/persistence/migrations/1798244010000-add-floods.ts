import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * A lane's floods, and the lowest offset in them. `floods` is JSON in a text column, because keys
 * contain the character 0, which the JSON functions of Postgres reject.
 */
export class AddFloods1798244010000 implements MigrationInterface {
  readonly name = 'AddFloods1798244010000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE lanes ADD COLUMN floods text, ADD COLUMN floods_from bigint`);
  }

  async down(runner: QueryRunner): Promise<void> {
    // Such a lane reads its floods again. That repeats other events, but loses none.
    await runner.query(
      `UPDATE lanes SET from_offset = least(from_offset, floods_from), reason = 'full',
         settled_until = NULL, unsettled = NULL WHERE floods IS NOT NULL`,
    );
    await runner.query(`ALTER TABLE lanes DROP COLUMN floods, DROP COLUMN floods_from`);
  }
}
