import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The owners of a webhook share its `maxInFlight` (ADR 252). */
export class CreateRequestPlaces1798588800027 implements MigrationInterface {
  readonly name = 'CreateRequestPlaces1798588800027';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      -- See slot.store.ts. Unlogged, so that no attempt waits for a disk or a replica.
      CREATE UNLOGGED TABLE request_places (
        subscription_uid uuid PRIMARY KEY,
        granted int NOT NULL,
        holders jsonb NOT NULL
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('DROP TABLE request_places');
  }
}
