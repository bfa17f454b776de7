import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The table that `early-ends.ts` describes. */
export class AddEarlyEnds1798244020000 implements MigrationInterface {
  readonly name = 'AddEarlyEnds1798244020000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE early_ends (
        subscription_uid uuid NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        block bigint NOT NULL,
        seek bigint NOT NULL,
        causes jsonb NOT NULL,
        PRIMARY KEY (subscription_uid, topic_id, partition, block, seek)
      ) WITH (fillfactor = 85)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE early_ends`);
  }
}
