import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A wait that began in the future shows that the clock has gone back. Delays have no such time. */
export class NoteStartsOfWaits1798588800070 implements MigrationInterface {
  readonly name = 'NoteStartsOfWaits1798588800070';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE pending_records ADD timed_at timestamptz;
      CREATE INDEX pending_records_by_timed_at ON pending_records (subscription_uid, timed_at)
        WHERE state = 'delayed' AND NOT blocked AND timed_at IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('ALTER TABLE pending_records DROP timed_at');
  }
}
