import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The last delivery of each subscription, in Unix milliseconds. It outlives the counters. */
export class AddLastDeliveries1798243510000 implements MigrationInterface {
  readonly name = 'AddLastDeliveries1798243510000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE last_deliveries (subscription_uid uuid PRIMARY KEY, at bigint NOT NULL)
        WITH (fillfactor = 50)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE last_deliveries`);
  }
}
