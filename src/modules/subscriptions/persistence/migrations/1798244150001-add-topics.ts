import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A webhook can have several topics. The columns are null for a subscription with `topic`. */
export class AddTopics1798244150001 implements MigrationInterface {
  readonly name = 'AddTopics1798244150001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      `ALTER TABLE subscriptions ADD topics jsonb, ADD follows_portal boolean, ADD deleted_topics text[]`,
    );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(
      `ALTER TABLE subscriptions DROP topics, DROP follows_portal, DROP deleted_topics`,
    );
  }
}
