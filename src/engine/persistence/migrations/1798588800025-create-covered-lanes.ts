import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Each session of a newer build sets `DATA_FORMAT`. */
const IS_OLDER = `coalesce(current_setting('millrace.data_format', true), '') = ''`;

/**
 * Lanes at their floor share one row for each subscription and topic
 * (docs/design/engine.md#lanes-that-sleep). The owners of the partitions move the existing rows
 * there, in steps.
 */
export class CreateCoveredLanes1798588800025 implements MigrationInterface {
  readonly name = 'CreateCoveredLanes1798588800025';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      CREATE TABLE covered_lanes (
        subscription_uid uuid NOT NULL,
        topic text NOT NULL,
        -- For each covered partition, the number of the filter that its owners have applied.
        filter_revisions jsonb NOT NULL,
        updated_at timestamptz NOT NULL DEFAULT clock_timestamp(),
        PRIMARY KEY (subscription_uid, topic)
      ) WITH (fillfactor = 80);
      CREATE INDEX covered_lanes_by_topic ON covered_lanes (topic, subscription_uid);
      CREATE INDEX early_ends_by_partition ON early_ends (topic_id, partition, block);

      -- 0.1.0 takes a covered lane to be at its start. It would deliver everything again, report
      -- the expired events as a gap, and delete the floor as unused.
      CREATE FUNCTION refuse_if_covered() RETURNS trigger
      LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
      DECLARE r record := coalesce(NEW, OLD);
      BEGIN
        IF EXISTS (
          SELECT FROM covered_lanes WHERE topic = r.topic AND filter_revisions ? r.partition::text)
        THEN RAISE 'Partition %/% needs Millrace 0.2.0 or newer.', r.topic, r.partition;
        END IF;
        RETURN r;
      END $$;
      CREATE TRIGGER refuse_older_build BEFORE UPDATE OF owner_epoch OR DELETE ON partition_floors
        FOR EACH ROW WHEN (${IS_OLDER}) EXECUTE FUNCTION refuse_if_covered();
      CREATE TRIGGER refuse_older_build BEFORE INSERT ON gaps
        FOR EACH ROW WHEN (${IS_OLDER}) EXECUTE FUNCTION refuse_if_covered()`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      INSERT INTO lanes (subscription_uid, topic, partition, filter_revision, seek, put_at)
      SELECT subscription_uid, topic, key::int, value::int, 0, 0
      FROM covered_lanes, jsonb_each(filter_revisions) ON CONFLICT DO NOTHING;
      DROP FUNCTION refuse_if_covered CASCADE;
      DROP INDEX early_ends_by_partition;
      DROP TABLE covered_lanes`);
  }
}
