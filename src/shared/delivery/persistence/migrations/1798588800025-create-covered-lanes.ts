import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * Lanes at their floor share one row for each subscription and topic (ADR 265). The owners of the
 * partitions move the existing rows there, in steps.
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

      -- 0.1.0 would deliver a covered lane again from its start, or delete its floor as unused.
      CREATE FUNCTION keep_covering_floor() RETURNS trigger
      LANGUAGE plpgsql SET search_path FROM CURRENT AS $$ BEGIN
        IF EXISTS (
          SELECT FROM covered_lanes WHERE topic = OLD.topic AND filter_revisions ? OLD.partition::text)
        THEN RAISE 'Partition %/% needs Millrace 0.2.0 or newer.', OLD.topic, OLD.partition;
        END IF;
        RETURN coalesce(NEW, OLD);
      END $$;
      CREATE TRIGGER keep_from_older_owner BEFORE UPDATE OF owner_epoch ON partition_floors FOR EACH ROW
        WHEN (NEW.sequence = 0 AND current_setting('millrace.covered_lanes', true) IS DISTINCT FROM 'on')
        EXECUTE FUNCTION keep_covering_floor();
      CREATE TRIGGER keep_from_older_sweep BEFORE DELETE ON partition_floors FOR EACH ROW
        EXECUTE FUNCTION keep_covering_floor()`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      INSERT INTO lanes (subscription_uid, topic, partition, filter_revision, seek, put_at)
      SELECT subscription_uid, topic, key::int, value::int, 0, 0
      FROM covered_lanes, jsonb_each(filter_revisions) ON CONFLICT DO NOTHING;
      DROP FUNCTION keep_covering_floor CASCADE;
      DROP TABLE covered_lanes`);
  }
}
