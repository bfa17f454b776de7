import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The word "claim" belongs to batch jobs, and "receipt" to queues. */
export class NameReservations1798243620002 implements MigrationInterface {
  readonly name = 'NameReservations1798243620002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE claims RENAME TO reservations;
      ALTER TABLE receipts RENAME TO stored_offsets;
      ALTER TABLE claim_counts RENAME TO reservation_counts;
      ALTER TABLE reservation_counts RENAME claims TO reservations;
      ALTER INDEX claims_pkey RENAME TO reservations_pkey;
      ALTER INDEX claims_by_expiry RENAME TO reservations_by_expiry;
      ALTER INDEX receipts_pkey RENAME TO stored_offsets_pkey;
      ALTER INDEX receipts_by_expiry RENAME TO stored_offsets_by_expiry;
      ALTER INDEX claim_counts_pkey RENAME TO reservation_counts_pkey`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER INDEX reservation_counts_pkey RENAME TO claim_counts_pkey;
      ALTER INDEX stored_offsets_by_expiry RENAME TO receipts_by_expiry;
      ALTER INDEX stored_offsets_pkey RENAME TO receipts_pkey;
      ALTER INDEX reservations_by_expiry RENAME TO claims_by_expiry;
      ALTER INDEX reservations_pkey RENAME TO claims_pkey;
      ALTER TABLE reservation_counts RENAME reservations TO claims;
      ALTER TABLE reservation_counts RENAME TO claim_counts;
      ALTER TABLE stored_offsets RENAME TO receipts;
      ALTER TABLE reservations RENAME TO claims`);
  }
}
