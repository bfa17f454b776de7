import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The subscriptions that wait for the schema registry, and those that got undecodable records. */
export class AddDecoding1798243540000 implements MigrationInterface {
  readonly name = 'AddDecoding1798243540000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      -- One process may reach the registry while another does not.
      CREATE TABLE registry_waits (
        subscription_uid uuid NOT NULL,
        process uuid NOT NULL,
        since timestamptz NOT NULL,
        seen_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        PRIMARY KEY (subscription_uid, process)
      );

      CREATE TABLE undecodable (
        subscription_uid uuid PRIMARY KEY,
        events bigint NOT NULL,
        last_at timestamptz NOT NULL DEFAULT clock_timestamp()
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE undecodable, registry_waits`);
  }
}
