import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Only the catalog knows the uids, so `ClearDeletedTopics` fills them in. */
export class BindToTopics1798243750000 implements MigrationInterface {
  readonly name = 'BindToTopics1798243750000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      ALTER TABLE schedules ADD topic_uid uuid;
      CREATE INDEX scheduled_events_of_topic ON scheduled_events (topic_uid)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(
      `DROP INDEX scheduled_events_of_topic; ALTER TABLE schedules DROP topic_uid`,
    );
  }
}
