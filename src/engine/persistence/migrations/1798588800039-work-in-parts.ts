import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Lets restarts, lists and operations pass by millions of retries and dead letters. */
export class WorkInParts1798588800039 implements MigrationInterface {
  readonly name = 'WorkInParts1798588800039';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP INDEX pending_records_in_pages, pending_records_to_take, pending_records_not_delayed;
      UPDATE pending_records SET due = NULL WHERE state = 'redrive' AND NOT taken;
      CREATE INDEX pending_records_in_pages ON pending_records (topic, partition, subscription_uid)
        WHERE state IN ('retry', 'redrive', 'parked', 'done') AND (taken OR due IS NULL);
      CREATE INDEX pending_records_to_take
        ON pending_records (topic, partition, subscription_uid, (due IS NULL), "offset")
        WHERE state = 'redrive' AND NOT taken;
      CREATE INDEX pending_records_by_state
        ON pending_records (subscription_uid, state, partition, "offset") INCLUDE (topic, key_slot);
      CREATE INDEX pending_records_by_message
        ON pending_records (split_part(split_part(summary::text, '"messageId":"', 2), '"', 1) COLLATE "C",
          subscription_uid) WHERE state = 'delayed';

      -- See operation-parts.ts. A dry run's letters become its only part.
      ALTER TABLE redrive_counts RENAME TO operation_parts;
      ALTER TABLE operation_parts RENAME dead_ats TO versions;
      ALTER TABLE operation_parts ADD number int NOT NULL DEFAULT 0,
        ADD state text NOT NULL DEFAULT 'counted', DROP CONSTRAINT redrive_counts_pkey,
        ADD PRIMARY KEY (subscription_uid, operation_id, number)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DELETE FROM operation_parts;
      ALTER TABLE operation_parts RENAME versions TO dead_ats;
      ALTER TABLE operation_parts RENAME TO redrive_counts;
      ALTER TABLE redrive_counts DROP number, DROP state,
        ADD PRIMARY KEY (subscription_uid, operation_id);
      DROP INDEX pending_records_in_pages, pending_records_to_take, pending_records_by_state,
        pending_records_by_message;
      CREATE INDEX pending_records_in_pages ON pending_records (topic, partition, subscription_uid)
        WHERE state <> 'delayed';
      CREATE INDEX pending_records_to_take ON pending_records (topic, partition)
        WHERE state = 'redrive' AND NOT taken;
      CREATE INDEX pending_records_not_delayed
        ON pending_records (subscription_uid) WHERE state <> 'delayed'`);
  }
}
