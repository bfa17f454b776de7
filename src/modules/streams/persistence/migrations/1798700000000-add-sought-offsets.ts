import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * Where the newest seek has put a position. Readers have committed the events from there on. The
 * offsets of earlier seeks are unknown, so the present positions stand in for them.
 */
export class AddSoughtOffsets1798700000000 implements MigrationInterface {
  readonly name = 'AddSoughtOffsets1798700000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE positions ADD COLUMN sought_offset bigint`);
    await runner.query(`
      UPDATE positions p SET sought_offset = p.next_offset FROM leases l
      WHERE l.subscription_uid = p.subscription_uid AND l.partition = p.partition
        AND l.sought_epoch IS NOT NULL`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE positions DROP COLUMN sought_offset`);
  }
}
