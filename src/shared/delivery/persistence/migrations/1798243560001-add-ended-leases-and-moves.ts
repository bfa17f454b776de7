import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A queue's row names the lease that may still be extended, and why its dead letter was not moved. */
export class AddEndedLeasesAndMoves1798243560001 implements MigrationInterface {
  readonly name = 'AddEndedLeasesAndMoves1798243560001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records ADD ended_lease json, ADD move_error json`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE pending_records DROP ended_lease, DROP move_error`);
  }
}
