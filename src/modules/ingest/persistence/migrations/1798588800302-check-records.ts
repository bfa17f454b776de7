import type { QueryRunner } from 'typeorm';

import type { Migration } from '#lib/database/data-source-options.js';

/** How far the records of each partition are checked against their schemas. */
export class CheckRecords1798588800302 implements Migration {
  readonly name = 'CheckRecords1798588800302';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE schema_checks (
        topic_uid uuid NOT NULL,
        topic_id text NOT NULL,
        partition integer NOT NULL,
        next_offset bigint NOT NULL,
        checked_at timestamptz NOT NULL DEFAULT now(),
        -- When a check has last left records out.
        skipped_at timestamptz,
        PRIMARY KEY (topic_uid, topic_id, partition)
      )`);
  }
}
