import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A queue can keep the results that its workers send with their acks. */
export class AddResults1798244050000 implements MigrationInterface {
  readonly name = 'AddResults1798244050000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE results (
        subscription_uid uuid NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        "offset" bigint NOT NULL,
        tenant text,
        value text,
        error text,
        stored_at timestamptz NOT NULL DEFAULT now(),
        expires_at timestamptz NOT NULL,
        PRIMARY KEY (subscription_uid, topic_id, partition, "offset"))`);
    await runner.query(`CREATE INDEX results_by_expiry ON results (expires_at)`);
    await runner.query(`CREATE INDEX results_by_tenant ON results (tenant, stored_at)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE results`);
  }
}
