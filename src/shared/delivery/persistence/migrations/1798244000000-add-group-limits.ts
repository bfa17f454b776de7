import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Stores the young leases of a lane, and the tenant of a pending record, as UTF-8. */
export class AddGroupLimits1798244000000 implements MigrationInterface {
  readonly name = 'AddGroupLimits1798244000000';

  async up(runner: QueryRunner): Promise<void> {
    // An order key contains its tenant. Rows without one have it only in their record.
    await runner.query(String.raw`
      ALTER TABLE lanes ADD COLUMN leases text;
      ALTER TABLE pending_records ADD COLUMN tenant bytea;

      UPDATE pending_records
      SET tenant = decode(substring(record_headers::text FROM '\["ce_tenant","([^"]+)"\]'), 'base64')
      WHERE order_key IS NULL AND record_headers IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE lanes DROP COLUMN leases;
      ALTER TABLE pending_records DROP COLUMN tenant`);
  }
}
