import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Adds a table for the ranges that a row of `offset_history` has no room for. */
export class PageOffsetHistory1798588800097 implements MigrationInterface {
  readonly name = 'PageOffsetHistory1798588800097';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE offset_history_pages (
        subscription_uid uuid NOT NULL,
        topic_id text NOT NULL,
        partition int NOT NULL,
        -- The column of offset_history that the page continues.
        name text NOT NULL,
        -- No offset lies outside these bounds. Pages can overlap.
        from_offset bigint NOT NULL,
        to_offset bigint NOT NULL,
        offsets int8multirange NOT NULL,
        PRIMARY KEY (topic_id, partition, subscription_uid, name, to_offset, from_offset)
      );
      CREATE INDEX offset_history_pages_by_subscription ON offset_history_pages (subscription_uid)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`DROP TABLE offset_history_pages`);
  }
}
