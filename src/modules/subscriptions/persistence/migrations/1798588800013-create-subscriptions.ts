import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * Subscriptions, and topics that were deleted. Secrets and headers in `settings` are encrypted.
 * `health` is the last report of the delivery kind.
 */
export class CreateSubscriptions1798588800013 implements MigrationInterface {
  readonly name = 'CreateSubscriptions1798588800013';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE subscriptions (
        uid uuid PRIMARY KEY,
        id text NOT NULL UNIQUE,
        topic text NOT NULL,
        topic_uid uuid NOT NULL,
        kafka_topic_id text NOT NULL,
        kind text NOT NULL,
        tenant text,
        requested_start jsonb NOT NULL,
        start jsonb NOT NULL,
        filters jsonb NOT NULL,
        record_headers text[] NOT NULL,
        settings jsonb,
        status text NOT NULL,
        reason text,
        since timestamptz NOT NULL,
        health jsonb,
        created_at timestamptz NOT NULL,
        version int NOT NULL,
        start_epochs jsonb NOT NULL DEFAULT '{}',
        health_at timestamptz,
        name text,
        -- The options share one column, so a new one needs no migration.
        options jsonb NOT NULL DEFAULT '{}',
        -- These three are null for a subscription with a single topic.
        topics jsonb,
        follows_portal boolean,
        deleted_topics text[]
      );
      CREATE INDEX subscriptions_by_topic ON subscriptions (topic_uid);
      CREATE INDEX subscriptions_by_tenant ON subscriptions (tenant, id);

      CREATE TABLE deleted_topics (
        topic_uid uuid PRIMARY KEY,
        deleted_at timestamptz NOT NULL DEFAULT now()
      );

      -- Subscriptions of deleted tenants, until their delivery kind has removed its rows.
      CREATE TABLE cleared_subscriptions (
        tenant_uid uuid NOT NULL,
        uid uuid NOT NULL,
        kind text NOT NULL,
        PRIMARY KEY (tenant_uid, uid)
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE subscriptions, deleted_topics, cleared_subscriptions`);
  }
}
