import type { MigrationInterface, QueryRunner } from 'typeorm';

/** A schedule may have an interval. Its `cron` is then empty, so an older process leaves it alone. */
export class AddIntervals1798588800047 implements MigrationInterface {
  readonly name = 'AddIntervals1798588800047';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE schedules ADD every_seconds integer`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE schedules DROP every_seconds`);
  }
}
