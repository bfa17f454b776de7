import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The attempt log (docs/design/activity.md), the counters per minute, and incidents. */
export class CreateActivity1798228800016 implements MigrationInterface {
  readonly name = 'CreateActivity1798228800016';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      -- Times are Unix milliseconds. facts is JSON in text, because jsonb rejects NUL.
      CREATE TABLE attempts (
        id bigserial,
        first_offset bigint NOT NULL,
        last_offset bigint NOT NULL,
        first_at bigint NOT NULL,
        last_at bigint NOT NULL,
        subscription_uid uuid NOT NULL,
        period integer NOT NULL,
        partition integer NOT NULL,
        width integer NOT NULL,
        topic_id text COLLATE "C" NOT NULL,
        status text COLLATE "C" NOT NULL,
        facts text NOT NULL,
        ranges bytea NOT NULL
      ) PARTITION BY LIST (period);
      CREATE INDEX attempts_by_event
        ON attempts (topic_id, partition, width, first_offset, last_offset);
      CREATE INDEX attempts_by_time ON attempts (subscription_uid, status, last_at, id, first_at);
      CREATE TABLE attempts_1 PARTITION OF attempts FOR VALUES IN (1);

      CREATE TABLE attempt_periods (
        number integer PRIMARY KEY,
        opened_at timestamptz NOT NULL DEFAULT now(),
        written_at timestamptz
      );
      INSERT INTO attempt_periods (number) VALUES (1);

      -- How far the reports are stored.
      CREATE TABLE attempt_log (
        only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row),
        topic_id text NOT NULL DEFAULT '',
        next_offset bigint NOT NULL DEFAULT 0,
        leader_epoch integer NOT NULL DEFAULT -1,
        enabled boolean NOT NULL DEFAULT true,
        complete_since timestamptz NOT NULL DEFAULT now()
      );
      INSERT INTO attempt_log DEFAULT VALUES;

      CREATE TABLE reporters (
        uid uuid PRIMARY KEY,
        sequence bigint NOT NULL,
        seen_at timestamptz NOT NULL DEFAULT now()
      );

      -- The empty tenant stands for everything.
      CREATE TABLE counters (
        subject uuid NOT NULL,
        tenant text COLLATE "C" NOT NULL,
        minute int NOT NULL,
        published bigint NOT NULL,
        delivered bigint NOT NULL,
        failed bigint NOT NULL,
        dead_lettered bigint NOT NULL,
        lag bigint NOT NULL,
        durations bigint[] NOT NULL,
        PRIMARY KEY (subject, tenant, minute)
      ) WITH (fillfactor = 80, autovacuum_vacuum_scale_factor = 0.05);
      CREATE INDEX counters_by_age ON counters (minute);
      CREATE INDEX counters_with_failures ON counters (minute) WHERE failed > 0 AND tenant = '';

      CREATE TABLE lag_samples (minute int PRIMARY KEY, unavailable text[] NOT NULL);

      CREATE TABLE topic_ends (uid uuid PRIMARY KEY, topic_id text NOT NULL, ends json NOT NULL);

      CREATE TABLE topic_sample (number bigint NOT NULL, at bigint NOT NULL);
      INSERT INTO topic_sample VALUES (0, 0);

      -- Incidents whose notifications wait for Kafka, and those of the last day.
      CREATE TABLE incidents (
        subscription_uid uuid NOT NULL,
        at timestamptz NOT NULL,
        type text NOT NULL,
        incident json NOT NULL,
        done boolean NOT NULL DEFAULT false,
        stored_at timestamptz NOT NULL DEFAULT now(),
        PRIMARY KEY (subscription_uid, at, type)
      );
      CREATE INDEX incidents_waiting ON incidents (at, type) WHERE NOT done;
      CREATE INDEX incidents_by_age ON incidents (stored_at)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      DROP TABLE incidents, topic_sample, topic_ends, lag_samples, counters, reporters,
        attempt_log, attempt_periods, attempts`);
  }
}
