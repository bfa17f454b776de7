import type { MigrationInterface, QueryRunner } from 'typeorm';

/** An event that was scheduled with `replace` has another id in its topic (ADR 240). */
export class AddEventId1798244040000 implements MigrationInterface {
  readonly name = 'AddEventId1798244040000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE scheduled_events ADD event_id text`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`ALTER TABLE scheduled_events DROP event_id`);
  }
}
