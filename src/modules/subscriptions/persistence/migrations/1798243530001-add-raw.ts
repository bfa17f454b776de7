import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A subscription can ask for the bytes of records. */
export class AddRaw1798243530001 implements MigrationInterface {
  readonly name = 'AddRaw1798243530001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE subscriptions ADD raw boolean NOT NULL DEFAULT false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE subscriptions DROP raw`);
  }
}
