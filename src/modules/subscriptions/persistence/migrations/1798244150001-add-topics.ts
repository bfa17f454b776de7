import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A webhook can have several topics. Both columns are null for a subscription with `topic`. */
export class AddTopics1798244150001 implements MigrationInterface {
  readonly name = 'AddTopics1798244150001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE subscriptions ADD topics jsonb, ADD follows_portal boolean`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE subscriptions DROP topics, DROP follows_portal`);
  }
}
