import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Until when the breaker or a `Retry-After` has stopped all requests, as of the last failure. */
export class AddEndpointHolds1798244100001 implements MigrationInterface {
  readonly name = 'AddEndpointHolds1798244100001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE endpoints ADD COLUMN held_until timestamptz`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE endpoints DROP COLUMN held_until`);
  }
}
